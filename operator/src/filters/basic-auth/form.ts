import { normalizeHtpasswd } from "../../core/lib/index.ts";
import type { TypedForm } from "../kit/index.ts";

/** https://www.envoyproxy.io/docs/envoy/v1.40.2/configuration/http/http_filters/basic_auth_filter */
export const form: TypedForm<"basicAuth"> = {
  field: "basicAuth",
  config: ({ usersFrom, realm, forwardUserHeader }, values) => ({
    "@type": "type.googleapis.com/envoy.extensions.filters.http.basic_auth.v3.BasicAuth",
    users: {
      inlineString: normalizeHtpasswd(values.text({ key: ".htpasswd", ...usersFrom }, "spec.basicAuth.usersFrom")),
    },
    ...(realm !== undefined && { realm }),
    ...(forwardUserHeader !== undefined && { forwardUsernameHeader: forwardUserHeader }),
  }),
  consumes: ({ forwardPassword = true }) => (forwardPassword ? undefined : "authorization"),
  places: { users: "usersFrom", realm: "realm", forwardUsernameHeader: "forwardUserHeader" },
};
