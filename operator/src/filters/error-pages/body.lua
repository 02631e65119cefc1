local namespace = "gatewright.error_pages"

function envoy_on_response(handle)
  local metadata = handle:streamInfo():dynamicMetadata()
  local page = (metadata:get(namespace) or {}).page
  if not page then return end
  metadata:set(namespace, "page", false)
  page = page:gsub("%%(%x%x)", {["00"] = string.char(0), ["25"] = "%"})
  for chunk in handle:bodyChunks() do
    chunk:setBytes(page)
    page = ""
  end
  if page ~= "" then handle:body(true):setBytes(page) end
end
