-- The mesh passes on the scheme and the host as lists, whose first value is the client's.
local function keep_first(headers, name)
  local list = headers:get(name)
  if list and list:find(",", 1, true) then headers:replace(name, list:match("[^,%s]+") or "") end
end

function envoy_on_request(handle)
  local headers = handle:headers()
  headers:replace("x-gatewright-cookies", (other_cookies(headers, { cookie_prefix })))
  -- Only `oauth2` may set the header from which the verifier takes the ID token.
  headers:remove("x-id-token")
  keep_first(headers, "x-forwarded-proto")
  keep_first(headers, "x-forwarded-host")
end
