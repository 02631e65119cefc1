-- Extends fetch.lua if the filter has a `statusCode`. A guard can refuse with any status, and a write that failed must not seem to have
-- worked. So only the backend's own response to a read becomes a success. Any other is left as it is.
local replace_page, fetch_page = envoy_on_response, page_for

function page_for(handle, context, request)
  local wanted, max = context:get("statusCode"), context:get("maxBytes")
  if wanted == 200 and request.method ~= "GET" and request.method ~= "HEAD" then return end
  local response, page = fetch_page(handle, context, request)
  if response and response[":status"]:find("^2") and #page <= max then handle:headers():replace(":status", wanted) end
  return response, page
end

-- The cache runs after all guards, and only it can write this filter state. It adds the last `cache-status`.
local function is_from_cache(handle)
  if not handle:streamInfo():filterState():get("gatewright.cache") then return false end
  local count = handle:headers():getNumValues("cache-status")
  return count > 0 and handle:headers():getAtIndex("cache-status", count - 1):find("^gatewright; hit") ~= nil
end

function envoy_on_response(handle)
  if handle:filterContext():get("statusCode") == 200 then
    local details = handle:headers():get("x-gatewright-details")
    handle:headers():remove("x-gatewright-details")
    if details ~= "by via_upstream" and not is_from_cache(handle) then return end
  end
  replace_page(handle)
end
