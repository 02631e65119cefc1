-- Envoy sends the server no body message if trailers follow the headers, so the server would wait in vain for its turn.
local function has_only_trailers(handle)
  local received = handle:streamInfo():filterState():get("gatewright.processor.received") or ""
  -- A server that gets the headers may have switched to streaming, so we wait for nothing. Otherwise Envoy lets the headers go ahead.
  local mayWait = handle:filterContext():get("skipsHeaders") and not (noted(handle, "sent") or {}).isUpgrade
  return (mayWait or received:find("^0 %d")) and not handle:body() and handle:trailers()
end

function envoy_on_request(handle)
  if handle:filterContext():get("missesTrailers") and has_only_trailers(handle) then
    handle:respond({[":status"] = "400"}, "a request with trailers needs a body\n")
  end
  if handle:filterContext():get("isBuffered") then restore_length(handle) end
end

function envoy_on_response(handle)
  if not handle:filterContext():get("buffersResponse") then return end
  local sent, status = noted(handle, "sent") or {}, handle:headers():get(":status")
  if sent.method == "HEAD" then return note(handle, "hadLength", false) end
  take_length(handle, not sent.isUpgrade and status ~= "304")
  -- Upgrades skip the buffer. A client must not get an unprocessed body by asking for one that the backend declines.
  if sent.isUpgrade and status ~= "101" then
    for chunk in handle:bodyChunks() do chunk:setBytes("") end
  end
end
