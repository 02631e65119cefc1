// An HTTPFilter of each typed form as people write it, and hosts that use one.
import { hash, type webcrypto } from "node:crypto";
import { allowingClass, rules, typedFilter } from "../e2e/support/filters.ts";
import { filterRef, manifestText } from "../support/manifest.ts";
import { httpGateway, httpRoute, joinDocuments, service } from "../e2e/support/manifests.ts";

const backendRef = { name: "app", port: 80 };
const secret = { name: "values", key: "key" };
const claimsToHeaders = [{ claim: "sub", header: "x-user" }];

/** By their field in the HTTPFilter. */
export const typedForms = (issuer: string): Readonly<Record<string, unknown>> => ({
  apiKeyAuth: { keysFrom: { name: "values" }, forwardClientHeader: "x-client" },
  basicAuth: { usersFrom: { name: "users" }, forwardUserHeader: "x-user" },
  bodyLimit: { maxSize: "1Mi" },
  cache: { defaultTTL: "1h" },
  compression: {},
  directResponse: { status: 200, body: "ok" },
  errorPages: { backendRef, statuses: [404, 503] },
  externalProcessor: { backendRef },
  forwardAuth: { backendRef, responseHeaders: ["x-user"] },
  globalRateLimit: { requests: 100, keys: { headers: ["x-user"] }, rateLimitHeaders: true },
  headerMutation: { request: { set: [{ name: "x-team", value: "a" }] } },
  headerToMetadata: { rules: [{ header: "x-team", metadataKey: "team" }] },
  idleTimeout: "30s",
  jwt: { providers: [{ name: "main", issuer, audiences: ["app"], claimsToHeaders }] },
  localRateLimit: { requests: 100, keys: { clientAddress: true } },
  lua: { inlineCode: 'function envoy_on_request(handle) handle:headers():add("x-team", "a") end' },
  oidc: { issuer, clientID: "app", clientSecretFrom: secret },
  pathRewrite: { pattern: "^/old/(.*)$", replacement: "/new" },
  rbac: { action: "DENY", policies: [{ name: "range", principals: [{ cidr: "192.0.2.0/24" }] }] },
});

/** The first runs in a cluster, which an edit of a route leaves alone. The others need a database or a module. */
export const unmeasuredForms = ["backendCredential", "geoIP", "moduleOverride"];

/** What an identity provider at `issuer` answers, both for discovery and for its keys. */
export const providerDocument = (issuer: string, keys: readonly webcrypto.JsonWebKey[]) => ({
  ...Object.fromEntries(
    ["issuer", "jwks_uri", "authorization_endpoint", "token_endpoint", "end_session_endpoint"].map((name) => [
      name,
      issuer,
    ]),
  ),
  keys,
});

const secretOf = (name: string, data: object) => manifestText("Secret", { name, namespace: "team-a" }, { data });

/** The Gateway, and all that the filters refer to. */
export const surroundings = (port: number, backendPort: number, settings: object = {}): string =>
  joinDocuments(
    allowingClass([], {
      trafficExtensions: { luaNamespaces: ["team-a"] },
      rateLimitService: { name: "limits", port: 80 },
      ...settings,
    }),
    httpGateway(port),
    service("app", [{ port: backendPort }]),
    service("limits", [{ port: backendPort }], "gatewright-system"),
    secretOf("values", { key: btoa("value") }),
    secretOf("users", { ".htpasswd": btoa(`ann:{SHA}${hash("sha1", "word", "base64")}`) }),
  );

/** So many hosts, each with a rule for each path. All rules have the HTTPFilter with this spec, if there is one. */
export function filteredHosts(count: number, spec?: object, paths: readonly string[] = ["/"]): string {
  const ruleAt = (value: string) => ({
    matches: [{ path: { value } }],
    filters: spec ? [filterRef("filter")] : [],
    ...(!(spec && "directResponse" in spec) && { backendRefs: [backendRef] }),
  });
  return joinDocuments(
    ...(spec ? [typedFilter("filter", spec)] : []),
    ...Array.from({ length: count }, (_, at) => httpRoute(`app${at}`, `app${at}.test`, rules(...paths.map(ruleAt)))),
  );
}
