import { normalizeHtpasswd } from "../../core/lib/index.ts";
import type { TypedForm } from "../kit/index.ts";
import { realmOf } from "./realm.ts";

/** https://www.envoyproxy.io/docs/envoy/v1.40.2/configuration/http/http_filters/basic_auth_filter */
export const form: TypedForm<"basicAuth"> = {
  field: "basicAuth",
  config: ({ usersFrom: { key = ".htpasswd", ...secret }, realm, forwardUserHeader }, values) => ({
    "@type": "type.googleapis.com/envoy.extensions.filters.http.basic_auth.v3.BasicAuth",
    users: {
      inlineString: normalizeHtpasswd(values.text({ key, ...secret }, "spec.basicAuth.usersFrom")),
    },
    realm: realm ?? realmOf(secret.name, key),
    ...(forwardUserHeader !== undefined && { forwardUsernameHeader: forwardUserHeader }),
  }),
  consumes: ({ forwardPassword = true }) => (forwardPassword ? undefined : "authorization"),
  fieldMap: { users: "usersFrom", realm: "realm", forwardUsernameHeader: "forwardUserHeader" },
};
