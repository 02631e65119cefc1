-- Parses the fields of RFC 9110 and RFC 9111. `fields` is a table from a header's name to its values, joined by commas.
local function fields_of(lines)
  local values = {}
  for _, line in ipairs(lines) do
    local list = values[line[1]] or {}
    list[#list + 1], values[line[1]] = line[2], list
  end
  for name, list in pairs(values) do values[name] = table.concat(list, ",") end
  return values
end

local function lines_of(headers)
  local lines = {}
  for name, value in pairs(headers) do lines[#lines + 1] = {name, value} end
  return lines
end

-- The header names in a list, such as that of Vary.
local function names_in(list)
  return (list or ""):lower():gmatch("[^%s,]+")
end

-- From a directive's name to its argument, or to "" if it has none. The first of two counts.
local function directives_of(text)
  local found = {}
  -- A quoted argument may contain commas, and the names of other directives.
  text = (text or ""):lower():gsub("\\.", "_"):gsub('"([^"]*)"', function(quoted) return quoted:match("^%d+$") or "_" end)
  for name, argument in text:gmatch("([^%s,;=]+)=?([^%s,;]*)") do found[name] = found[name] or argument end
  return found
end

-- Like directives_of, for a dictionary of RFC 8941, whose keys are in lower case. The last of two counts. The result is
-- nil if it is empty or invalid.
local function dictionary_of(text)
  if not text then return nil end
  local found, key, item = {}, "[%l*][%l%d_.*-]*", "[^%s;=()\"][^%s;()\"]*"
  for member in (text:gsub("\\.", "_"):gsub('"[^"]*"', "_"):gsub("=%b()", "=_") .. ","):gmatch("([^,]*),") do
    member = member:gsub("; *" .. key .. "=" .. item, ""):gsub("; *" .. key, "")
    local name, argument = member:match("^%s*(" .. key .. ")=(" .. item .. ")%s*$")
    name = name or member:match("^%s*(" .. key .. ")%s*$")
    if not name then return nil end
    found[name] = argument ~= "?0" and (argument or "") or nil
  end
  return found
end

local function seconds_of(text)
  return text and text:find("^%d+$") and math.min(tonumber(text), 2 ^ 31) or nil
end

local months = {jan = 1, feb = 2, mar = 3, apr = 4, may = 5, jun = 6, jul = 7, aug = 8, sep = 9, oct = 10, nov = 11, dec = 12}

-- Seconds since 1970, for the three forms of a date: https://www.rfc-editor.org/rfc/rfc9110#section-5.6.7
local function time_of(text)
  if not text or #text > 40 then return nil end
  text = text:lower()
  local day, month, year, hour, minute, second = text:match("^%a+, (%d%d) (%a+) (%d%d%d%d) (%d%d):(%d%d):(%d%d) gmt$")
  if not day then day, month, year, hour, minute, second = text:match("^%a+, (%d%d)%-(%a+)%-(%d%d) (%d%d):(%d%d):(%d%d) gmt$") end
  if not day then month, day, hour, minute, second, year = text:match("^%a+ (%a+) +(%d+) (%d%d):(%d%d):(%d%d) (%d%d%d%d)$") end
  month = months[month]
  if not month then return nil end
  if #year == 2 then
    local latest = tonumber(os.date("!%Y")) + 50
    year = latest - (latest - year) % 100
  end
  -- Years that start in March end with the leap day.
  year, month = year - (month < 3 and 1 or 0), (month + 9) % 12
  local leap_days = math.floor(year / 4) - math.floor(year / 100) + math.floor(year / 400)
  local days = year * 365 + leap_days + math.floor((153 * month + 2) / 5) + day - 719469
  return ((days * 24 + hour) * 60 + minute) * 60 + second
end

local function without_weakness(tag)
  return tag and (tag:gsub("^W/", ""))
end
