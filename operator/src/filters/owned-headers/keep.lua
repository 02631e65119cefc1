-- Filter state holds the lines, because no HTTPFilter can write it under this key. No name or value can break a line.
function envoy_on_request(handle)
  local context, headers, lines = handle:filterContext(), handle:headers(), {"\n"}
  local key, names, state = context:get("key"), context:get("names"), handle:streamInfo():filterState()
  for name, marks in pairs(context:get("yields") or {}) do
    local is_skipped = true
    for _, mark in ipairs(marks) do is_skipped = is_skipped and state:get(mark) == "true" end
    if is_skipped then names[name] = nil end
  end
  for name, value in pairs(headers) do
    if is_fixed(name, names, {}) then lines[#lines + 1] = name .. " " .. value .. "\n" end
  end
  local present, noted = table.concat(lines), state:get(key)
  if not context:get("restores") then
    if not noted then state:set(key, "envoy.string", present) end
    local hidden = context:get("hidden")
    for name in present:gmatch("([^ \n]+) [^\n]*") do
      if is_fixed(name, hidden, {}) then headers:remove(name) end
    end
  elseif present ~= noted then
    for name in present:gmatch("([^ \n]+) [^\n]*") do headers:remove(name) end
    for name, value in (noted or ""):gmatch("([^ \n]+) ([^\n]*)") do headers:add(name, value) end
  end
end
