function envoy_on_response(handle)
  local headers = handle:headers()
  if headers:get("content-length") == "000" then headers:remove("content-length") end
end
