-- The pages that logins show to browsers.
local page_headers = {["content-type"] = "text/html; charset=utf-8", ["content-security-policy"] = "default-src 'none'", ["cache-control"] = "no-store"}

local function html(text) return (text:gsub("[&<>\"']", function(char) return "&#" .. char:byte() .. ";" end)) end

local function page_of(title, body)
  return ('<!doctype html><html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width"><title>%s</title><h1>%s</h1>%s</html>\n'):format(title, title, body)
end

local function navigates_by(request, method)
  return request:get(":method") == method and (request:get("accept") or ""):find("text/html", 1, true) ~= nil
    and (request:get("sec-fetch-mode") or "navigate") == "navigate"
end

-- A redirect to the login would drop the form without a word. The link opens another tab, so that this one keeps the entries.
local function unsent_form_page(login_url)
  return page_of("The form was not sent", '<p>You are not logged in, or your login has expired. Nothing was saved.</p><p><a target="_blank" href="'
    .. html(login_url) .. '">Log in again in a new tab</a>. Then go back in this tab, and send the form again.</p>')
end
