// Pairs of policies that are easy to convert wrongly.
import { downPort, securityRequests, trafficRequests, upPort } from "./pair-policies.ts";
import { burst, type Variant } from "./variants.ts";

export type Pair = {
  readonly kind: string;
  /** The specs of the Gateway's policy and of the route's, without their targets. */
  readonly above?: object;
  readonly own: object;
  readonly mergeType?: string;
  /** Whether the route has another namespace than the Gateway. */
  readonly isOfTeam?: boolean;
  /** Those of the route's rule. */
  readonly filters?: readonly object[];
};

const mergeType = "StrategicMerge";
const http = (name: string, port: number) => ({ http: { backendRefs: [{ name, port }] } });
const rules = (requests: number, more: object = {}) => ({ rules: [{ limit: { requests, unit: "Day" }, ...more }] });
const byMethods = rules(3, { clientSelectors: [{ methods: [{ value: "PUT" }, { value: "DELETE" }] }] });
const issuer = "https://login.example.com/realms/shop";
const endpoints = { authorizationEndpoint: `${issuer}/auth`, tokenEndpoint: `${issuer}/token` };
const browser = { accept: "text/html" };

export const knownPairs: Readonly<Record<string, Pair & { readonly variants: readonly Variant[] }>> = {
  "default-of-the-route-fails-closed": {
    kind: "SecurityPolicy",
    above: { extAuth: { failOpen: true, ...http("ext-auth-gateway", upPort) } },
    own: { extAuth: http("ext-auth-route", downPort) },
    mergeType,
    variants: securityRequests(1),
  },
  "local-limit-of-the-route-is-higher": {
    kind: "BackendTrafficPolicy",
    above: { rateLimit: { local: rules(3) } },
    own: { rateLimit: { local: rules(100) } },
    mergeType,
    variants: burst({ label: "plain" }, 102),
  },
  "provider-is-inherited-from-another-namespace": {
    kind: "SecurityPolicy",
    above: {
      oidc: {
        provider: { issuer, ...endpoints, backendRefs: [{ name: "provider-gateway", port: upPort }] },
        clientID: "edge",
        clientSecret: { name: "oidc-gateway" },
      },
    },
    own: {
      oidc: {
        provider: { issuer },
        clientID: "shop",
        clientSecret: { name: "oidc-route" },
        redirectURL: "http://shop.example.com/own/callback",
        logoutPath: "/own/logout",
      },
    },
    mergeType,
    isOfTeam: true,
    variants: [
      { label: "browser", headers: browser },
      { label: "login", headers: browser, logsIn: true },
    ],
  },
  "methods-share-a-global-count": {
    kind: "BackendTrafficPolicy",
    own: { rateLimit: { global: byMethods } },
    variants: trafficRequests,
  },
  "empty-settings-and-a-shadow-limit": {
    kind: "BackendTrafficPolicy",
    own: { rateLimit: { local: rules(9, { shadowMode: true }) }, healthCheck: { passive: {} }, tcpKeepalive: {} },
    variants: burst({ label: "the backend fails", backend: { status: 500 } }, 11),
  },
  "rule-has-cors-too": {
    kind: "SecurityPolicy",
    own: { cors: { allowOrigins: ["https://*.example.com"], allowMethods: ["GET", "POST"], allowCredentials: true } },
    filters: [{ type: "CORS", cors: { allowOrigins: ["https://route.example.com"] } }],
    variants: securityRequests(1),
  },
};
