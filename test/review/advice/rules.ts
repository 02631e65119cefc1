// Cases of advice about rules, listeners and exceptions that lead past a guard, or that a guard refuses.
import { manifest } from "../../explain/support/tables.ts";
import {
  basicAuth,
  filter,
  gateway,
  gatewayWith,
  jwt,
  listener,
  listingAtGateway,
  login,
  parentRefs,
  route,
  rule,
} from "../support/site.ts";
import { both, type Case, onGateway, policy, publicLabel, settings, shop, shopAt } from "./case.ts";

const admin = rule("/admin", "app", ["login"]);
const guarded = (...rules: readonly object[]) => gateway + login + shop(...rules);
const asRegex = "write this path as a longer regex";
const hidden = { annotations: { "gatewright.dev/acknowledge": "hidden-rule" } };
const longer = rule("~/admin(/.*)?", "app", ["login"]);

const withTesters = (sectionName?: string, metadata = {}) =>
  gateway +
  filter("login", { ...basicAuth, targetRefs: [{ kind: "HTTPRoute", name: "shop", sectionName }] }) +
  shopAt(
    [],
    [
      rule("/", "app", [], { name: "main" }),
      rule({ headers: [{ name: "x-canary", value: "yes" }] }, "app", [], { name: "testers" }),
    ],
    metadata,
  );

const toHttps = [rule("/", "", [{ type: "RequestRedirect", requestRedirect: { scheme: "https" } }])];
const redirect =
  both +
  route("edge/redirect", toHttps, "", {
    parentRefs: [{ ...parentRefs[0], sectionName: "http-80" }],
    hostnames: undefined,
  });

const onlyAt = (name: string) => `attach the route only to ${name}, with sectionName in spec.parentRefs`;
const label = 'the label gatewright.dev/public: "true"';

function atTwoListeners(ofGateway: string): Case {
  const one = ofGateway + onGateway("login", basicAuth, "https-443");
  return {
    warned: one + shopAt([]),
    followed: {
      [onlyAt("https-443")]: one + shopAt(["https-443"]),
      "guard both listeners": ofGateway + onGateway("login", basicAuth) + shopAt([]),
      [`give the route ${label}`]: one + shopAt([], undefined, publicLabel),
    },
  };
}

const validation = { caCertificateRefs: [{ group: "", kind: "ConfigMap", name: "ca" }] };
const verifying = gatewayWith([listener("HTTP", 80), listener("HTTPS", 443)], {
  tls: { frontend: { default: { validation } } },
});
const twoPorts = gatewayWith([listener("HTTPS", 443), listener("HTTPS", 8443)]);

const excepting = (entry: object, spec: object = basicAuth) =>
  gateway + onGateway("login", { ...spec, except: [entry] });
const byName = { routes: [{ name: "shop", namespace: "shop" }] };
const everywhere = (own: object, metadata = {}) =>
  manifest("HTTPRoute", "shop/shop", { parentRefs, rules: [own] }, metadata);
const www = excepting({ hostnames: ["www.io"] });

const listed = www + route("shop/www", [rule("=/a")], "www.io");

const health = { path: { value: "/health" } };
const byClaims = (more: object) =>
  excepting(health, { jwt }) +
  onGateway("staff", { ...policy("ALLOW", { principals: [{ claim: { name: "group", value: "staff" } }] }), ...more }) +
  shop(rule("/"));

const credential =
  gateway +
  filter("own", {
    backendCredential: { header: { name: "x-key", valueFrom: { name: "key", key: "key" } } },
    targetRefs: [{ name: "app" }],
  });

const challenges = "/.well-known/acme-challenge";
const solver = shop(rule(`=${challenges}/abc`), rule("/"));

const withCors = shop(rule("/", "app", [{ type: "CORS", cors: { allowOrigins: ["https://a.io"] } }]));
const lan = policy("ALLOW", { principals: [{ cidr: "10.0.0.0/8" }] });

