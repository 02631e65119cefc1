import { compareText } from "../../core/lib/index.ts";
import type { TypedForm, ValueReader } from "../kit/index.ts";

const keysField = "spec.apiKeyAuth.keysFrom";

/** An entry of several lines may also be some file, whose lines such as `{` or `-----BEGIN KEY-----` anybody can guess. */
const looksLikeKey = /^(?:Bearer )?[\w.~+/=-]{6,}$/;

/** Each line of an entry is a key, so that a client can change to a new one. */
function keysIn(entry: string, client: string, values: ValueReader): readonly string[] {
  const whole = entry.trim();
  if (!whole.includes("\n")) return [whole];
  const lines = whole.split("\n").map((line) => line.trim());
  const keys = lines.filter((line) => line !== "" && !line.startsWith("#"));
  if (keys.length > 0 && keys.every((key) => looksLikeKey.test(key))) return [...new Set(keys)];
  const message = `the entry ${JSON.stringify(client)} admits nobody: each of its lines must be a key of at least 6 letters, digits or _.~+/=-`;
  values.warn?.(keysField, message);
  // No header has a line break, so this matches no request.
  return [whole];
}

/** https://www.envoyproxy.io/docs/envoy/v1.40.2/configuration/http/http_filters/api_key_auth_filter */
export const form: TypedForm<"apiKeyAuth"> = {
  field: "apiKeyAuth",
  config: ({ keysFrom, header = "x-api-key", forwardClientHeader, forwardKey }, values) => ({
    "@type": "type.googleapis.com/envoy.extensions.filters.http.api_key_auth.v3.ApiKeyAuth",
    credentials: Object.entries(values.entries(keysFrom, keysField))
      .toSorted(([left], [right]) => compareText(left, right))
      .flatMap(([client, entry]) => keysIn(entry, client, values).map((key) => ({ client, key }))),
    keySources: [{ header }],
    ...((forwardClientHeader !== undefined || forwardKey === false) && {
      forwarding: { ...(forwardClientHeader && { header: forwardClientHeader }), hideCredentials: forwardKey !== true },
    }),
  }),
  fieldMap: { credentials: "keysFrom", keySources: "header", "forwarding.header": "forwardClientHeader" },
};
