import { normalizeHtpasswd } from "../../core/envoy-facts/index.ts";
import type { TypedForm, ValueReader } from "../kit/index.ts";
import { shaHash, unsupportedHashMessage } from "./checks.ts";
import { realmOf } from "./realm.ts";

const usersField = "spec.basicAuth.usersFrom";

/** Blanks the lines of each user who has another kind of hash, unless no user would be left. */
function withoutOtherHashes(text: string, values: ValueReader): string {
  const lines = text.split("\n").map((line, index) => {
    const [, name, hash = ""] = /^([^#:][^:]*):(.*)$/s.exec(line) ?? [];
    return { line, number: index + 1, name, isUnread: name !== undefined && !shaHash.test(hash) };
  });
  const unread = lines.filter(({ isUnread }) => isUnread);
  const names = new Set(unread.map(({ name }) => name));
  const [first] = unread;
  if (first === undefined || lines.every(({ name }) => name === undefined || names.has(name))) return text;
  const who = unread.length === 1 ? "its user gets" : `its user and ${unread.length - 1} more get`;
  values.warn?.(usersField, `line ${first.number} ${unsupportedHashMessage}; until then ${who} 401`);
  return lines.map(({ line, name }) => (names.has(name) ? "" : line)).join("\n");
}

/** https://www.envoyproxy.io/docs/envoy/v1.40.2/configuration/http/http_filters/basic_auth_filter */
export const form: TypedForm<"basicAuth"> = {
  field: "basicAuth",
  config: ({ usersFrom: { key = ".htpasswd", ...secret }, realm, forwardUserHeader }, values) => ({
    "@type": "type.googleapis.com/envoy.extensions.filters.http.basic_auth.v3.BasicAuth",
    users: {
      inlineString: withoutOtherHashes(normalizeHtpasswd(values.text({ key, ...secret }, usersField)), values),
    },
    realm: realm ?? realmOf(secret.name, key),
    ...(forwardUserHeader !== undefined && { forwardUsernameHeader: forwardUserHeader }),
  }),
  consumes: ({ forwardPassword = true }) => (forwardPassword ? undefined : "authorization"),
  fieldMap: { users: "usersFrom", realm: "realm", forwardUsernameHeader: "forwardUserHeader" },
};
