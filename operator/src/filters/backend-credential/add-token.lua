-- Takes the token from the cluster that holds it. Each worker keeps it briefly, so most requests make no call.
local kept_ms, pause_ms, patience_ms = 500, 250, 10000
local tokens, emptied_at, outages = {}, 0, {}

local function now(handle) return handle:timestamp(EnvoyTimestampResolution.MILLISECOND) end

-- A cluster that Envoy does not have yet raises an error, after which the request would go on without a token.
local function call(handle, cluster, step, timeout_ms)
  local headers = { [":method"] = "GET", [":authority"] = "self", [":path"] = "/", ["x-step"] = step }
  return pcall(handle.httpCall, handle, cluster, headers, nil, { timeout_ms = timeout_ms, trace_sampled = false })
end

local function token_of(handle, holder)
  local time = now(handle)
  if math.abs(time - emptied_at) > kept_ms then tokens, emptied_at = {}, time end
  if tokens[holder] then return tokens[holder] end
  local is_made, headers, body = call(handle, holder, "token", 1000)
  if not (is_made and headers[":status"] == "200") then return nil end
  tokens[holder], outages[holder] = body, nil
  return body
end

-- Requests wait only at the start of an outage, so that they do not pile up while the server gives no tokens.
local function may_wait(handle, holder)
  local time, outage = now(handle), outages[holder]
  local since = outage and time - outage.last < patience_ms and outage.since or time
  outages[holder] = { since = since, last = time }
  return math.abs(time - since) < patience_ms
end

function envoy_on_request(handle)
  local context = handle:filterContext()
  local holder, timer = context:get("holder"), context:get("timer")
  local token = token_of(handle, holder)
  -- Lua cannot sleep, but the internal listener holds this step back until the call times out.
  while not token and may_wait(handle, holder) and call(handle, timer, "forget", pause_ms) do
    token = token_of(handle, holder)
  end
  if not token then return handle:respond({ [":status"] = "401" }, "The gateway has no token for the backend.") end
  handle:headers():replace("authorization", token)
end
