-- Corrects and explains what Envoy's login and the verifier answer themselves.
--
-- It stands before `oauth2`, and so sees its responses. It runs on all routes of the login, since a listener's login
-- has no route for its callback. A late callback starts the login again, and a cookie counts the retries against a
-- loop. The ID token's cookies last a week for `id_token_hint`; the session's signature does not.
local max_tries, kept_flows, hint_seconds = 2, 3, 7 * 24 * 3600

local function parameter(query, name) return query:match("[?&]" .. name .. "=([^&]*)") end

local function delete(login, name)
  login.response:add("set-cookie", login.prefix .. name .. "=; Path=/; Max-Age=0" .. login.domain)
end

-- Each login that was started has two cookies.
local function delete_flows(login, kept)
  local flows = {}
  for flow in login.cookies:gmatch(login.prefix:gsub("%p", "%%%0") .. "nonce(%p%w+)=") do flows[#flows + 1] = flow end
  for index = 1, math.min(#flows - kept, 100) do
    delete(login, "nonce" .. flows[index])
    delete(login, "verifier" .. flows[index])
  end
end

local function send_page(handle, text)
  handle:body(true):setBytes(text)
  local headers = handle:headers()
  headers:replace("content-length", #text)
  for name, value in pairs(page_headers) do headers:replace(name, value) end
end

-- The link leads to the form's target, since the login may not cover the page that has the form.
local function show_unsent_form(handle, login) send_page(handle, unsent_form_page(login.origin .. login.path)) end

local function show_page(handle, login, cause, page)
  if login.is_form then return show_unsent_form(handle, login) end
  if not login.is_page then return end
  send_page(handle, page_of("The login failed", "<p>" .. html(cause) .. '</p><p><a href="' .. html(login.origin .. page) .. '">Try again</a></p>'))
end

local function fail(handle, login, cause, text, page, detail)
  report(handle, login.filter, cause, detail or text)
  show_page(handle, login, text, page)
end

-- Anybody can write a state, so only its path counts.
local function read_state(handle, query)
  local text = unescape(parameter(query, "state") or ""):match("^[%w_-]*"):gsub("[_-]", { ["-"] = "+", _ = "/" })
  local state = handle:base64Decode(text .. ("="):rep(-#text % 4)) or ""
  local page = (state:match('"url":"https?://[^/"]*(/[^"]*)"') or "/"):gsub("\\u00(%x%x)", "%%%1")
  return page:find("[^!-~]") and "/" or page, state:match('"csrf_token":"([^"]+)"')
end

local function has_session(login) return login.cookies:find(login.prefix .. "hmac=", 1, true) ~= nil end

-- With a session the browser is served at its page, and without one it logs in again.
local function try_again(login, page)
  if not login.is_page then return false end
  if not has_session(login) then
    local tries = tonumber(login.cookies:match(login.prefix:gsub("%p", "%%%0") .. "tries=(%d)")) or 0
    local is_last = tries >= max_tries
    -- The count ends a loop. It is not Secure, so that it also works where the browser drops the login's other cookies.
    login.response:add("set-cookie", ("%stries=%d; Path=%s; Max-Age=%d; HttpOnly; SameSite=Lax"):format(login.prefix, tries + 1, login.path, is_last and 0 or 20))
    if is_last then return false end
  end
  login.response:replace(":status", "302")
  login.response:replace("location", login.origin .. page)
  return true
end

local function answer_callback(handle, login, status)
  if status == "302" then
    local location = login.response:get("location") or ""
    if location:sub(1, #login.origin + 1) ~= login.origin .. "/" then login.response:replace("location", login.origin .. "/") end
    if login.cookies:find(login.prefix .. "tries=", 1, true) then
      login.response:add("set-cookie", ("%stries=; Path=%s; Max-Age=0"):format(login.prefix, login.path))
    end
    return delete_flows(login, 0)
  end
  local page, nonce = read_state(handle, login.query)
  if status == "503" then return fail(handle, login, "too_large", "The provider's tokens are too large for cookies.", page) end
  if status ~= "401" then return end
  local refusal = parameter(login.query, "error")
  local is_running = nonce and login.cookies:find("=" .. nonce, 1, true)
  if refusal then
    -- Keycloak reports a form that was open too long as unavailable. Hydra denies a finished login that Back repeats.
    local is_late = refusal == "temporarily_unavailable" or not is_running and has_session(login)
    if is_late and try_again(login, page) then return end
    -- Anybody can write such a link, so the page shows no free text.
    local code = refusal:match("^[%w_]+$") and refusal:sub(1, 40) or "no reason"
    local description = unescape(((parameter(login.query, "error_description") or ""):gsub("+", " ")))
    fail(handle, login, "denied", "The provider refused the login: " .. code .. ".", page, code .. " " .. description)
  elseif is_running and parameter(login.query, "code") then
    -- The internal listener has reported the provider's answer.
    show_page(handle, login, "The gateway got no tokens from the provider. Its log has the reason.", page)
  elseif not try_again(login, page) then
    fail(handle, login, "cookies", "The login has expired, or the browser did not keep its cookies. They need HTTPS.", page)
  end
end

-- Envoy appends a second "?" to an endpoint with a query, and sends a hint even if it has none.
local function answer_logout(login, endpoint)
  local location = login.origin .. "/"
  if endpoint then
    location = endpoint
    -- The hint is the text of a cookie, which anybody can write.
    local query = (login.response:get("location") or ""):sub(#endpoint + 1)
    for _, name in ipairs({ "id_token_hint", "client_id", "post_logout_redirect_uri" }) do
      local value = parameter(query, name) or ""
      if value ~= "" and not parameter(endpoint, name) then
        location = location .. (location:find("?", 1, true) and "&" or "?") .. name .. "=" .. value
      end
    end
  end
  login.response:replace("location", location)
end

local function sets_cookie(response, name)
  for index = 0, response:getNumValues("set-cookie") - 1 do
    local start = cookie_prefix .. name
    if response:getAtIndex("set-cookie", index):sub(1, #start) == start then return true end
  end
end

-- A refresh adds the session to the backend's response, which a shared cache would give to other people.
local function keep_from_caches(response)
  response:replace("cache-control", "no-store")
  for _, name in ipairs({ "cdn-cache-control", "surrogate-control" }) do response:remove(name) end
end

-- Some providers end their session only with an ID token as the hint, so its cookies outlast it. The signature's cookie must
-- then expire with the token instead, which makes Envoy refresh.
local function keep_hint(response, prefix)
  local lines, id_seconds = {}, nil
  local function name_of(line) return line:sub(1, #prefix) == prefix and line:match("^%l+", #prefix + 1) end
  for index = 1, response:getNumValues("set-cookie") do
    lines[index] = response:getAtIndex("set-cookie", index - 1)
    local seconds = name_of(lines[index]) == "id" and tonumber(lines[index]:match("Max%-Age=(%d+)"))
    if seconds and seconds > 0 then id_seconds = seconds end
  end
  if id_seconds == nil then return end
  response:remove("set-cookie")
  for _, line in ipairs(lines) do
    local name = name_of(line)
    response:add("set-cookie", (line:gsub("Max%-Age=([1-9]%d*)", function(seconds)
      if name == "id" then return "Max-Age=" .. math.max(tonumber(seconds), hint_seconds) end
      if name == "hmac" then return "Max-Age=" .. math.min(tonumber(seconds), id_seconds) end
    end)))
  end
end

local function read_login(handle, request)
  local context = handle:filterContext()
  local path, query = (request:get(":path") or ""):match("^([^?]*)(.*)$")
  return {
    response = handle:headers(), path = path, query = query, cookies = request:get("cookie") or "",
    prefix = cookie_prefix, domain = context:get("domain"), filter = context:get("filter"),
    origin = (request:get("x-forwarded-proto") or "") .. "://" .. (request:get("x-forwarded-host") or request:get(":authority") or ""),
    is_page = navigates_by(request, "GET"), is_form = navigates_by(request, "POST"),
  }, context
end

function envoy_on_response(handle)
  local response = handle:headers()
  if sets_cookie(response, "hmac=") then
    keep_from_caches(response)
    if handle:filterContext():get("endSession") then keep_hint(response, cookie_prefix) end
  end
  local status = response:get(":status")
  if status ~= "302" and status ~= "401" and status ~= "403" and status ~= "503" then return end
  local request = handle:requestHeaders()
  if request == nil then return end
  local login, context = read_login(handle, request)
  local is_callback = login.path == context:get("callback")
  local is_logout = status == "302" and login.path == context:get("logout")
  local is_start = status == "302" and sets_cookie(login.response, "nonce")
  -- On Back, a browser would repeat a stored redirect to the provider without end.
  if is_callback or is_logout or is_start then login.response:replace("cache-control", "no-store") end
  if is_callback then return answer_callback(handle, login, status) end
  if is_logout then return answer_logout(login, context:get("endSession")) end
  if is_start then return delete_flows(login, kept_flows) end
  -- Only a request that `oauth2` has not let through still has this header.
  if status == "401" and login.is_form and request:get("x-gatewright-cookies") then return show_unsent_form(handle, login) end
  local verdict = (handle:streamInfo():dynamicMetadata():get("envoy.filters.http.jwt_authn") or {})[login.prefix]
  if verdict == nil then return end
  -- Ends a session whose ID token is not valid, so that the next page starts a new login.
  for _, name in ipairs({ "hmac", "refresh", "refresh_chunks", "id", "id_chunks" }) do delete(login, name) end
  fail(handle, login, "id_token", "The provider's ID token is not valid: " .. verdict.message .. ".", login.path .. login.query)
end
