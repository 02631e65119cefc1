// Random pairs of configurations, and random requests. Each pair has a domain of its own, so that many share one Envoy.
import { hash } from "node:crypto";
import fc from "fast-check";
import { filterRef } from "../../support/manifest.ts";
import { manifest } from "../../explain/support/tables.ts";

const maybe = <T>(...values: readonly T[]) => fc.option(fc.constantFrom(...values), { nil: undefined, freq: 2 });
const seldom = <T>(...values: readonly T[]) =>
  fc.oneof({ weight: 3, arbitrary: fc.constant(undefined) }, fc.constantFrom(...values));

const guards = {
  password: { basicAuth: { usersFrom: { name: "users" } } },
  "but-b": {
    basicAuth: { usersFrom: { name: "users" } },
    except: [{ path: { value: "/a/b" } }, { path: { value: "/b" }, methods: ["POST"] }],
  },
  "but-some": {
    basicAuth: { usersFrom: { name: "users" } },
    except: [
      { clientCIDRs: ["127.0.0.3"] },
      { path: { type: "RegularExpression", value: "/a/[0-9]" }, hostnames: ["a.p1.io", "c.p2.io", "*.p3.io"] },
    ],
  },
  near: { rbac: { policies: [{ name: "near", principals: [{ cidr: "127.0.0.2/32" }] }] } },
  wider: { rbac: { policies: [{ name: "near", principals: [{ cidr: "127.0.0.2/31" }] }] } },
  "not-b": { rbac: { action: "DENY", policies: [{ name: "b", permissions: [{ pathPrefix: "/a/b" }] }] } },
  reading: {
    rbac: {
      policies: [
        { name: "near", principals: [{ cidr: "127.0.0.2/32" }] },
        { name: "get", permissions: [{ method: "GET" }] },
      ],
    },
  },
};

export const commonObjects = [
  ...Object.entries(guards).map(([name, spec]) => manifest("HTTPFilter", `team-a/${name}`, spec)),
  manifest("HTTPFilter", "team-a/of-service", { ...guards.password, targetRefs: [{ name: "guarded" }] }),
  manifest("Secret", "team-a/users", {
    stringData: { ".htpasswd": `user:{SHA}${hash("sha1", "password", "base64")}` },
  }),
].join("");

const prefixes = ["/", "/a", "/a/b", "/b"].map((value) => ({ type: "PathPrefix", value }));
const paths = [
  ...prefixes,
  ...prefixes,
  ...["/", "/a", "/a/b"].map((value) => ({ type: "Exact", value })),
  ...["/a/[0-9]+", String.raw`.*\.css`, "/(a|b)/.+", "/a/[0-5]*"].map((value) => ({
    type: "RegularExpression",
    value,
  })),
];

const parts = {
  path: fc.constantFrom(...paths),
  method: seldom("GET", "POST"),
  headers: seldom(
    [{ name: "x-a", value: "1" }],
    [{ name: "x-a", value: "2" }],
    [
      { name: "x-a", type: "RegularExpression", value: "[0-9]+" },
      { name: "x-b", value: "it's" },
    ],
  ),
  queryParams: seldom([{ name: "q", value: "1" }], [{ name: "q", type: "RegularExpression", value: "1|a+" }]),
  backend: fc.constantFrom("one", "one", "two", "guarded", "gone"),
  guard: maybe(...Object.keys(guards)),
  change: seldom("prefix /", "prefix /x", "prefix /x/b", "path /x", "redirect", "header", "cors"),
  timeout: seldom("5s", "6s"),
};

type Rule = { readonly [Part in keyof typeof parts]: (typeof parts)[Part] extends fc.Arbitrary<infer T> ? T : never };
type Route = { readonly name: string; readonly host: string; readonly rules: readonly Rule[] };
type Version = {
  readonly routes: readonly Route[];
  readonly guard: string | undefined;
  readonly hasOwnListener: boolean;
};

const rule = fc.record(parts, { noNullPrototype: true });
const route = fc.record({
  name: fc.constantFrom(..."abcdefghijklmnopqrstuvwxyz".split("")),
  host: fc.constantFrom("a", "a", "a", "b", "*"),
  rules: fc.array(rule, { minLength: 1, maxLength: 3 }),
});
const listenerGuard = seldom("password", "near", "not-b", "but-b", "but-some");
const version = fc.record({
  routes: fc.array(route, { minLength: 1, maxLength: 3 }),
  guard: listenerGuard,
  hasOwnListener: fc.constantFrom(false, false, false, true),
});

type Edit = (version: Version) => Version;

const ofRoute =
  (at: number, change: (route: Route) => readonly Route[]): Edit =>
  (each) => ({
    ...each,
    routes: each.routes.flatMap((own, index) => (index === at % each.routes.length ? change(own) : [own])),
  });

