-- Envoy lets a request pass if a script fails, so all of the decision is within pcall. Many backends read `_` in a header's name as `-`.
-- `hop` is the set of headers that belong to a connection. Only a filter with `rewrites` has `after_rewrites`, from second-path.lua.
local namespace = "gatewright.forward_auth"

local function end_to_end(headers, connection)
  local copy, named = {}, {}
  for name in table.concat(list(connection), ","):lower():gmatch("[^,%s]+") do named[name] = true end
  for name, value in pairs(headers) do
    if not (hop[name] or named[name] or name:find("^:") or name:find("^x%-envoy%-")) then
      copy[name] = copy[name] or {}
      for _, each in ipairs(list(value)) do table.insert(copy[name], each) end
    end
  end
  return copy
end

-- The server gets these even if it replaces them: credentials, and what Envoy has set.
local needed = {authorization = true, cookie = true, ["x-forwarded-for"] = true, ["x-forwarded-proto"] = true, ["x-request-id"] = true}

-- A server may read another spelling of these in place of the header that we set.
local ours = {
  ["x-original-url"] = true, ["x-original-uri"] = true, ["x-original-method"] = true, ["x-real-ip"] = true,
  ["x-forwarded-host"] = true, ["x-forwarded-uri"] = true, ["x-forwarded-method"] = true,
}

local function headers_for_server(handle, context, variables)
  local request = handle:headers()
  local headers, reserved = end_to_end(request), {}
  for _, name in ipairs(context:get("responseHeaders")) do reserved[name:gsub("[_.]", "-")] = true end
  for name in pairs(headers) do
    local normal = name:gsub("[_.]", "-")
    if ours[normal] then headers[name] = nil end
    if reserved[normal] then
      request:remove(name)
      -- A server that echoes what it gets would vouch for the client's value.
      if not needed[name] then headers[name] = nil end
    end
  end
  headers[":method"] = context:get("method")
  headers["x-original-url"] = variables.url
  headers["x-original-uri"] = variables.path
  headers["x-forwarded-host"] = variables.host
  headers["x-forwarded-uri"] = variables.path
  headers["x-real-ip"] = handle:streamInfo():downstreamRemoteAddress():match("^%[?(.-)%]?:%d+$")
  return headers
end

local function ask(handle, headers, variables, method)
  variables.method, headers["x-original-method"], headers["x-forwarded-method"] = method, method, method
  return call(handle, handle:filterContext(), headers, variables)
end

local function allow(handle, context, response)
  for _, name in ipairs(context:get("responseHeaders")) do
    for _, value in ipairs(list(response[name])) do handle:headers():add(name, value) end
  end
  if not response["set-cookie"] then return end
  local metadata = handle:streamInfo():dynamicMetadata()
  local cookies = (metadata:get(namespace) or {}).cookies or {}
  for _, cookie in ipairs(list(response["set-cookie"])) do table.insert(cookies, cookie) end
  metadata:set(namespace, "cookies", cookies)
end

local function ask_to_sign_in(handle, url, cookies)
  if not navigates_by(handle:headers(), "POST") then return {[":status"] = "302", location = url, ["set-cookie"] = cookies} end
  local headers = {[":status"] = "401", ["set-cookie"] = cookies}
  for name, value in pairs(page_headers) do headers[name] = value end
  return headers, unsent_form_page(url)
end

-- A backend may take the method from one of these headers. Returns the one other method that they name, or false for more.
local function other_method(headers, own)
  local found
  for name, value in pairs(headers) do
    if name == "x-http-method-override" or name == "x-http-method" or name == "x-method-override" then
      for method in value:upper():gmatch("[^,%s]+") do
        if found and method ~= found and method ~= own then return false end
        if method ~= own then found = method end
      end
    end
  end
  return found
end

local function allows(response) return response[":status"]:find("^2") end

-- A request must pass with its own method and with the `other`.
local function ask_about_methods(handle, sent, variables, own, other)
  local response, body = ask(handle, sent, variables, own)
  if not (other and allows(response)) then return response, body end
  local cookies = list(response["set-cookie"])
  response, body = ask(handle, sent, variables, other)
  for _, cookie in ipairs(list(response["set-cookie"])) do table.insert(cookies, cookie) end
  response["set-cookie"] = cookies[1] and cookies
  return response, body
end

local function denial(handle)
  local variables = variables_of(handle:headers())
  local own = variables.method
  local other = other_method(handle:headers(), own)
  if other == false then return {[":status"] = "400"} end
  local sent = headers_for_server(handle, handle:filterContext(), variables)
  local function question(about) return ask_about_methods(handle, sent, about, own, other) end
  local response, body = question(variables)
  if after_rewrites and allows(response) then
    response, body = after_rewrites(handle, question, sent, variables, {[own] = true, [other or own] = true}, response)
  end
  local context = handle:filterContext()
  local status, sign_in = response[":status"], context:get("signInUrl")
  response = end_to_end(response, response.connection)
  if status:find("^2") then return allow(handle, context, response) end
  if status == "401" and sign_in then
    return ask_to_sign_in(handle, expand_url(sign_in, variables), response["set-cookie"])
  end
  if not (status == "401" or status == "403" or status:find("^3")) then return {[":status"] = "503"} end
  response[":status"] = status
  return response, body
end

function envoy_on_request(handle)
  local ok, problem = pcall(function()
    local headers, body = denial(handle)
    if headers then handle:respond(headers, body) end
  end)
  if ok then return end
  handle:logErr(tostring(problem))
  handle:respond({[":status"] = "500"})
end

function envoy_on_response(handle)
  local metadata = handle:streamInfo():dynamicMetadata()
  local cookies = (metadata:get(namespace) or {}).cookies
  if not cookies then return end
  for _, cookie in ipairs(cookies) do handle:headers():add("set-cookie", cookie) end
  metadata:set(namespace, "cookies", false)
end
