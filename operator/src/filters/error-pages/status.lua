-- Extends fetch.lua if the filter has a `statusCode`. A guard can refuse with any status, and a write that failed must not seem to have
-- worked. So only the backend's own response to a read becomes a success. Any other is left as it is.
local replace_page, fetch_page = envoy_on_response, page_for

-- Servers often send these only with a success. One that the response has may be the rule's, so it stays.
local policies = {
  "cache-control", "content-security-policy", "content-security-policy-report-only", "cross-origin-embedder-policy",
  "cross-origin-opener-policy", "permissions-policy", "referrer-policy", "x-content-type-options", "x-frame-options",
}

local function take_policies(headers, page)
  -- Express sends this with its 404. No application can run under it.
  if headers:get("content-security-policy") == "default-src 'none'" then headers:remove("content-security-policy") end
  for _, name in ipairs(policies) do
    for _, value in ipairs(headers:get(name) and {} or list(page[name])) do headers:add(name, value) end
  end
end

function page_for(handle, context, request)
  local wanted, max = context:get("statusCode"), context:get("maxBytes")
  if wanted == 200 and request.method ~= "GET" and request.method ~= "HEAD" then return end
  local response, page = fetch_page(handle, context, request)
  if response and response[":status"]:find("^2") and #page <= max then
    handle:headers():replace(":status", wanted)
    if wanted == 200 then take_policies(handle:headers(), response) end
  end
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
    local details = handle:headers():get("x-gatewright-details") or ""
    handle:headers():remove("x-gatewright-details")
    if details ~= "404 by via_upstream" and not (details:find("^404 ") and is_from_cache(handle)) then return end
  end
  replace_page(handle)
end
