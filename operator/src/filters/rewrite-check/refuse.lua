-- Backends read escaped dots and slashes as plain ones, a backslash as a slash, and `..;x` as `..`.
function envoy_on_request(handle)
  local path = (handle:streamInfo():dynamicMetadata():get("gatewright.rewrite") or {}).path
  -- Envoy keeps no value of 8 KiB or more.
  if not path then return handle:respond({[":status"] = "414"}) end
  path = path:lower():gsub("%%2e", "."):gsub("%%2f", "/"):gsub("%%5c", "/") .. "/"
  if path:find("[/\\]%.%.?[/\\;]") then handle:respond({[":status"] = "400"}) end
end