const ofRule = fc
  .tuple(fc.nat(), fc.nat(), rule, fc.constantFrom(...Object.keys(parts)))
  .map(([at, place, other, part]) =>
    ofRoute(at, (own) => {
      const changed = Object.fromEntries(Object.entries(other).filter(([name]) => name === part));
      return [
        {
          ...own,
          rules: own.rules.map((each, index) => (index === place % own.rules.length ? { ...each, ...changed } : each)),
        },
      ];
    }),
  );

const edit = fc.oneof(
  { weight: 6, arbitrary: ofRule },
  {
    weight: 2,
    arbitrary: route.map(
      (added): Edit =>
        (each) => ({ ...each, routes: [...each.routes, added] }),
    ),
  },
  fc.nat().map((at) => ofRoute(at, () => [])),
  fc.nat().map((at) => ofRoute(at, (own) => [{ ...own, rules: own.rules.toReversed() }])),
  fc.tuple(fc.nat(), route).map(([at, { name }]) => ofRoute(at, (own) => [{ ...own, name }])),
  fc.tuple(fc.nat(), route).map(([at, { host }]) => ofRoute(at, (own) => [{ ...own, host }])),
  listenerGuard.map(
    (guard): Edit =>
      (each) => ({ ...each, guard }),
  ),
  fc.constant<Edit>((each) => ({ ...each, hasOwnListener: !each.hasOwnListener })),
);

export const arbitraryPair = fc
  .tuple(version, fc.array(edit, { minLength: 1, maxLength: 3 }))
  .map(([before, edits]): readonly Version[] => [before, edits.reduce<Version>((each, apply) => apply(each), before)]);

function filtersOf({ change = "", path }: Rule): readonly object[] {
  const [kind, value] = change.split(" ");
  const rewrite = (to: object) => [{ type: "URLRewrite", urlRewrite: { path: to } }];
  if (kind === "prefix" && path.type === "PathPrefix")
    return rewrite({ type: "ReplacePrefixMatch", replacePrefixMatch: value });
  if (kind === "path") return rewrite({ type: "ReplaceFullPath", replaceFullPath: value });
  if (kind === "redirect") return [{ type: "RequestRedirect", requestRedirect: { hostname: "elsewhere.io" } }];
  if (kind === "cors") return [{ type: "CORS", cors: { allowOrigins: ["https://app.io"] } }];
  return kind === "header"
    ? [{ type: "RequestHeaderModifier", requestHeaderModifier: { set: [{ name: "x-set", value: "1" }] } }]
    : [];
}

function ruleOf(own: Rule): object {
  const { path, method, headers, queryParams, backend, guard, change, timeout } = own;
  return {
    matches: [{ path, method, headers, queryParams }],
    filters: [...(guard ? [filterRef(guard)] : []), ...filtersOf(own)],
    ...(change !== "redirect" && {
      backendRefs: [{ name: backend, port: 80 }],
      timeouts: timeout && { request: timeout },
    }),
  };
}

/** The listeners and routes of one version, for the hosts below `domain`. */
export function objectsOf({ routes, guard, hasOwnListener }: Version, domain: string, port: number) {
  const id = domain.split(".")[0];
  const listener = (name: string, host: string) => ({
    name: `${id}-${name}`,
    protocol: "HTTP",
    port,
    hostname: `${host}.${domain}`,
  });
  return {
    listeners: [
      { ...listener("all", "*"), ...(guard && { filters: { requests: [filterRef(guard)] } }) },
      ...(hasOwnListener ? [listener("a", "a")] : []),
    ],
    routes: [...new Map(routes.map((each) => [each.name, each])).values()].map(({ name, host, rules }) =>
      manifest("HTTPRoute", `team-a/${id}-${name}`, {
        parentRefs: [{ name: "gw" }],
        hostnames: [`${host}.${domain}`],
        rules: rules.map(ruleOf),
      }),
    ),
  };
}

export const arbitraryRequest = fc.record({
  host: fc.constantFrom("a", "a", "a", "b", "c", "c.a"),
  path: fc.constantFrom(
    ..."/ / /a /a /a/ /ab /a/b /a/b /a/b/c /b /b/ /b/c /c /a/1 /a/7 /c.css /a/b/c.css".split(" "),
    ..."/a;x /a;x/b /a/b;x /;x/b /b;.css /a/1;x".split(" "),
  ),
  method: fc.constantFrom("GET", "GET", "POST", "DELETE", "OPTIONS"),
  headers: fc.subarray<readonly [string, string]>([
    ["x-a", "1"],
    ["x-a", "2"],
    ["x-b", "it's"],
    ["origin", "https://app.io"],
    ["access-control-request-method", "POST"],
  ]),
  query: maybe("1", "aa", "2"),
  from: fc.constantFrom("127.0.0.1", "127.0.0.2", "127.0.0.2", "127.0.0.3"),
  hasPassword: fc.constantFrom(true, true, false),
});
