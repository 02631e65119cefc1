-- Only a response of the server has `x-envoy-upstream-service-time`; Envoy's own 503 is no page. `page` is false once it is sent, so
-- that a listener does not replace the page of a rule. Metadata cannot hold a null byte, which is therefore percent-encoded.
local namespace = "gatewright.error_pages"

function envoy_on_request(handle)
  local headers = handle:headers()
  local request = variables_of(headers)
  request.accept, request.id = headers:get("accept"), headers:get("x-request-id")
  handle:streamInfo():dynamicMetadata():set(namespace, "request", request)
end

local function page_for(handle, context, request)
  local fixed = context:get("page")
  if fixed then return {[":status"] = "200", ["content-type"] = context:get("contentType")}, fixed end
  local response, page = call(handle, context, {
    [":method"] = "GET", accept = request.accept, ["x-format"] = request.accept,
    ["x-code"] = request.status, ["x-original-uri"] = request.path, ["x-request-id"] = request.id,
  }, request)
  if response["x-envoy-upstream-service-time"] then return response, page or "" end
end

function envoy_on_response(handle)
  local context, status = handle:filterContext(), handle:headers():get(":status")
  if not context:get("statuses")[status] then return end
  local state = handle:streamInfo():dynamicMetadata():get(namespace)
  if state == nil or state.page ~= nil then return end
  local request = state.request
  request.status = status
  local response, page = page_for(handle, context, request)
  if not response then return end
  local max = handle:filterContext():get("maxBytes")
  if #page > max then return handle:logWarn("the error page for " .. status .. " is larger than " .. max .. " bytes") end
  local headers = handle:headers()
  for _, name in ipairs({"etag", "last-modified", "transfer-encoding"}) do headers:remove(name) end
  for _, name in ipairs({"content-type", "content-encoding", "content-language", "content-disposition", "location"}) do
    headers:remove(name)
    if response[name] then headers:add(name, list(response[name])[1]) end
  end
  if not response[":status"]:find("^2") then headers:replace(":status", response[":status"]) end
  headers:replace("content-length", #page)
  handle:streamInfo():dynamicMetadata():set(namespace, "page", request.method ~= "HEAD" and (page:gsub("[%z%%]", percent)))
end
