local function has_prefix(line, start, prefixes)
  for index = 1, #prefixes do
    local prefix = prefixes[index]
    if line:sub(start, start + #prefix - 1) == prefix then return true end
  end
end

-- Where the next cookie starts. Comparing bytes is far cheaper than a pattern.
local function skip_separators(line, at)
  local byte = line:byte(at)
  -- These are ";", the space and the tab.
  while byte == 59 or byte == 32 or byte == 9 do
    at = at + 1
    byte = line:byte(at)
  end
  return byte and at
end

-- The request's cookies as it spells them, without those whose names start with one of the prefixes.
local function other_cookies(headers, prefixes)
  local kept = {}
  for index = 0, headers:getNumValues("cookie") - 1 do
    local line = headers:getAtIndex("cookie", index)
    local start, last = skip_separators(line, 1), nil
    while start do
      -- Tokens are long, and a plain search passes them far faster than a pattern.
      local stop = line:find(";", start, true) or #line + 1
      if not has_prefix(line, start, prefixes) then
        if #kept > 0 then kept[#kept + 1] = last and line:sub(last, start - 1) or "; " end
        kept[#kept + 1] = line:sub(start, stop - 1)
      end
      start, last = skip_separators(line, stop), stop
    end
  end
  return table.concat(kept)
end
