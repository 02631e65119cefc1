-- Leaves at most one cookie of each token's name. Envoy verifies only the first, while many backends read the last. And it
-- takes an empty cookie, as a logout leaves it, for an invalid token.
local function from_hex(digits) return string.char(tonumber(digits, 16)) end

-- Backends trim and decode the name of a cookie, and PHP reads some characters as `_`.
local function as_read(name)
  return ((name:gsub("%%(%x%x)", from_hex):match("%S.*") or ""):match("^.*%S") or ""):gsub("[ .[]", "_")
end

function envoy_on_request(handle)
  local headers, kept, has_dropped = handle:headers(), {}, false
  local awaited, reserved = {}, {}
  for _, name in ipairs(handle:filterContext():get("names")) do awaited[name], reserved[as_read(name)] = true, true end
  for index = 0, headers:getNumValues("cookie") - 1 do
    for cookie in headers:getAtIndex("cookie", index):gmatch("[^;%s][^;]*") do
      local name, value = cookie:match("^([^=]*)=?(.*)")
      local is_token = awaited[name] and value:find("%S") and not value:find('^""%s*$')
      if is_token then awaited[name] = nil end
      if is_token or not reserved[as_read(name)] then kept[#kept + 1] = cookie else has_dropped = true end
    end
  end
  -- Envoy skips only spaces before a name, so it would not verify a token that follows a tab.
  if not has_dropped and not (headers:get("cookie") or ""):find("\t", 1, true) then return end
  headers:remove("cookie")
  if #kept > 0 then headers:add("cookie", table.concat(kept, "; ")) end
end
