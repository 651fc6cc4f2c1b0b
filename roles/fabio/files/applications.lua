-- HAProxy actions that send a request to an instance of an application's service. Fabio's routing table lists the healthy instances.

local TABLE_URL = os.getenv("FABIO_TABLE_URL")
local TABLE_SECONDS = 0.25
-- Longer than Consul needs to mark a host as failed.
local AVOID_SECONDS = 15

local instances, read_at, avoided_until = {}, 0, {}

local function now()
  local time = core.now()
  return time.sec + time.usec / 1000000
end

-- Keeps the previous table if Fabio does not respond. In HAProxy 2.6, core.tcp() stalls on a response that is larger than one buffer.
local function read_table()
  local response = core.httpclient():get({ url = TABLE_URL, timeout = 1000 })
  if response.status ~= 200 or not response.body then return end
  local found, avoided = {}, {}
  for name, prefix, address in response.body:gmatch("route add (%S+) (/apps/[^/%s]+/[^/%s]+)/ http://([^/%s]+)") do
    if name == "app-" .. prefix:sub(#"/apps/" + 1):gsub("/", "-") then
      found[prefix] = found[prefix] or {}
      table.insert(found[prefix], address)
      avoided[address] = avoided_until[address]
    end
  end
  instances, avoided_until = found, avoided
end

-- The instances that this request has not tried. Those that recently accepted no connection are the last resort.
local function candidates(prefix, tried)
  local preferred, others = {}, {}
  for _, address in ipairs(instances[prefix] or {}) do
    if not (tried .. " "):find(" " .. address .. " ", 1, true) then
      table.insert((avoided_until[address] or 0) < now() and preferred or others, address)
    end
  end
  return #preferred > 0 and preferred or others
end

local function cookie_of(txn, address)
  return string.format("%x", txn.c:xxh64(address))
end

-- The instance in the cookie, or else the client's by rendezvous hashing. All relays agree without shared state.
local function choose_for_client(txn, addresses, client)
  local cookie, best, highest = txn:get_var("txn.cookie"), nil, math.mininteger
  for _, address in ipairs(addresses) do
    if cookie and cookie == cookie_of(txn, address) then return address end
    local score = txn.c:xxh64(client .. " " .. address)
    if score >= highest then best, highest = address, score end
  end
  txn:set_var("txn.new_cookie", cookie_of(txn, best))
  return best
end

core.register_action("choose_instance", { "http-req" }, function(txn)
  local prefix, failed = txn:get_var("txn.prefix"), txn:get_var("txn.tried")
  local tried = failed and " " .. failed or ""
  if failed then avoided_until[failed:match("%S+$")] = now() + AVOID_SECONDS end
  if not instances[prefix] or math.abs(now() - read_at) > TABLE_SECONDS then
    read_at = now()
    read_table()
  end
  local addresses, client = candidates(prefix, tried), txn:get_var("txn.client")
  if #addresses == 0 then return end
  local address = client and choose_for_client(txn, addresses, client) or addresses[math.random(#addresses)]
  local host, port = address:match("^%[?(.-)%]?:(%d+)$")
  txn:set_var("txn.host", host)
  txn:set_var("txn.port", tonumber(port))
  txn:set_var("txn.tried", (tried .. " " .. address):sub(2))
end)

-- A path that is already below the application's prefix comes from a service that knows its public address.
local function public_path(path, prefix)
  if prefix == "" then return path end
  local application = prefix:match("^/apps/[^/]+")
  if (path .. "/"):sub(1, #application + 1) == application .. "/" then return path end
  return prefix .. path
end

local function public_location(location, prefix, host)
  local authority, rest = location:match("^https?://([^/?#]+)(.*)$")
  if authority and authority:lower() == host then
    return "https://" .. host .. public_path(rest:find("^/") and rest or "/" .. rest, prefix)
  end
  return location:find("^/") and not location:find("^//") and public_path(location, prefix) or location
end

-- All applications share one origin, so a browser would send a cookie with the path / to each of them. Browsers accept a __Host- cookie only
-- with that path.
local function public_cookie(cookie, prefix)
  if cookie:find("^__Host%-") then return cookie end
  return (cookie:gsub("(;%s*[Pp][Aa][Tt][Hh]=)(/[^;%s]*)", function(attribute, path)
    return attribute .. (path == "/" and prefix:match("^/apps/[^/]+") or public_path(path, prefix))
  end))
end

core.register_action("add_prefix", { "http-res" }, function(txn)
  local prefix, host, headers = txn:get_var("txn.prefix"), txn:get_var("txn.public_host"), txn.http:res_get_headers()
  -- With its own host name, a service only needs https in its redirects.
  if txn:get_var("txn.site") then prefix = "" end
  for name, public in pairs({ ["location"] = public_location, ["set-cookie"] = public_cookie }) do
    local values, index = headers[name] or {}, 0
    txn.http:res_del_header(name)
    while values[index] do
      txn.http:res_add_header(name, public(values[index], prefix, host))
      index = index + 1
    end
  end
end)
