/**
 * The warnings that both a status and `check` show, by the name of their rule in `gatewright check`.
 * A new kind of warning needs a new name: an app with `strict: true` fails on warnings with existing names, and must
 * keep synthesizing.
 */
export const warningRules = {
  // Routes that get no requests, or cannot serve them
  "duplicate-match": "Another route or rule has the same match on the host, and gets all its traffic.",
  "unmatched-hostname": "A hostname of the route matches no listener that the route is attached to.",
  "owned-hostname":
    "Another listener of the port has precedence for the hostname, so the route gets no traffic for it.",
  "unserved-listener": "The route gets no traffic from a listener that is not served, as for lack of a certificate.",
  "redirect-loop": "The rule redirects requests to their own URL.",
  "no-backend": "The rule has no backend and no filter that returns a response, or the route has no rule.",
  "literal-path":
    "A path has a pattern that its match type does not interpret as intended, such as `/cart/*` or `/users/:id`.",
  "no-copied-headers": "An ExternalAuth has no allowedResponseHeaders, so it copies no header to the request.",
  login:
    "An OIDC login cannot work: browsers would drop its cookies, its route also requires a JWT, or its issuer is wrong.",

  // Who passes a guard
  "lost-listener-guard": "A listener takes hosts from a wider listener of its port, and lacks a guard of that one.",
  "pruned-guard": "A GitOps tool may prune a guard, but not the guard's target.",
  "forged-address": "A guard admits clients by an address that they can forge.",
  "proxy-address":
    "A guard admits the addresses of proxies or nodes, which also forward the requests of any other client.",
  "any-audience": "A `jwt` provider has no `audiences`, so it refuses the tokens that name one.",
  "public-issuer": "Only a login at an issuer where anybody can register guards a rule.",
  "guarded-rewrite": "A rule rewrites paths to those that another rule guards at the same backend.",
  "unseen-rewrite":
    "A script or processor guards two rules, and does not see that one rewrites to the paths of the other.",
  "foreign-authority": "A policy admits clients by certificates, but another team's ListenerSet chooses the CA.",
  "public-route":
    "A route is labelled as public, so its guarded rule becomes public if the guard that targets it is deleted.",

  // What reaches a backend or a client
  "unprotected-header": "A client or another team can choose the value of a header that a filter is meant to set.",
  "unhashed-backends": "A hash does not keep a client at one of the rule's backends.",

  // Settings of classes and Gateways
  "dropped-protection":
    "A Gateway's own MeshConfig, or a class's new one, drops a protection of the class, such as source ranges.",
  "foreign-host": "A route loses a hostname that `hostOwners` does not give to its namespace.",
  "over-budget": "The routes of a namespace cost Envoy more than its budget, but the class does not refuse them.",
  "autoscaling-target": "Envoy cannot use the CPU at which its autoscaler would add a pod.",
  "memory-limit": "An Envoy's workers, scripts, caches, buffers or rate limits do not fit into its memory limit.",
  certificate: "The certificate, CA or revocation list has expired, expires soon, or is not valid yet.",

  // Backends and servers
  "plaintext-allowed":
    "A port with mTLS also accepts plaintext, whose clients skip its filters and can claim any identity.",
  "large-buffer": "A buffer is so large that only a few requests fit into the namespace's budget.",
  "costly-compression":
    "A compressor runs at a lower level than configured, because the configured level would delay other routes.",

  // Rules and filters that miss their purpose
  "closed-rule": "A rule fails closed because of another object, such as an invalid override of its guard.",
  script: "A Lua script uses something that its sandbox does not provide, or has code that cannot take effect.",
  refilled: "A rate limit in Envoy's own format resets its counters whenever another route is edited.",
  "shadowed-rule": "The match never applies, because an earlier match covers all paths.",
  "hidden-rule": "Other rules shadow the match, or a regex or header match reaches the paths of a guard.",
  "skipped-redirect": "A route without sectionName is served over plain HTTP, in spite of a redirect to HTTPS.",
  "plain-password": "Clients are asked for a password over plain HTTP, although the listener redirects to HTTPS.",
  "open-over-http": "A rule is open over plain HTTP, but needs a client certificate or has a guard at an HTTPS port.",
  "open-at-listener": "A route without sectionName has a guard at only some of its listeners.",
  "open-exception":
    "A guard's exception exposes a route that is not labelled as public, or a route that matches any host.",
  "futile-exception": "Requests skip authentication, but a later policy refuses them because they have no claims.",
  "missing-metadata":
    "A guard decides by metadata or filter state that no filter writes before it, or a filter copies it too early.",
  "open-credential": "Unauthenticated clients can use a backend's credential, because the rule has no guard.",
  "refused-challenge": "A listener's guard refuses the ACME challenges by which certificates are issued.",
  "refused-preflight":
    "A listener's authentication filter or limit refuses requests before the rule's CORS policy applies.",
  "any-origin": "A CORS policy lets every site read responses with a user's credentials.",
  "literal-star": "A policy admits by a value with `*`, which is literal text there.",
  "rewritten-path": "A rule rewrites a path that a policy admits to one that it refuses.",
  "path-case": "Path matches are case-insensitive, but a script or an authorization server may be case-sensitive.",
  "removed-identity": "A filter removes the header in which an authentication filter names the user.",
  "empty-fingerprint": "A filter uses a TLS fingerprint that its Gateway does not compute.",
  "unknown-logged-route": "An access log selects or excludes a route or rule that does not exist.",
  "literal-variable":
    "A header modifier has an Envoy variable, or a header's value has `$1`. It is sent as literal text.",
  "fixed-header": "A script changes a header that it may not change, so its requests get 500.",
  "unused-settings": "Nothing refers to a MeshConfig in the operator's namespace, while the class refers to another.",
  "futile-setting": "A setting cannot take effect on its backend, Gateway or filter.",
  "hindered-filter": "A setting in `clients` keeps a filter from working as usual.",
  "unknown-acknowledgement": "The annotation `gatewright.dev/acknowledge` names a warning that does not exist.",
  "unused-for-udp": "A ServicePolicy targets a port for UDP, on which it has no effect.",
} as const;

export type WarningRule = keyof typeof warningRules;

export const isWarningRule = (name: string): name is WarningRule => Object.hasOwn(warningRules, name);
