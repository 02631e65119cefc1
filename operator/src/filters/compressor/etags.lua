-- `If-Range` is not restored: a range of the plain body must not continue a compressed one. `If` is WebDAV's.
local conditions, namespace = {"if-match", "if-none-match", "if"}, "gatewright.etags"

function envoy_on_request(handle)
  local headers = handle:headers()
  for _, name in ipairs(conditions) do
    local sent = headers:get(name)
    -- The second pattern is for backends that do not quote their ETags.
    local own = sent and sent:gsub('W/("[^"]*)%-gwz"', '%1"'):gsub("[^, ]+", function(tag) return tag:match("^W/(.+)%-gwz$") end)
    if own ~= sent then
      headers:replace(name, own)
      handle:streamInfo():dynamicMetadata():set(namespace, name, sent)
    end
  end
end

local function markEtag(handle, headers)
  local given = headers:get("x-gatewright-etag")
  if not given then return end
  headers:remove("x-gatewright-etag")
  local marked = "W/" .. given:gsub('"?$', "-gwz%0", 1)
  -- A 304 must name the response that the client has stored.
  local sent = headers:get(":status") == "304" and handle:streamInfo():dynamicMetadata():get(namespace) or {}
  if headers:get("etag") == "W/" .. given or (sent["if-none-match"] or ""):find(marked, 1, true) then headers:replace("etag", marked) end
end

function envoy_on_response(handle)
  local headers = handle:headers()
  markEtag(handle, headers)
  -- If an HTTP/2 backend ends these in a later frame, Envoy 1.40 compresses nothing into bytes, which would break the
  -- client's connection. Skipping the compressor would lose its `Vary`.
  if headers:get("content-encoding") and (headers:get(":status") == "304" or handle:requestHeaders():get(":method") == "HEAD") then
    for chunk in handle:bodyChunks() do chunk:setBytes("") end
  end
end
