-- Logs in to Redis and RabbitMQ on behalf of an application's clients, and reports which stores are available.

local WAIT_STEP_MILLISECONDS, WAIT_STEPS = 100, 300

-- Arguments are percent-encoded in the configuration, so that they can contain any character.
local function decode(text)
    return (text:gsub("%%(%x%x)", function(digits) return string.char(tonumber(digits, 16)) end))
end

-- After a start or reload, HAProxy treats a server as up until shortly after its first check has failed. Such a server may be a Redis replica.
local checked = {}

local function is_available(txn, backend)
    if checked[backend] and tonumber(txn.f:nbsrv(backend)) > 0 then
        return true
    end
    -- After a reload, nbsrv is always 0 in the old process, but its servers keep their last state.
    local has_server = false
    for _, server in pairs((core.backends["check-" .. backend] or core.backends[backend]).servers) do
        local stats = server:get_stats()
        if stats.status:find("^UP") then
            if not (checked[backend] or stats.check_status:find("OK")) then
                return false
            end
            has_server = true
        end
    end
    checked[backend] = true
    return has_server
end

core.register_action("wait_for_server", {"tcp-req"}, function(txn, backend)
    for _ = 1, WAIT_STEPS do
        if is_available(txn, backend) then
            return act.CONTINUE
        end
        core.msleep(WAIT_STEP_MILLISECONDS)
    end
    return act.DENY
end, 1)

core.register_service("status", "http", function(applet)
    local unavailable = {}
    for backend in (applet:get_var("txn.backends") or ""):gmatch("[^:]+") do
        if not is_available(applet, backend) then
            table.insert(unavailable, '"' .. backend .. '"')
        end
    end
    local body = string.format('{"configuration": "%s", "unavailable": [%s]}', applet:get_var("txn.configuration"), table.concat(unavailable, ", "))
    applet:set_status(200)
    applet:add_header("content-type", "application/json")
    applet:add_header("content-length", #body)
    applet:start_response()
    applet:send(body)
end)

-- Redis

core.register_action("redis_login", {"tcp-req"}, function(txn, password)
    -- Waits for the first byte, because the request buffer does not exist before that.
    if (txn.req:data(0, 1) or "") == "" or txn.req:prepend("AUTH application " .. password .. "\r\n") <= 0 then
        return act.DENY
    end
    return act.CONTINUE
end, 1)

core.register_action("redis_hide_login", {"tcp-res"}, function(txn)
    if txn.res:data(0, 5) ~= "+OK\r\n" then
        return act.DENY
    end
    txn.res:remove(0, 5)
    return act.CONTINUE
end)

-- With shutdown-sessions, HAProxy 3.0 never closes the client's side of a session that is still connecting, unless its requests pass a data filter.
local Closing = {id = "close with the server", flags = 0}
Closing.__index = Closing

function Closing:new()
    return setmetatable({}, Closing)
end

function Closing:start_analyze(_, channel)
    if not channel:is_resp() then
        filter.register_data_filter(self, channel)
    end
end

core.register_filter("close_with_server", Closing, function(class) return class end)

-- RabbitMQ: rewrites Connection.StartOk and Connection.Open of AMQP 0-9-1, and then detaches from the connection.

local PROTOCOL_HEADER = "AMQP\0\0\9\1"
local METHOD_FRAME, FRAME_END, FRAME_OVERHEAD, HANDSHAKE_FRAME_MAXIMUM = 1, 0xCE, 8, 8192
local START_OK, OPEN = string.pack(">I2I2", 10, 11), string.pack(">I2I2", 10, 40)

local function read_login(mechanism, response)
    if mechanism == "PLAIN" then
        return response:match("^[^\0]*\0([^\0]*)\0(.*)$")
    end
    local fields, position = {}, 1
    while mechanism == "AMQPLAIN" and position <= #response do
        local name, _, value, following = string.unpack(">s1c1s4", response, position)
        fields[name], position = value, following
    end
    return fields.LOGIN, fields.PASSWORD
end

local function rewrite_start_ok(settings, arguments)
    local properties, mechanism, response, locale = string.unpack(">s4s1s4s1", arguments)
    local user, password = read_login(mechanism, response)
    -- A wrong login gets a wrong password, so that the client receives RabbitMQ's usual ACCESS_REFUSED.
    local accepted = user == settings.client_user and password == settings.client_password
    return string.pack(">s4s1s4s1", properties, "PLAIN", "\0" .. settings.user .. "\0" .. (accepted and settings.password or "wrong"), locale)
end

local function rewrite_open(settings, arguments)
    local vhost, rest = string.unpack("s1", arguments)
    -- RabbitMQ rejects any other virtual host, because the user has no permissions there.
    return string.pack("s1", vhost == settings.client_vhost and settings.vhost or vhost) .. arguments:sub(rest)
end

local Amqp = {id = "AMQP login", flags = 0}
Amqp.__index = Amqp

function Amqp:new()
    return setmetatable({settings = self.settings}, Amqp)
end

function Amqp:start_analyze(_, channel)
    if not channel:is_resp() then
        filter.register_data_filter(self, channel)
    end
end

-- Returns the rewritten form of the complete frames at the start of the data, and their original length.
function Amqp:rewrite(data)
    local output, used = "", 0
    if not self.started then
        if #data < #PROTOCOL_HEADER then
            return output, used
        end
        assert(data:sub(1, #PROTOCOL_HEADER) == PROTOCOL_HEADER, "the client does not use AMQP 0-9-1")
        output, used, self.started = PROTOCOL_HEADER, #PROTOCOL_HEADER, true
    end
    while not self.opened and #data - used >= FRAME_OVERHEAD do
        local kind, number, size, start = string.unpack(">BI2I4", data, used + 1)
        assert(size <= HANDSHAKE_FRAME_MAXIMUM, "a frame of the AMQP handshake is too large")
        if #data - used < size + FRAME_OVERHEAD then
            break
        end
        local payload = data:sub(start, start + size - 1)
        local method = kind == METHOD_FRAME and payload:sub(1, 4)
        if method == START_OK then
            payload = method .. rewrite_start_ok(self.settings, payload:sub(5))
        elseif method == OPEN then
            payload, self.opened = method .. rewrite_open(self.settings, payload:sub(5)), true
        end
        output, used = output .. string.pack(">BI2s4B", kind, number, payload, FRAME_END), used + size + FRAME_OVERHEAD
    end
    return output, used
end

-- Returns the number of bytes to forward. An error closes the connection.
function Amqp:tcp_payload(_, channel)
    local data = channel:input() > 0 and channel:data() or ""
    local output, used = self:rewrite(data)
    if used > 0 then
        assert(channel:set(output, 0, used) == #output, "the AMQP handshake does not fit into the buffer")
    end
    if self.opened then
        filter.unregister_data_filter(self, channel)
        return #output + #data - used
    end
    return #output
end

core.register_filter("amqp_login", Amqp, function(class, arguments)
    local settings = {}
    for _, argument in ipairs(arguments) do
        local name, value = argument:match("^([%w_]+)=(.*)$")
        settings[name] = decode(value)
    end
    class.settings = settings -- HAProxy copies the class for each listener
    return class
end)
