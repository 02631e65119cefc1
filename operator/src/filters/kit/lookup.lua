-- Runs only in an Envoy that has no database. Otherwise Envoy's own filter has taken its place.
function envoy_on_request(handle)
  if handle:filterContext():get("isRequired") then
    handle:respond({ [":status"] = "500" }, "this proxy has no GeoIP database")
  end
end
