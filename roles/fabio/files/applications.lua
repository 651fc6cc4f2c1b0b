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

-- A random instance that this request has not tried. One that recently accepted no connection is the last resort.
local function choose(prefix, tried)
  local preferred, others = {}, {}
  for _, address in ipairs(instances[prefix] or {}) do
    if not (tried .. " "):find(" " .. address .. " ", 1, true) then
      table.insert((avoided_until[address] or 0) < now() and preferred or others, address)
    end
  end
  local candidates = #preferred > 0 and preferred or others
  return #candidates > 0 and candidates[math.random(#candidates)] or nil
end

core.register_action("choose_instance", { "http-req" }, function(txn)
  local prefix, failed = txn:get_var("txn.prefix"), txn:get_var("txn.tried")
  local tried = failed and " " .. failed or ""
  if failed then avoided_until[failed:match("%S+$")] = now() + AVOID_SECONDS end
  if not instances[prefix] or math.abs(now() - read_at) > TABLE_SECONDS then
    read_at = now()
    read_table()
  end
  local address = choose(prefix, tried)
  if not address then return end
  local host, port = address:match("^%[?(.-)%]?:(%d+)$")
  txn:set_var("txn.host", host)
  txn:set_var("txn.port", tonumber(port))
  txn:set_var("txn.tried", (tried .. " " .. address):sub(2))
end)

-- A path that is already below the application's prefix comes from a service that knows its public address.
local function public_path(path, prefix)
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
  for name, public in pairs({ ["location"] = public_location, ["set-cookie"] = public_cookie }) do
    local values, index = headers[name] or {}, 0
    txn.http:res_del_header(name)
    while values[index] do
      txn.http:res_add_header(name, public(values[index], prefix, host))
      index = index + 1
    end
  end
end)
