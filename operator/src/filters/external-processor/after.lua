local function sentOf(handle)
  return (handle:streamInfo():dynamicMetadata():get("gatewright.route.processor") or {}).sent or {}
end

-- With CONTINUE_AND_REPLACE, Envoy lets a server change the method whatever the rules say. Guards have seen the client's.
function envoy_on_request(handle)
  local method = sentOf(handle).method
  if method then handle:headers():replace(":method", method) end
end

function envoy_on_response(handle)
  if not handle:filterContext():get("isBuffered") then return end
  local sent = sentOf(handle)
  -- The server may change the body, but not this header.
  if sent.method ~= "HEAD" then handle:headers():remove("content-length") end
  -- Upgrades skip the buffer. A client must not get an unprocessed body by asking for one that the backend declines.
  if sent.isUpgrade and handle:headers():get(":status") ~= "101" then
    for chunk in handle:bodyChunks() do chunk:setBytes("") end
  end
end