const partlyPublic = (metadata: object) =>
  settings({ requireGuards: true }) +
  gateway +
  filter("login", { ...basicAuth, targetRefs: [{ kind: "HTTPRoute", name: "shop", sectionName: "admin" }] }) +
  shopAt([], [rule("/", "app", [], { name: "home" }), rule("/admin", "app", [], { name: "admin" })], metadata);

const nested = (...sections: readonly string[]) =>
  gatewayWith([
    listener("HTTP", 80, { name: "wide", hostname: "*.shop.io" }),
    listener("HTTP", 80, { name: "narrow", hostname: "a.shop.io" }),
  ]) +
  manifest("HTTPFilter", "edge/login", {
    ...basicAuth,
    targetRefs: sections.map((sectionName) => ({ kind: "Gateway", name: "web", sectionName })),
  }) +
  route("shop/shop", [rule("/")], "a.shop.io");

const loginOfSet = { ...basicAuth, targetRefs: [{ kind: "ListenerSet", name: "own" }] };
const setFor = (key: string, hostname: string) =>
  manifest("ListenerSet", key, { parentRef: parentRefs[0], listeners: [listener("HTTP", 80, { hostname })] });
const betweenTeams =
  gatewayWith([listener("HTTP", 80, { hostname: "edge.io" })], { allowedListeners: { namespaces: { from: "All" } } }) +
  setFor("shop/own", "*.shop.io") +
  setFor("blog/own", "a.shop.io") +
  manifest("HTTPFilter", "shop/login", loginOfSet);

const belowTeam =
  gatewayWith([listener("HTTP", 80, { name: "narrow", hostname: "a.shop.io" })], {
    allowedListeners: { namespaces: { from: "All" } },
  }) +
  manifest("ListenerSet", "shop/own", {
    parentRef: parentRefs[0],
    listeners: [listener("HTTP", 80, { hostname: "*.shop.io" })],
  }) +
  filter("own", { ...basicAuth, targetRefs: [{ kind: "ListenerSet", name: "own" }] }) +
  route("shop/shop", [rule("/")], "a.shop.io");

