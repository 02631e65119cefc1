-- No hook can stop a pattern that backtracks, since it runs in C. So a search that might take long is first rehearsed
-- in Lua, within the limits. The result always comes from the real function.
do
  local gsub, match, sub = string.gsub, string.match, string.sub
  local freeSteps = 2e7

  -- The position after the character, class or set at `at`.
  local function classEnd(pattern, at)
    if sub(pattern, at, at) ~= "[" then return match(pattern, "^%%?.()", at) or at end
    at = match(pattern, "^%[%^?()", at)
    repeat at = match(pattern, "^%%?.()", at) or at until at > #pattern or sub(pattern, at, at) == "]"
    return at + 1
  end

  -- The items of a pattern, and `safe`: the length of text up to which it needs no rehearsal.
  local function parse(pattern)
    local items, open, captures = {isAnchored = sub(pattern, 1, 1) == "^"}, {}, {}
    local at, loops, ways = items.isAnchored and 2 or 1, items.isAnchored and 0 or 1, #pattern
    while at <= #pattern do
      local item, stop = {}, match(pattern, "^[()]()", at)
      item.isBracket = stop ~= nil
      if sub(pattern, at, at) == "(" then
        open[#open + 1], captures[#captures + 1] = item, item
      elseif stop then
        (open[#open] or item).close, open[#open] = item, nil
      elseif find(pattern, "^%%%d", at) then
        item.repeats, stop, loops = captures[tonumber(sub(pattern, at + 1, at + 1))], at + 2, loops + 1
      else
        stop = match(pattern, "^%%b..()", at)
        if stop then loops = loops + 1 end
        stop = stop or find(pattern, "^%%f", at) and classEnd(pattern, at + 2) or match(pattern, "^%$()$", at)
        local class = sub(pattern, at, (stop or classEnd(pattern, at)) - 1)
        if not stop then
          item.times, stop = match(pattern, "^([*+?-]?)()", at + #class)
          class = gsub(class, "^[$^*+?-]$", "%%%0")
          if item.times == "?" then ways = ways * 2 elseif item.times ~= "" then loops = loops + 1 end
          if item.times == "" or item.times == "+" then item.needs = class end
          if item.times ~= "-" then class = class .. item.times end
        end
        item.test = "^" .. class
        items.first = items.first or item
      end
      items[#items + 1], at = item, stop
    end
    items.safe = (freeSteps / ways) ^ (1 / loops)
    return items
  end

  -- A pattern for the loop at `index` and the characters that must follow it, which takes linear time. Captures become
  -- empty ones, so that it fails no faster than the real search.
  local function probeOf(items, index)
    local probe = items[index].test .. (items[index].times == "-" and "-" or "")
    for at = index + 1, index + 16 do
      local item = items[at]
      local piece = item and (item.needs or item.isBracket and "()" or item.test == "^$" and "$")
      probe = probe .. (piece or "")
      if not piece or item.times == "+" then break end
    end
    return probe
  end

  -- The position after the match of the items from `index` on.
  local function try(items, index, text, at)
    local item = items[index]
    if not item then return at end
    if not item.test then
      local capture = item.repeats
      local wanted = capture and capture.close and sub(text, capture.at, (capture.close.at or 1) - 1) or ""
      item.at = at
      return sub(text, at, at + #wanted - 1) == wanted and try(items, index + 1, text, at + #wanted)
    end
    -- Ordinary searches such as `.*id=` fail at each position, which is far slower in Lua than in C.
    if item.times and item.times ~= "" then
      item.probe = item.probe or probeOf(items, index)
      if #text * #item.probe < freeSteps and not find(text, item.probe, at) then return end
    end
    while item.times == "-" do
      local stop = try(items, index + 1, text, at)
      if stop or not find(text, item.test, at) then return stop end
      at = at + 1
    end
    local _, last = find(text, item.test, at)
    if not last then return end
    for after = last + 1, not item.times and last + 1 or item.needs and at + 1 or at, -1 do
      local stop = try(items, index + 1, text, after)
      if stop then return stop end
    end
  end

  local parsed = setmetatable({}, {__mode = "v"})
  local function rehearse(text, pattern, at, matches)
    if type(text) == "number" then text = tostring(text) end
    if type(text) ~= "string" or type(pattern) ~= "string" then return end
    local items = parsed[pattern] or parse(pattern)
    parsed[pattern] = items
    if #text < items.safe then return end
    local start = not items.isAnchored and items.first and items.first.needs
    at = tonumber(at) or 1
    if at < 0 then at = #text + 1 + at end
    if at < 1 then at = 1 end
    repeat
      if start then at = find(text, start, at) end
      if not at then return end
      local stop = try(items, 1, text, at)
      if stop then matches = matches - 1 end
      at = stop and stop > at and stop or at + 1
    until items.isAnchored or matches < 1 or at > #text + 1
  end

  function string.find(text, pattern, at, isPlain)
    if not isPlain then rehearse(text, pattern, at, 1) end
    return find(text, pattern, at, isPlain)
  end
  function string.match(text, pattern, at)
    rehearse(text, pattern, at, 1)
    return match(text, pattern, at)
  end
  function string.gmatch(text, pattern)
    rehearse(text, gsub(pattern, "^^", "%%^"), 1, 1 / 0)
    return gmatch(text, pattern)
  end
  function string.gsub(text, pattern, replacement, matches)
    rehearse(text, pattern, 1, tonumber(matches) or 1 / 0)
    if type(text) == "string" and type(replacement) == "string" and #text * #replacement > maxBytes then
      local rest, found = gsub(text, pattern, "", matches)
      reserve(found * #replacement + select(2, gsub(replacement, "%%%d", "")) * (#text - #rest))
    end
    return gsub(text, pattern, replacement, matches)
  end
end
