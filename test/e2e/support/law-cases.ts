// Random cases for the laws of docs/reference/filter-laws.md. Most compare two sites or two requests, so they need no model
// of the right answer. Their filters come from the schemas, except where a law needs one with a known effect.
import assert from "node:assert/strict";
import { logins } from "./combination-gateway.ts";
import { issuer } from "./features.ts";
import { anyFilter, type Drawer, ofListener, ofRoute, ofRule } from "./law-filters.ts";
import { type Attached, as, type Filter, type Place, places, type Site } from "./law-sites.ts";

type Probe = {
  readonly path?: string;
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  readonly from?: string;
};

/** What a client and the backend see of a request. `got` is undefined if no backend has got it. */
export type Seen = {
  readonly status: number;
  readonly got?: Readonly<Record<string, unknown>> | undefined;
} & Readonly<Record<string, unknown>>;

export type Case = {
  readonly sites: readonly Site[];
  /** Each site gets these requests, in this order. */
  readonly probes: readonly Probe[];
  /** Set if the law must hold even where a status says that a filter is not in effect. */
  readonly holdsIfRefused?: true;
  /** Throws unless the law holds. `seen` has a list for each site. */
  readonly check: (seen: readonly (readonly Seen[])[]) => void;
};

type Law = (drawer: Drawer) => Case;

const login = (users = "staff") => ({ basicAuth: { usersFrom: { name: users }, forwardUserHeader: "x-user" } });
const byHeader = (action: string, name: string, value: string) => ({
  rbac: { action, policies: [{ name: "one", permissions: [{ header: { name, value } }] }] },
});
const office = { rbac: { policies: [{ name: "office", principals: [{ cidr: "127.0.0.2/32" }] }] } };
const cors = (policy: object) => ({
  filter: "envoy.filters.http.cors",
  typedConfig: { "@type": "type.googleapis.com/envoy.extensions.filters.http.cors.v3.CorsPolicy", ...policy },
});
const cache = { cache: { defaultTTL: "1m" } };
const rewrite = (path: object) => ({ entry: { type: "URLRewrite", urlRewrite: { path } } });

const loginNames = /^(?:basicAuth|apiKeyAuth|jwt|forwardAuth|ext_authz|externalAuth)$/;
/** These keep requests from the backend, and would hide what a case is about. */
const ending = /^(?:basicAuth|apiKeyAuth|jwt|directResponse|requestRedirect)$/;
/** For cases that state their answers. A random `rbac` may refuse everybody, and so does a second `cdn_loop`. */
const refusing = new RegExp(`${ending.source}|^(?:rbac|cdn_loop)$`);
const settings = /^(?:cors|cache|idleTimeout|pathRewrite|urlRewrite|directResponse|requestRedirect)$/;

const origin = "https://shop.example.com";
const preflight = {
  method: "OPTIONS",
  headers: { origin, "access-control-request-method": "DELETE", "access-control-request-headers": "x-admin" },
};

/** Requests that pass, or provoke, the filters which `features.ts` draws. The first comes twice, for caches. */
const usualProbes = (path: string, headers: object = {}): readonly Probe[] =>
  (
    [
      { headers: { origin } },
      { headers: { origin } },
      { headers: { ...logins["apiKeyAuth"], ...logins["basicAuth"], "x-chaos": "1" } },
      { headers: { ...logins["apiKeyAuth"], ...logins["jwt"], "x-removed": "1" } },
      { method: "POST", body: "x".repeat(2_000), headers: { origin, "content-length": "2000" } },
      preflight,
    ] satisfies Probe[]
  ).map((probe) => ({ path, ...probe, headers: { ...probe.headers, ...headers } }));

const areAlike: Case["check"] = ([first, second]) => assert.deepEqual(first, second);
const statusesOf = (seen: readonly Seen[] = []) => seen.map(({ status }) => status);
const shuffled = <T>({ pick }: Drawer, all: readonly T[]): readonly T[] =>
  all.reduce<T[]>((list, each) => list.toSpliced(pick([...list.keys(), list.length]), 0, each), []);

