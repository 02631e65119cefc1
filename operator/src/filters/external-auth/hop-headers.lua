local namespace = "envoy.filters.http.ext_authz"

function envoy_on_request(handle)
  local metadata = handle:streamInfo():dynamicMetadata()
  local connection = (metadata:get(namespace) or {}).connection
  if type(connection) ~= "string" then return end
  metadata:set(namespace, "connection", false)
  for named in connection:lower():gmatch("[^,%s]+") do
    for _, name in ipairs(handle:filterContext():get("copied")) do
      if name == named then handle:headers():remove(name) end
    end
  end
end
