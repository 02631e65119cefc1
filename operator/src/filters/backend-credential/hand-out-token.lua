-- Answers every call of the cluster that holds a token, so that none leaves Envoy.
function envoy_on_request(handle)
  handle:respond({ [":status"] = "200" }, handle:headers():get("authorization"))
end