const onlyItsRule: Law = ({ pick, chance, some, httpFilter }) => {
  const except = [pick([{ path: { value: "/open" } }, { methods: ["GET"], path: { value: "/open/a" } }])];
  const excepted = chance(0.7)
    ? { at: pick(ofListener), spec: { ...login(), except } }
    : httpFilter(anyFilter, ofListener, { except });
  const match = pick([{}, { headers: [{ name: "x-kind", value: "hook" }] }]);
  // The page of laws lists a rewrite on the request's own rule as a case in which other rules matter.
  const filters = [excepted, ...some(2, places, /Rewrite$/)];
  const site = { filters, match: { path: { value: "/open/a" }, ...match } };
  const last = chance(0.6)
    ? rewrite({ type: "ReplaceFullPath", replaceFullPath: "/index.html" })
    : pick([rewrite({ type: "ReplacePrefixMatch", replacePrefixMatch: "/admin" }), httpFilter(anyFilter, ofRule)]);
  const other = {
    path: pick(["/", "/open"]),
    filters: [...some(2, ofRoute, settings), { at: "rule's list", ...last } as const],
  };
  return {
    sites: [{ ...site, other }, site],
    probes: usualProbes("/open/a", { "x-kind": "hook" }),
    holdsIfRefused: true,
    check: areAlike,
  };
};

const skippedIsAbsent: Law = ({ pick, chance, some, httpFilter }) => {
  const except = [
    pick([
      { hostnames: ["SITE.test"] },
      { path: { value: "/open" } },
      { methods: ["GET", "POST", "OPTIONS"] },
      { clientCIDRs: ["127.0.0.1/32"] },
      { routes: [{ name: "SITE" }] },
    ]),
  ];
  const [isLogin, hindersCache] = [chance(0.3), chance(0.25)];
  // A skipped `backendCredential` removes its header, as a skipped login does.
  const skipped = isLogin
    ? { at: pick(places.slice(0, 5)), spec: { ...login(), except } }
    : httpFilter(hindersCache ? /^(?:lua|externalProcessor|transform)$/ : /^(?!backendCredential)/, places, { except });
  const later = { at: pick(places.slice(6, 8)), spec: hindersCache ? cache : pick([login("partners"), cache]) };
  // An exception for a path may not hold behind a rewrite. A cache must be the last of its list.
  const others = [...some(2, places, /Rewrite$/), ...(isLogin || hindersCache || chance(0.2) ? [later] : [])];
  const match = pick([{}, { path: { value: "/open" } }]);
  return {
    sites: [[skipped, ...others], others].map((filters) => ({ filters, match })),
    probes: [...usualProbes("/open/a"), { path: "/open/a", headers: as("bob") }],
    // Responses vary by their origin, also for the requests that skip a CORS filter.
    check: (all) => areAlike(all.map((seen) => seen.map((each) => ({ ...each, vary: "" })))),
  };
};

/** Two settings of one kind. The first has fields that the second lacks. */
const knownSettings: readonly (readonly [wide: object, narrow: Filter])[] = [
  [
    cors({ allowOriginStringMatch: [{ prefix: "https" }], allowHeaders: "x-admin", allowCredentials: true }),
    { spec: cors({ allowOriginStringMatch: [{ exact: origin }] }) },
  ],
  [
    cors({ allowOriginStringMatch: [{ exact: origin }], exposeHeaders: "x-token", maxAge: "600" }),
    { spec: cors({ allowMethods: "GET" }) },
  ],
  [
    cors({ allowOriginStringMatch: [{ exact: origin }], allowCredentials: true, allowMethods: "PUT" }),
    { entry: { type: "CORS", cors: { allowOrigins: ["*"] } } },
  ],
  [
    cors({ allowOriginStringMatch: [{ exact: origin }], allowMethods: "PUT" }),
    { entry: { type: "CORS", cors: { allowOrigins: [origin], allowCredentials: true } } },
  ],
  [{ directResponse: { status: 503 } }, { spec: { directResponse: { status: 200, body: "own" } } }],
  [cache, { spec: { cache: {} } }],
  [
    { pathRewrite: { pattern: "^/sample$", replacement: "/b" } },
    rewrite({ type: "ReplaceFullPath", replaceFullPath: "/c" }),
  ],
];

