-- Envoy writes a member of a body into a header as it is. A line break in it would begin another header.
-- It writes a round integer with an exponent, as in 1e+05, which few servers read as an integer.
local function clean(headers, names)
  for _, name in ipairs(names) do
    local value = headers:get(name)
    if value and string.find(value, "[%z\1-\8\10-\31\127]") then headers:remove(name) end
    local number = value and value:find("^%-?[1-9]%.?%d*e%+[01]%d$") and tonumber(value)
    if number and number % 1 == 0 and math.abs(number) <= 2 ^ 53 then headers:replace(name, string.format("%.0f", number)) end
  end
end

-- The case of a media type has no meaning, but Envoy knows JSON only in lower case.
local function spell_json(headers)
  local value = headers:get("content-type") or ""
  if value:sub(1, 16):lower() == "application/json" then headers:replace("content-type", "application/json" .. value:sub(17)) end
end

local function handle_message(handle, message)
  local context = handle:filterContext()
  if context:get("ahead") == message then spell_json(handle:headers()) end
  clean(handle:headers(), context:get(message) or {})
end

function envoy_on_request(handle) handle_message(handle, "request") end

function envoy_on_response(handle) handle_message(handle, "response") end
