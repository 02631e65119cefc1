// The scheme of credentials has any case (https://www.rfc-editor.org/rfc/rfc9110#section-11.1), but Envoy's guards know one spelling.
import type { AuthScheme } from "../extension/index.ts";
import type { NamedFilter } from "./chain.ts";
import { buildScript } from "./script.ts";

/** Runs before the guard. */
export function normalizeSchemes(all: readonly AuthScheme[] = []): readonly NamedFilter[] {
  const schemes = [...new Map(all.map((each) => [`${each.header} ${each.scheme}`, each])).values()];
  return schemes.length === 0 ? [] : [buildScript("auth_scheme", source, { schemes })];
}

const source = `
function envoy_on_request(handle)
  local headers = handle:headers()
  for _, expected in ipairs(handle:filterContext():get("schemes")) do
    local value = headers:get(expected.header) or ""
    local start, scheme = value:match("^((%S+)%s+)")
    if scheme and start ~= expected.scheme .. " " and scheme:lower() == expected.scheme:lower() then
      headers:replace(expected.header, expected.scheme .. " " .. value:sub(#start + 1))
    end
  end
end
`;
