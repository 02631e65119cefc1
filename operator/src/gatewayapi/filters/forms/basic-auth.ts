import type { BasicAuth } from "@gatewright/crd-types/config/v1";
import { normalizeHtpasswd } from "../../../core/lib/index.ts";
import type { TypedForm } from "./typed-form.ts";

/** https://www.envoyproxy.io/docs/envoy/v1.40.2/configuration/http/http_filters/basic_auth_filter */
export const basicAuth: TypedForm<BasicAuth> = {
  filter: "envoy.filters.http.basic_auth",
  config: ({ usersFrom, realm, forwardUserHeader }, values) => ({
    "@type": "type.googleapis.com/envoy.extensions.filters.http.basic_auth.v3.BasicAuth",
    users: {
      inlineString: normalizeHtpasswd(values.text({ key: ".htpasswd", ...usersFrom }, "spec.basicAuth.usersFrom")),
    },
    ...(realm !== undefined && { realm }),
    ...(forwardUserHeader !== undefined && { forwardUsernameHeader: forwardUserHeader }),
  }),
  places: { users: "usersFrom", realm: "realm", forwardUsernameHeader: "forwardUserHeader" },
};
