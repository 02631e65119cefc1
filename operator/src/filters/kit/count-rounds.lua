-- Ends a request that keeps coming back to the Gateway. Envoy's `cdn_loop` cannot run in a cluster.
-- https://www.rfc-editor.org/rfc/rfc8586
local max_rounds = 5

function envoy_on_request(handle)
  local notes = handle:streamInfo():dynamicMetadata()
  -- A retry has the header of the first attempt.
  if notes:get("gatewright.rounds") then return end
  local _, rounds = (handle:headers():get("cdn-loop") or ""):gsub("gatewright%-round", "")
  if rounds >= max_rounds then
    handle:respond({ [":status"] = "508" }, "The route's backend leads back to the gateway.")
  end
  notes:set("gatewright.rounds", "is_counted", true)
  handle:headers():add("cdn-loop", "gatewright-round")
end
