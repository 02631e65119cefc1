-- Keeps only the password of a user whom the skipped logins do not know.
function envoy_on_request(handle)
  local headers = handle:headers()
  local value = headers:get("authorization") or ""
  if not ("," .. value):lower():find(",%s*basic%s") then return end
  local user = (handle:base64Decode(value:match("^%a+ ([%w+/=]+)$") or "") or ""):match("^([^:]*):")
  if not user or #user > 256 or handle:filterContext():get(sha256(user)) then headers:remove("authorization") end
end
