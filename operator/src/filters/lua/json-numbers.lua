-- A double holds 15 digits for certain, and an ID can have 19. So the library remembers the text of each longer number
-- that it decodes, and writes that text for as long as the number keeps its value. This continues the block of json.lua.
local readDouble, spellDouble = readNumber, spell
-- `placed` has the texts by table and key. `loose` has them by value, for numbers that the script has moved, and holds
-- false where several texts are the same double. It lasts for one run, so no request gets the digits of another.
local placed, loose = setmetatable({}, {__mode = "k"}), setmetatable({}, {__mode = "k"})
local long, length, hasLong, written = {}, {}, false, nil
local function run() return coroutine.running() or env end
function forgetNumbers() loose[run()] = nil end

function readNumber(text, at)
  local number, stop = readDouble(text, at)
  -- A short text loses its value only by a large exponent.
  if stop - at < 5 or stop - at <= 15 and not text:find("^[-.%d]+[eE][+-]?%d%d%d", at) then return number, stop end
  hasLong = true
  return setmetatable({number, text:sub(at, stop - 1)}, long), stop
end

local function unwrap(parent, byValue)
  for key, value in pairs(parent) do
    if getmetatable(value) == long then
      local number, text = value[1], value[2]
      parent[key], placed[parent] = number, placed[parent] or {[length] = #parent}
      placed[parent][key] = text
      byValue[number] = (byValue[number] == nil or byValue[number] == text) and text
    elseif type(value) == "table" then
      unwrap(value, byValue)
    end
  end
  return parent
end

function modules.json.decode(text)
  hasLong = false
  local value = decode(text)
  if not hasLong then return value end
  loose[run()] = loose[run()] or {}
  return unwrap({value}, loose[run()])[1]
end

local function textOf(parent, key, number)
  local texts = placed[parent]
  -- In an array of another length, the items have moved.
  local text = texts and texts[length] == #parent and texts[key]
  if text and tonumber(text) == number then return text end
  text = (loose[run()] or {})[number]
  -- Fractions may differ in digits that no double has, but two IDs must not become one.
  if text == false and math.abs(number) >= 2 ^ 53 then fail("cannot tell which of several numbers " .. number .. " is") end
  return text
end

-- A copy of a table in which a token stands for each number that has a text.
local function withTokens(parent, depth)
  limit(0, depth)
  local copy = setmetatable({}, getmetatable(parent) == arrays and arrays or nil)
  for key, value in pairs(parent) do
    local text = type(value) == "number" and textOf(parent, key, value)
    if text then
      value = newproxy()
      written[value] = text
    elseif type(value) == "table" and value ~= null then
      value = withTokens(value, depth + 1)
    end
    copy[key] = value
  end
  return copy
end

function spell(value)
  if type(value) == "number" and value % 1 == 0 and math.abs(value) <= 2 ^ 53 then return string.format("%.0f", value) end
  return written and written[value] or spellDouble(value)
end

function modules.json.encode(value)
  written = (loose[run()] or next(placed)) and {}
  return encode(written and withTokens({value}, 0)[1] or value)
end