const specificWins: Law = ({ pick, chance, some, filter, httpFilter }) => {
  const kind = pick([/^cors$/, /^cache$/, /^idleTimeout$/, /^pathRewrite$/, /^(?:directResponse|requestRedirect)$/]);
  const [wide = {}, narrow] = chance(0.5) ? pick(knownSettings) : [httpFilter(kind).spec, filter(kind, ofRule)];
  const ofCors: readonly Place[] = [...ofListener, ...ofRoute, "Service"];
  const levels = "filter" in wide ? ofCors : "cache" in wide ? places : ofRule;
  const inner = narrow.entry ? "rule's list" : pick(levels.slice(levels.indexOf("rule by name")));
  const outer = pick(levels.slice(0, levels.indexOf(inner)));
  // A listener's CORS filter decides where the winning policy runs among the listener's filters.
  const around = "filter" in wide && ofListener.includes(outer) ? places.slice(3) : places;
  const others = some(2, around, new RegExp(`${settings.source}|${ending.source}`));
  const own = { ...narrow, at: inner };
  // A list must have CORS first, and the other settings last.
  const filters = JSON.stringify(own).includes("cors") ? [own, ...others] : [...others, own];
  return {
    sites: [{ filters: [{ at: outer, spec: wide }, ...filters] }, { filters }],
    probes: usualProbes("/sample"),
    check: areAlike,
  };
};

const guardsAddUp: Law = ({ pick, chance, some, filter }) => {
  const guard = () =>
    chance(0.25)
      ? { at: pick(places), spec: byHeader("ALLOW", pick(["x-chaos", "x-removed"]), "1") }
      : filter(/^(?:basicAuth|apiKeyAuth|jwt|rbac|csrf|bodyLimit|body_size_limit)$/);
  const guards = [guard(), guard()];
  const all = { filters: [...guards, ...some(2, places, ending)] };
  return {
    sites: [all, ...guards.map((each) => ({ filters: [each] }))],
    probes: usualProbes(pick(["/", "/admin"])),
    holdsIfRefused: true,
    check: ([together = [], ...alone]) => {
      for (const [at, { got }] of together.entries())
        assert.ok(got === undefined || alone.every((seen) => seen[at]?.got), `request ${at} has passed`);
    },
  };
};

/** Targeting filters in the order of their phases. `run` gives the status with which a filter refuses its `count`th request. */
const phased: readonly { readonly spec: object; readonly run: (probe: Probe, count: number) => number | false }[] = [
  {
    spec: { localRateLimit: { requests: 2, per: "1h", perClient: {}, status: 423 } },
    run: ({ from }, count) => from === undefined && count > 2 && 423,
  },
  { spec: office, run: ({ from }) => from !== "127.0.0.2" && 403 },
  { spec: login(), run: ({ headers }) => headers === undefined && 401 },
  { spec: { localRateLimit: { requests: 1, per: "1h" } }, run: (_, count) => count > 1 && 429 },
  // Before the login, this change would keep everybody out.
  { spec: { headerMutation: { request: { remove: ["authorization"] } } }, run: () => false },
];

/** The places of one step of the way, at which filters are in no list. */
const steps: readonly (readonly Place[])[] = [places.slice(0, 2), ["Service"], places.slice(4, 7)];

const inKnownPhases: Law = (drawer) => {
  const { pick, some } = drawer;
  const [where, chosen] = [pick(steps), shuffled(drawer, phased).slice(pick([0, 1, 2]))];
  const [from, headers] = ["127.0.0.2", as("ann")];
  const probes: readonly Probe[] = [{}, {}, { headers }, { from }, { from, headers }];
  const running = phased.filter((each) => chosen.includes(each)).map((each) => ({ ...each, count: 0 }));
  const wanted = probes.map(
    (probe) => running.reduce((status, each) => status || each.run(probe, ++each.count) || 0, 0) || 200,
  );
  const filters = [...chosen.map(({ spec }) => ({ spec, at: pick(where) })), ...some(2, where, refusing)];
  return {
    sites: [{ filters }],
    probes,
    check: ([seen]) => assert.deepEqual(statusesOf(seen), wanted),
  };
};

/** Filters that target a listener or a route answer as the list does that has them in the order of the phases. */
const asListedInPhases: Law = (drawer) => {
  const { pick, httpFilter } = drawer;
  const [where, list] = pick([
    [places.slice(0, 2), "listener's list"],
    [places.slice(4, 7), "rule's list"],
  ] as const);
  const filters: readonly Attached[] = [
    { at: pick(where), spec: office },
    httpFilter(loginNames, where),
    httpFilter(/^(?:rbac|csrf|fault|bodyLimit|body_size_limit|cdn_loop|health_check)$/, where),
    httpFilter(/^(?:headerMutation|compress(?:ion|or)|lua|transform|externalProcessor|ext_proc|grpc_web)$/, where),
  ];
  return {
    sites: [{ filters: shuffled(drawer, filters) }, { filters: filters.map((each) => ({ ...each, at: list })) }],
    probes: [{}, ...usualProbes(pick(["/", "/admin", "/healthz"])).map((probe) => ({ ...probe, from: "127.0.0.2" }))],
    check: areAlike,
  };
};

