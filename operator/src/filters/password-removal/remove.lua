function envoy_on_request(handle)
  local headers = handle:headers()
  if ("," .. (headers:get("authorization") or "")):lower():find(",%s*basic%s") then headers:remove("authorization") end
end
