/**
 * The warnings that both a status and `check` show, by the name of their rule in `check`. A new kind of warning needs a
 * new name: an app with `strict: true` fails for the old names, and must still synthesize.
 */
export const warningRules = {
  // Who passes a guard
  "forged-address": "A guard admits clients by an address that they can state for themselves.",
  "proxy-address": "A guard admits the addresses of proxies or nodes, which pass on the requests of strangers too.",
  "any-audience": "A `jwt` provider has no `audiences`, so the tokens of other applications pass.",
  "public-issuer": "A login admits every account of an issuer at which anybody can register.",
  "public-route": "A route is labelled as public, so its guarded rule opens if a targeting guard goes.",

  // What reaches a backend or a client
  "cache-key": "A filter tells the backend about the client in a header that the cache does not compare.",
  "unprotected-header": "A client or another team can choose the value of a header that a filter is meant to set.",
  "session-affinity": "A Service has `sessionAffinity`, which Envoy does not apply.",

  // Settings of classes and Gateways
  "dropped-protection": "A Gateway's own MeshConfig drops a protection of its class, such as source ranges.",
  certificate: "The certificate, CA or revocation list has expired, expires soon, or is not valid yet.",

  // Backends and servers
  "mesh-fails-open": "Pods reach a Service without its guard while their node's Envoy is down.",
  "plaintext-allowed":
    "A port with mTLS also takes plaintext, whose clients skip its filters and can claim any identity.",
  "secret-shared": "A Secret of a Service's filter goes to the Gateway of a team that may only route to the Service.",

  // Rules and filters that miss their purpose
  script: "A Lua script uses something that its sandbox does not provide, or has code that cannot take effect.",
  refilled: "A rate limit in Envoy's own format starts to count anew whenever another route is edited.",
} as const;

export type WarningRule = keyof typeof warningRules;

export const isWarningRule = (name: string): name is WarningRule => Object.hasOwn(warningRules, name);
