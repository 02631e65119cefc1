function envoy_on_request(handle)
  local headers = handle:headers()
  local sent = { method = headers:get(":method"), isUpgrade = headers:get("upgrade") ~= nil }
  handle:streamInfo():dynamicMetadata():set("gatewright.route.processor", "sent", sent)
  -- The server may change the body, but not this header.
  if handle:filterContext():get("isBuffered") then headers:remove("content-length") end
end
