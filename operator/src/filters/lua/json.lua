-- What `require("json")` returns: https://www.rfc-editor.org/rfc/rfc8259
do
  local maxBytes, maxDepth = 1048576, 64
  local null, arrays = setmetatable({}, {__tostring = function() return "null" end}), {}
  local words = {["true"] = true, ["false"] = false, null = null}
  local unescaped = {['"'] = '"', ["\\"] = "\\", ["/"] = "/", b = "\b", f = "\f", n = "\n", r = "\r", t = "\t"}
  local function fail(message) error("json: " .. message, 0) end
  local function limit(bytes, depth)
    if bytes > maxBytes then fail("more than " .. maxBytes .. " bytes") end
    if depth > maxDepth then fail("more than " .. maxDepth .. " levels") end
  end
  local function unexpected(at) fail("unexpected input at byte " .. at) end
  local function skip(text, at) return text:match("^[ \t\r\n]*()", at) end

  local function utf8(code)
    if code < 0x80 then return string.char(code) end
    local tail, room = "", 0x40
    while code >= room do
      tail, code, room = string.char(0x80 + code % 0x40) .. tail, math.floor(code / 0x40), room / 2
    end
    return string.char(0x100 - 2 * room + code) .. tail
  end

  -- Each reader returns a value, and the position after it.
  local function readEscape(text, at)
    local plain = unescaped[text:sub(at + 1, at + 1)]
    if plain then return plain, at + 2 end
    local high, low = text:match("^\\u([dD][89abAB]%x%x)\\u([dD][c-fC-F]%x%x)", at)
    if high then return utf8(0x10000 + (tonumber(high, 16) - 0xD800) * 0x400 + tonumber(low, 16) - 0xDC00), at + 12 end
    local code = tonumber(text:match("^\\u(%x%x%x%x)", at) or unexpected(at), 16)
    return utf8(code >= 0xD800 and code < 0xE000 and 0xFFFD or code), at + 6
  end

  local function readString(text, at)
    if text:sub(at, at) ~= '"' then unexpected(at) end
    local parts = {}
    at = at + 1
    while true do
      local stop = text:find('[%z\1-\31"\\]', at) or unexpected(#text + 1)
      parts[#parts + 1] = text:sub(at, stop - 1)
      if text:sub(stop, stop) == '"' then return table.concat(parts), stop + 1 end
      if text:sub(stop, stop) ~= "\\" then unexpected(stop) end
      parts[#parts + 1], at = readEscape(text, stop)
    end
  end

  local function readNumber(text, at)
    local stop = text:match("^%-?0()", at) or text:match("^%-?%d+()", at) or unexpected(at)
    stop = text:match("^%.%d+()", stop) or stop
    stop = text:match("^[eE][+-]?%d+()", stop) or stop
    return tonumber(text:sub(at, stop - 1)) or unexpected(at), stop
  end

  local function read(text, at, depth)
    local first, word = text:sub(at, at), text:match("^%l+", at)
    if first == '"' then return readString(text, at) end
    if words[word] ~= nil then return words[word], at + #word end
    if first ~= "[" and first ~= "{" then return readNumber(text, at) end
    limit(0, depth + 1)
    local value, last = setmetatable({}, first == "[" and arrays or nil), first == "[" and "]" or "}"
    at = skip(text, at + 1)
    if text:sub(at, at) == last then return value, at + 1 end
    while true do
      local key = #value + 1
      if first == "{" then
        key, at = readString(text, at)
        -- A backend could take the other of two values than a guard has.
        if value[key] ~= nil then fail("repeated key before byte " .. at) end
        at = text:match("^[ \t\r\n]*:[ \t\r\n]*()", at) or unexpected(at)
      end
      value[key], at = read(text, at, depth + 1)
      at = skip(text, at)
      if text:sub(at, at) == last then return value, at + 1 end
      at = text:match("^,[ \t\r\n]*()", at) or unexpected(at)
    end
  end

  local function decode(text)
    if type(text) ~= "string" then fail("cannot decode a " .. type(text)) end
    limit(#text, 0)
    local value, at = read(text, skip(text, 1), 0)
    if skip(text, at) <= #text then unexpected(at) end
    return value
  end

  local function escape(char) return string.format(char:find('["\\]') and "\\%c" or "\\u%04x", char:byte()) end

  local function spell(value)
    if type(value) == "string" then return '"' .. value:gsub('[%z\1-\31"\\]', escape) .. '"' end
    if type(value) == "boolean" or value == null then return tostring(value) end
    if type(value) ~= "number" then fail("cannot encode a " .. type(value)) end
    if value - value ~= 0 then fail("cannot encode " .. value) end
    local short = string.format("%.15g", value)
    return tonumber(short) == value and short or string.format("%.17g", value)
  end

  local function encode(root)
    local parts, bytes = {}, 0
    local function add(text)
      parts[#parts + 1], bytes = text, bytes + #text
      limit(bytes, 0)
    end
    local function write(value, depth)
      if type(value) ~= "table" or value == null then return add(spell(value)) end
      limit(0, depth + 1)
      local keys, isArray = {}, value[1] ~= nil or getmetatable(value) == arrays
      for key in pairs(value) do keys[#keys + 1] = isArray and #keys + 1 or key end
      for _, key in ipairs(keys) do
        if value[key] == nil or not isArray and type(key) ~= "string" then fail("keys must be strings, or 1 to n") end
      end
      table.sort(keys)
      add(isArray and "[" or "{")
      for index, key in ipairs(keys) do
        add((index > 1 and "," or "") .. (isArray and "" or spell(key) .. ":"))
        write(value[key], depth + 1)
      end
      add(isArray and "]" or "}")
    end
    write(root, 0)
    return table.concat(parts)
  end

  local function array(items) return setmetatable(items or {}, arrays) end
  modules.json = {decode = decode, encode = encode, null = null, array = array}
end