/** For each login: the user that it finds, and how its configuration names `x-user`. */
const naming: Readonly<Record<string, readonly [user: string, name: (drawn: Record<string, unknown>) => object]>> = {
  basicAuth: ["ann", () => ({ forwardUserHeader: "x-user" })],
  apiKeyAuth: ["key", () => ({ forwardClientHeader: "x-user" })],
  forwardAuth: ["", () => ({ responseHeaders: ["x-user"] })],
  jwt: [
    issuer,
    ({ providers }) => ({
      providers: [{ ...(providers as object[])[0], claimsToHeaders: [{ claim: "iss", header: "x-user" }] }],
    }),
  ],
};

const nothingForged: Law = (drawer) => {
  const { pick, chance, some, httpFilter } = drawer;
  const [kind, [user, name]] = pick(Object.entries(naming));
  const { at, spec } = httpFilter(new RegExp(`^${kind}$`));
  const drawn = (spec as Record<string, Record<string, unknown>>)[kind] ?? {};
  const isSkipped = chance(0.25);
  const own = { [kind]: { ...drawn, ...name(drawn) }, ...(isSkipped && { except: [{ methods: ["GET"] }] }) };
  const guards = [
    byHeader("ALLOW", "x-user", "root"),
    byHeader("ALLOW", "x_user", "root"),
    ...(isSkipped || user === "" ? [] : [byHeader("DENY", "x-user", user)]),
  ];
  const guard = chance(0.8) ? [{ at: pick(places), spec: pick(guards) }] : [];
  return {
    sites: [{ filters: shuffled(drawer, [{ at, spec: own }, ...guard, ...some(1, places, ending)]) }],
    probes: [{}, { "x-user": "root" }, { X_User: "root" }, { "x.user": "root" }].map((forged) => ({
      headers: { ...logins[kind], ...forged },
    })),
    holdsIfRefused: true,
    // Each guard is meant to keep the true user out.
    check: ([seen = []]) => {
      for (const { got } of seen) assert.ok(guard.length > 0 ? !got : !Object.values(got ?? {}).includes("root"));
    },
  };
};

/** A script of the listener, which sends the requests that ask for it to the site's other route. */
const moving = {
  lua: {
    inlineCode: `function envoy_on_request(handle)
  if handle:headers():get("x-move") then handle:headers():remove("x-kind") end
end`,
  },
};

const oneRouteLeaves: Law = ({ pick, some }) => ({
  sites: [
    {
      filters: [
        { at: pick(places.slice(0, 2)), spec: { ...login(), except: [{ routes: [{ name: "SITE" }] }] } },
        ...some(2, places, new RegExp(`${settings.source}|${refusing.source}`)),
        { at: "listener's list", spec: moving },
      ],
      match: { path: { value: "/open" }, headers: [{ name: "x-kind", value: "hook" }] },
      other: { path: "/open", filters: [] },
    },
  ],
  probes: [
    { path: "/open", headers: { "x-kind": "hook", "x-user": "root" } },
    { path: "/open" },
    { path: "/open", headers: as("ann") },
    { path: "/none" },
    { path: "/open", headers: { "x-kind": "hook", "x-move": "1" } },
  ],
  check: ([seen = []]) => {
    assert.deepEqual(statusesOf(seen), [200, 401, 200, 401, 403]);
    assert.deepEqual([seen[0]?.got?.["x-user"], seen[2]?.got?.["x-user"]], [undefined, "ann"]);
  },
});

/** The cases by the title of their test, with how many of them the gate tries. */
export const laws: Readonly<Record<string, readonly [Law, number]>> = {
  "only the rule that takes a request matters": [onlyItsRule, 8],
  "a skipped filter is an absent filter": [skippedIsAbsent, 14],
  "a route that leaves a login opens no other route": [oneRouteLeaves, 3],
  "guards add up": [guardsAddUp, 4],
  "the most specific setting wins, and wins whole": [specificWins, 12],
  "targeting filters run in four phases": [inKnownPhases, 6],
  "targeting filters answer as a list in the order of their phases does": [asListedInPhases, 4],
  "nothing that a client sends stands for what a login sets": [nothingForged, 20],
};
