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

function envoy_on_request(handle)
  local context = handle:filterContext()
  local headers, metadata = handle:headers(), handle:streamInfo():dynamicMetadata()
  local parts = {}
  for _, name in ipairs(context:get("headers")) do parts[#parts + 1] = spell(headers:get(name) or "") end
  for _, paths in ipairs(context:get("metadata")) do parts[#parts + 1] = spell(find(metadata, paths)) end
  metadata:set(context:get("namespace"), context:get("key"), sha256(table.concat(parts)))
end
