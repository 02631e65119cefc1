-- Tells the operator of the Gateway about a failed login: by a line in the log, and by a metric that the internal listener keeps.
local function report(handle, filter, cause, detail)
  -- The text comes from clients and providers. A long word may be a credential.
  detail = detail:sub(1, 1000):gsub("[^ -~]", " "):gsub("[%w_.+/=%%~-]+", function(word)
    if #word >= 20 and word:find("%d") then return "[redacted]" end
  end)
  handle:logWarn(("the login of HTTPFilter %s failed (%s): %s"):format(filter, cause, detail:sub(1, 300)))
  local call = { [":method"] = "GET", [":authority"] = "self", [":path"] = "/", ["x-step"] = "count", ["x-filter"] = filter, ["x-cause"] = cause }
  handle:httpCall("gatewright-providers", call, nil, { timeout_ms = 1000, asynchronous = true })
end

local function unescape(text)
  return (text:gsub("%%(%x%x)", function(hex) return string.char(tonumber(hex, 16)) end))
end
