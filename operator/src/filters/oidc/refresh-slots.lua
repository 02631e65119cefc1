-- Envoy's cache never frees a key, so a refresh must not be cached under its own hash. This script leases it one of a fixed set of
-- slots. Each bucket of slots lists its leases in the ETag of an entry of its own. The cache validates an entry for one request at a
-- time, and sends that request the current ETag. So workers change a list in turn, and parallel refreshes agree on their slot.
local buckets, slots_per_bucket = 128, 64
-- A lease outlasts two calls to the provider of 9 s each, and the 30 s until their answer is evicted.
local needed_seconds, lease_seconds = 55, 60

-- Leases are told apart by the start of the hash. The answer has all of it.
local function holder_of(hash) return hash:sub(1, 16) end

local function leases_in(etag)
  local leases, now = {}, os.time()
  for slot, holder, ends in (etag or ""):gmatch("(%d+):(%x+):(%d+)") do
    local seconds = tonumber(ends) - now
    -- A longer lease is from a clock that was ahead.
    if seconds > 0 and seconds <= 2 * lease_seconds then leases[tonumber(slot)] = { holder = holder, ends = tonumber(ends) } end
  end
  return leases
end

-- The slot of the holder, or else the first free one. Nil if the bucket is full.
local function slot_for(leases, holder)
  local free
  for slot = slots_per_bucket, 1, -1 do
    if leases[slot] == nil then free = slot elseif leases[slot].holder == holder then return slot end
  end
  return free
end

local function grant(handle, request)
  local etag, holder = request:get("if-none-match"), request:get("x-holder")
  local leases, entries = leases_in(etag), {}
  local slot = slot_for(leases, holder)
  if slot then leases[slot] = { holder = holder, ends = os.time() + lease_seconds } end
  for each, lease in pairs(leases) do entries[#entries + 1] = ("%d:%s:%d"):format(each, lease.holder, lease.ends) end
  handle:respond({
    -- With 304, the cache replaces the headers in one step.
    [":status"] = etag and "304" or "200",
    etag = '"' .. table.concat(entries, ";") .. '"', ["cache-control"] = "no-cache", date = os.date("!%a, %d %b %Y %H:%M:%S GMT"),
  })
end

-- Returns the path of the slot, or nil if none is free.
local function lease(handle, hash)
  local bucket, holder = "/slots/" .. tonumber(hash:sub(-4), 16) % buckets, holder_of(hash)
  -- A request that has waited for another's turn gets that one's list, and must ask again.
  for _ = 1, 4 * slots_per_bucket do
    local call = { [":method"] = "GET", [":authority"] = "self", [":path"] = bucket, ["x-step"] = "lease", ["x-holder"] = holder }
    local etag = handle:httpCall("gatewright-providers", call, nil, { timeout_ms = 5000 }).etag
    local leases = leases_in(etag)
    local slot = etag and slot_for(leases, holder)
    if slot == nil then return nil end
    if leases[slot] and leases[slot].ends >= os.time() + needed_seconds then return bucket .. "/" .. slot end
  end
end

local function notes_of(handle) return handle:streamInfo():dynamicMetadata() end

function envoy_on_request(handle)
  local request = handle:headers()
  local step, has_missed = request:get("x-step"), request:get("x-missed") ~= nil
  if step == "lease" and has_missed then return grant(handle, request) end
  if step ~= "redeem" then return end
  if not has_missed then
    local hash = request:get(":path"):sub(2)
    local path = lease(handle, hash)
    -- After 429, the caller asks the provider itself.
    if path == nil then return handle:respond({ [":status"] = "429" }) end
    -- A call ends the life of the headers' wrapper.
    request = handle:headers()
    request:replace(":path", path)
    request:add("x-hash", hash)
  end
  notes_of(handle):set("slots", has_missed and "writer" or "reader", request:get("x-hash"))
end

-- Tokens are stored behind the whole hash of their refresh, so nobody gets another's, even if a clock jumps.
function envoy_on_response(handle)
  local notes = notes_of(handle):get("slots")
  if notes == nil or handle:headers():get(":status") ~= "200" then return end
  local body = handle:body(true)
  local text = body:getBytes(0, body:length())
  if notes.writer then
    text = notes.writer .. text
  elseif text:sub(1, #notes.reader) == notes.reader then
    text = text:sub(#notes.reader + 1)
  else
    text = ""
    handle:headers():replace(":status", "429")
  end
  handle:headers():replace("content-length", body:setBytes(text))
end
