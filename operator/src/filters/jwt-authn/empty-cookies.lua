-- Envoy takes an empty cookie, as a logout leaves it, for an invalid token.
local function is_empty_token(cookie, names)
  local name = cookie:match('^%s*([^=]+)=%s*$') or cookie:match('^%s*([^=]+)=""%s*$')
  return name and names[name]
end

function envoy_on_request(handle)
  local headers, kept, has_empty = handle:headers(), {}, false
  local names = handle:filterContext():get("names")
  for index = 0, headers:getNumValues("cookie") - 1 do
    for cookie in headers:getAtIndex("cookie", index):gmatch("[^;]+") do
      if is_empty_token(cookie, names) then has_empty = true else kept[#kept + 1] = cookie:match("^%s*(.*)") end
    end
  end
  if not has_empty then return end
  headers:remove("cookie")
  if #kept > 0 then headers:add("cookie", table.concat(kept, "; ")) end
end
