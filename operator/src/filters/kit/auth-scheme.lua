function envoy_on_request(handle)
  local headers = handle:headers()
  for _, expected in ipairs(handle:filterContext():get("schemes")) do
    local value = headers:get(expected.header) or ""
    local start, scheme = value:match("^((%S+)%s+)")
    if scheme and start ~= expected.scheme .. " " and scheme:lower() == expected.scheme:lower() then
      headers:replace(expected.header, expected.scheme .. " " .. value:sub(#start + 1))
    end
  end
end