export const ruleCases = {
  "hidden-rule": {
    "a regex that leads past a guard": {
      warned: guarded(rule(String.raw`~.*\.php`), admin),
      followed: {
        [asRegex]: guarded(rule(String.raw`~.*\.php`), longer),
        "open them with the annotation gatewright.dev/acknowledge: hidden-rule":
          gateway + login + shopAt([], [rule(String.raw`~.*\.php`), admin], hidden),
      },
      opened: { open: ["http://shop.io/admin"] },
    },
    "a header that leads past a guard": {
      warned: withTesters("main"),
      followed: {
        "apply the filter to the whole route": withTesters(),
        "name this rule in the annotation gatewright.dev/public-rules": withTesters("main", {
          annotations: { "gatewright.dev/public-rules": "testers" },
        }),
      },
      opened: { name: ["http://shop.io/"] },
    },
  },
  "shadowed-rule": {
    "a guard behind all paths of another backend": {
      warned: guarded(rule("~/.*", "static"), admin),
      followed: {
        [`regex matches take precedence over all prefixes, so ${asRegex}`]: guarded(rule("~/.*", "static"), longer),
      },
    },
  },
  "skipped-redirect": {
    "a route at both listeners": {
      warned: redirect + shopAt([]),
      followed: { [onlyAt("https-443")]: redirect + shopAt(["https-443"]) },
    },
  },
  "plain-password": {
    "a password before the redirect": {
      warned: onGateway("login", basicAuth, "http-80") + redirect + shopAt(["https-443"]),
      followed: {
        "apply it only to the HTTPS listeners, for example with sectionName in spec.targetRefs":
          onGateway("login", basicAuth, "https-443") + redirect + shopAt(["https-443"]),
      },
    },
  },
  "open-over-http": {
    "client certificates for HTTPS": {
      warned: verifying + shopAt([]),
      followed: {
        [onlyAt("https-443")]: verifying + shopAt(["https-443"]),
        "guard both listeners": verifying + onGateway("login", basicAuth) + shopAt([]),
        [`give the route ${label}`]: verifying + shopAt([], undefined, publicLabel),
      },
    },
  },
  "open-at-listener": {
    "a guard at one port": atTwoListeners(twoPorts),
  },
  "open-exception": {
    "a route without a guard": {
      warned: excepting(byName) + shopAt([]),
      followed: {
        "give it a guard": excepting(byName) + login + shop(rule("/", "app", ["login"])),
        [label]: excepting(byName) + shopAt([], undefined, publicLabel),
      },
    },
    "another team's route for all hosts": {
      warned: excepting(byName) + login + everywhere(admin),
      followed: {
        "add hostnames to this exception": excepting({ ...byName, hostnames: ["shop.io"] }) + login + everywhere(admin),
      },
    },
    "a route for all hosts beside one that lists the excepted host": {
      warned: listed + everywhere(rule("/")),
      followed: {
        "give the route its own hostnames": listed + shop(rule("/")),
        "open it with www.io in spec.hostnames": listed + route("shop/shop", [rule("/")], "www.io"),
        [`open it with ${label}`]: listed + everywhere(rule("/"), publicLabel),
      },
      opened: { open: ["http://www.io/"] },
    },
    "a route for all hosts beside an excepted host": {
      warned: www + everywhere(rule("/")),
      followed: {
        "give each its own hostnames": www + shop(rule("/")),
        [label]: www + everywhere(rule("/"), publicLabel),
      },
    },
  },
  "futile-exception": {
    "a path that only the authentication excepts": {
      warned: byClaims({}),
      followed: { "give both filters the same exceptions": byClaims({ except: [health] }) },
      opened: ["http://shop.io/health"],
    },
  },
  "open-credential": {
    "a rule without a guard": {
      warned: credential + shopAt([]),
      followed: {
        "add a guard": credential + login + shop(rule("/", "app", ["login"])),
        [`give the route ${label}`]: credential + shopAt([], undefined, publicLabel),
      },
    },
  },
  "refused-challenge": {
    "a Gateway's password": {
      warned: gateway + onGateway("login", basicAuth) + solver,
      followed: {
        [`add {path: {value: ${challenges}}} to the filter's except`]:
          excepting({ path: { value: challenges } }) + solver,
      },
      opened: [`http://shop.io${challenges}`, `http://shop.io${challenges}/abc`],
    },
  },
  "refused-preflight": {
    "a listener's jwt before its allowlist": {
      warned: listingAtGateway({ login: { jwt }, lan }) + withCors,
      followed: {
        "list HTTPFilter edge/lan before that filter": listingAtGateway({ lan, login: { jwt } }) + withCors,
      },
    },
  },
  "lost-listener-guard": {
    "a listener for one host of a guarded wildcard": {
      warned: nested("wide"),
      followed: {
        "give this listener the guard too, for example with another entry in the filter's spec.targetRefs": nested(
          "wide",
          "narrow",
        ),
      },
    },
    "a team's wildcard, whose guards do not hold for the Gateway's own listener": {
      warned: belowTeam,
      followed: {
        "give this listener such a guard": belowTeam + onGateway("login", basicAuth, "narrow"),
        "let one target the whole Gateway": belowTeam + onGateway("login", basicAuth),
        "an HTTPFilter that targets the Gateway without sectionName guards all its listeners and ListenerSets":
          belowTeam + onGateway("login", basicAuth),
      },
    },
    "a team's wildcard, whose guards do not hold for another team's listener": {
      warned: betweenTeams,
      followed: {
        "give this listener such a guard": betweenTeams + manifest("HTTPFilter", "blog/login", loginOfSet),
        "ask the Gateway's owner for one that targets the whole Gateway": betweenTeams + onGateway("login", basicAuth),
        "an HTTPFilter that targets the Gateway without sectionName guards all its listeners and ListenerSets":
          betweenTeams + onGateway("login", basicAuth),
      },
    },
  },
  "public-route": {
    "a label for two rules": {
      warned: partlyPublic(publicLabel),
      followed: {
        "replace the label with the annotation gatewright.dev/public-rules, which lists the public rules by name":
          partlyPublic({ annotations: { "gatewright.dev/public-rules": "home" } }),
      },
    },
  },
} satisfies Record<string, Record<string, Case>>;
