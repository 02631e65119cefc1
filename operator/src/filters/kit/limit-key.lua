-- A value as a text that no other value has.
local function spell(value)
  if type(value) == "number" then return string.format("%.17g;", value) end
  if type(value) == "string" then return #value .. ":" .. value end
  if type(value) ~= "table" then return tostring(value) .. ";" end
  local members = {}
  for name, member in pairs(value) do members[#members + 1] = spell(name) .. spell(member) end
  table.sort(members)
  return "{" .. table.concat(members) .. "}"
end

-- The value at the first of these paths that has one. A path starts with a namespace.
local function find(metadata, paths)
  for _, path in ipairs(paths) do
    local value = metadata:get(path[1])
    for index = 2, #path do
      if type(value) == "table" then value = value[path[index]] else value = nil end
    end
    if value ~= nil then return value end
  end
  return nil
end

-- The first bits of an IPv6 address, which Envoy writes in its shortest form. An IPv4 address stays whole, also within an IPv6 one.
local function network(remote, bits)
  local ipv4 = remote:match("%d+%.%d+%.%d+%.%d+")
  local address = remote:match("^%[([%x:]+)")
  if ipv4 or not address then return ipv4 or remote end
  if address:find("^64:ff9b::") then return address end
  local head, tail = address:match("^(.-)::(.*)$")
  local groups, ending, kept = {}, {}, {}
  for group in (head or address):gmatch("%x+") do groups[#groups + 1] = tonumber(group, 16) end
  for group in (tail or ""):gmatch("%x+") do ending[#ending + 1] = tonumber(group, 16) end
  for index, group in ipairs(ending) do groups[8 - #ending + index] = group end
  for index = 1, math.ceil(bits / 16) do
    kept[index] = math.floor((groups[index] or 0) / 2 ^ math.max(0, 16 * index - bits))
  end
  return table.concat(kept, ":")
end

-- A digest of the network alone is the same for all requests from an address and port, so each worker keeps the latest ones.
-- Other keys may be long or secret, and are never kept.
local known, count, capacity = {}, 0, 1000

local function digest_of_network(remote, bits)
  local client = bits .. " " .. remote
  if not known[client] then
    if count == capacity then known, count = {}, 0 end
    known[client], count = sha256(spell(network(remote, tonumber(bits)))), count + 1
  end
  return known[client]
end

local function digest_of_keys(context, headers, info)
  local parts = {}
  for _, name in ipairs(context:get("headers")) do parts[#parts + 1] = spell(headers:get(name) or "") end
  for _, paths in ipairs(context:get("metadata")) do parts[#parts + 1] = spell(find(info:dynamicMetadata(), paths)) end
  local bits = context:get("network")
  if bits then parts[#parts + 1] = spell(network(info:downstreamRemoteAddress(), bits)) end
  return sha256(table.concat(parts))
end

function envoy_on_request(handle)
  local context, info = handle:filterContext(), handle:streamInfo()
  local key = context:get("key")
  local bits = key:match("^network=(%d+)$")
  local digest = bits and digest_of_network(info:downstreamRemoteAddress(), bits) or digest_of_keys(context, handle:headers(), info)
  info:dynamicMetadata():set(context:get("namespace"), key, digest)
end
