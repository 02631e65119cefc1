// Random cases for the laws of docs/reference/filter-laws.md. Most compare two sites or two requests, so they need no model
// of the right answer.
import assert from "node:assert/strict";
import fc from "fast-check";
import { type Attached, as, orderings, type Place, places, type Site } from "./law-sites.ts";

export type Probe = {
  readonly path?: string;
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly from?: string;
};

/** What a client and the backend see of a request. */
export type Seen = { readonly status: number } & Readonly<Record<string, unknown>>;

export type Case = {
  readonly sites: readonly Site[];
  /** Each site gets these requests, in this order. */
  readonly probes: readonly Probe[];
  /** Throws unless the law holds. `seen` has a list for each site. */
  readonly check: (seen: readonly (readonly Seen[])[]) => void;
};

const ordering = fc.constantFrom(...orderings);
const anywhere = fc.constantFrom(...places);
const onListener = fc.constantFrom(...places.slice(0, 3));

const login = (users = "staff") => ({ basicAuth: { usersFrom: { name: users }, forwardUserHeader: "x-user" } });
const keyLogin = { apiKeyAuth: { keysFrom: { name: "keys" }, forwardClientHeader: "x-user" } };
const byHeader = (action: string, name: string, value: string) => ({
  rbac: { action, policies: [{ name: "one", permissions: [{ header: { name, value } }] }] },
});
const office = { rbac: { policies: [{ name: "office", principals: [{ cidr: "127.0.0.2/32" }] }] } };
const stamp = (name: string) => {
  const change = { set: [{ name: `x-${name}`, value: "1" }] };
  return { headerMutation: { request: change, response: change } };
};
const cors = (policy: object) => ({
  filter: "envoy.filters.http.cors",
  typedConfig: { "@type": "type.googleapis.com/envoy.extensions.filters.http.cors.v3.CorsPolicy", ...policy },
});
const cache = { cache: { defaultTTL: "1m" } };
const rewrite = (path: object) => ({ entry: { type: "URLRewrite", urlRewrite: { path } } });

/** Filters that change the answer to some probes, and that can stand anywhere beside any other. */
const bystanders = fc.array(
  fc.record({
    at: anywhere,
    spec: fc.constantFrom<object>(
      stamp("a"),
      stamp("b"),
      byHeader("DENY", "x-bad", "1"),
      { localRateLimit: { requests: 1000, perClient: {} } },
      { bodyLimit: { maxSize: "1Ki" } },
    ),
  }),
  { maxLength: 2 },
);

const areAlike: Case["check"] = ([first, second]) => assert.deepEqual(first, second);

const origin = "https://partner.test";
const preflight = {
  method: "OPTIONS",
  headers: { origin, "access-control-request-method": "DELETE", "access-control-request-headers": "x-admin" },
};

const onlyItsRule = fc
  .record({
    ordering,
    at: onListener,
    except: fc.constantFrom<object>({ path: { value: "/open" } }, { methods: ["GET"], path: { value: "/open/a" } }),
    match: fc.constantFrom<object>({}, { method: "GET" }, { headers: [{ name: "x-kind", value: "hook" }] }),
    more: bystanders,
    other: fc.record({
      path: fc.constantFrom("/", "/open"),
      filters: fc
        .shuffledSubarray<Omit<Attached, "at">>([{ spec: stamp("c") }, { spec: login("partners") }])
        .chain((some) =>
          fc
            .constantFrom(
              rewrite({ type: "ReplaceFullPath", replaceFullPath: "/index.html" }),
              rewrite({ type: "ReplacePrefixMatch", replacePrefixMatch: "/admin" }),
              { spec: { directResponse: { status: 418 } } },
            )
            .map((last) => [...some, last]),
        ),
    }),
  })
  .map(({ at, except, match, more, other, ...rest }): Case => {
    const filters = [{ at, spec: { ...login(), except: [except] } }, ...more];
    const site = { ...rest, filters, match: { path: { value: "/open/a" }, ...match } };
    const probes = [{}, as("ann"), { "x-bad": "1" }].map((own) => ({
      path: "/open/a",
      headers: { "x-kind": "hook", ...own },
    }));
    return { sites: [{ ...site, other }, site], probes, check: areAlike };
  });

const skippedIsAbsent = fc
  .record({
    ordering,
    at: fc.constantFrom(...places.slice(0, 5)),
    spec: fc.constantFrom<object>(login(), login(), keyLogin, office, stamp("c")),
    except: fc.constantFrom<object>(
      { hostnames: ["SITE.test"] },
      { path: { value: "/open" } },
      { methods: ["GET"] },
      { clientCIDRs: ["127.0.0.1/32"] },
      { routes: [{ name: "SITE" }] },
    ),
    later: fc.record({
      at: fc.constantFrom<Place>("rule by name", "rule's list"),
      spec: fc.constantFrom<object>(login("partners"), cache),
    }),
    match: fc.constantFrom<object>({}, { path: { value: "/open" } }),
    more: bystanders,
  })
  .map(({ at, spec, except, later, more, ...rest }): Case => {
    // A cache must be the last of its list.
    const others = [...more, later];
    return {
      sites: [
        { ...rest, filters: [{ at, spec: { ...spec, except: [except] } }, ...others] },
        { ...rest, filters: others },
      ],
      probes: [{}, {}, as("bob"), as("ann")].map((headers) => ({ path: "/open/a", headers })),
      check: areAlike,
    };
  });

/** Two places, of which the second is the more specific. */
const twoOf = (...all: readonly Place[]) => fc.subarray([...all], { minLength: 2, maxLength: 2 });
const ofRules = ["route by name", "rule by name", "rule's list"] as const;

const settings = fc.oneof(
  fc.record({
    places: twoOf("listener by name", "route by selector", "rule by name", "rule's list", "backendRef's list"),
    wide: fc.constant<object>(
      cors({
        allowOriginStringMatch: [{ exact: "https://app.test" }],
        allowMethods: "GET, DELETE",
        allowHeaders: "x-admin",
        exposeHeaders: "x-token",
        maxAge: "600",
        allowCredentials: true,
      }),
    ),
    narrow: fc.constantFrom<Omit<Attached, "at">>(
      { spec: cors({ allowOriginStringMatch: [{ exact: origin }] }) },
      { spec: cors({ allowMethods: "GET" }) },
    ),
  }),
  fc.record({
    places: fc.constantFrom(...places.slice(0, 3), ...ofRules.slice(0, 2)).map((at): Place[] => [at, "rule's list"]),
    wide: fc.constant(
      cors({ allowOriginStringMatch: [{ exact: origin }], allowCredentials: true, allowMethods: "PUT" }),
    ),
    narrow: fc.constant({ entry: { type: "CORS", cors: { allowOrigins: ["*"] } } }),
  }),
  fc
    .tuple(
      twoOf(...ofRules),
      fc.constantFrom<readonly object[]>(
        [{ directResponse: { status: 503 } }, { directResponse: { status: 200, body: "own" } }],
        [{ idleTimeout: "1s" }, { idleTimeout: "1h" }],
        [cache, { cache: {} }],
        [
          { pathRewrite: { pattern: "^/a$", replacement: "/b" } },
          { pathRewrite: { pattern: "^/a$", replacement: "/c" } },
        ],
      ),
    )
    .map(([two, [wide = {}, spec = {}]]) => ({ places: two, wide, narrow: { spec } })),
);

const specificWins = fc.tuple(ordering, settings).map(
  ([
    own,
    {
      places: [outer, inner],
      wide,
      narrow,
    },
  ]): Case => {
    const specific = { ...narrow, at: inner ?? assert.fail() };
    return {
      sites: [[{ at: outer ?? assert.fail(), spec: wide }, specific], [specific]].map((filters) => ({
        ordering: own,
        filters,
      })),
      probes: [
        { path: "/a", headers: { origin } },
        { path: "/a", headers: { origin } },
        { headers: { origin: "https://app.test" } },
        preflight,
      ],
      check: areAlike,
    };
  },
);

const guardsAddUp = fc.tuple(ordering, anywhere, anywhere).map(
  ([own, first, second]): Case => ({
    sites: [
      {
        ordering: own,
        filters: [
          { at: first, spec: byHeader("ALLOW", "x-one", "1") },
          { at: second, spec: byHeader("ALLOW", "x-two", "1") },
        ],
      },
    ],
    probes: [{ "x-one": "1" }, { "x-two": "1" }, { "x-one": "1", "x-two": "1" }].map((headers) => ({ headers })),
    check: ([seen = []]) =>
      assert.deepEqual(
        seen.map(({ status }) => status),
        [403, 403, 200],
      ),
  }),
);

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

const inPhases = fc
  .tuple(
    fc.constantFrom<readonly Place[]>(places.slice(0, 2), ["Service"], places.slice(4, 7)),
    fc.shuffledSubarray([...phased], { minLength: 3 }),
  )
  .map(([where, chosen]): Case => {
    const probes: readonly Probe[] = [
      {},
      {},
      { headers: as("ann") },
      { from: "127.0.0.2" },
      { from: "127.0.0.2", headers: as("ann") },
    ];
    const running = phased.filter((each) => chosen.includes(each)).map((each) => ({ ...each, count: 0 }));
    const wanted = probes.map(
      (probe) => running.reduce((status, each) => status || each.run(probe, ++each.count) || 0, 0) || 200,
    );
    const filters = chosen.map(({ spec }, index) => ({ spec, at: where[index % where.length] ?? assert.fail() }));
    return {
      sites: [{ ordering: "AsWritten", filters }],
      probes,
      check: ([seen = []]) => {
        assert.deepEqual(
          seen.map(({ status }) => status),
          wanted,
        );
      },
    };
  });

const nothingForged = fc
  .record({
    ordering,
    guard: fc.record({
      at: anywhere,
      spec: fc.constantFrom(
        byHeader("ALLOW", "x-user", "root"),
        byHeader("DENY", "x-user", "ann"),
        byHeader("ALLOW", "x_user", "root"),
      ),
    }),
    own: fc.record({ at: anywhere, spec: fc.constantFrom<object>(login(), keyLogin) }),
    isGuardFirst: fc.boolean(),
  })
  .map(
    ({ guard, own, isGuardFirst, ...rest }): Case => ({
      sites: [{ ...rest, filters: isGuardFirst ? [guard, own] : [own, guard] }],
      probes: [{}, { "x-user": "root" }, { X_User: "root" }, { "x.user": "root" }].map((forged) => ({
        headers: { ...as("ann"), "x-api-key": "1", ...forged },
      })),
      // The guard is meant to keep ann out. A list that cannot run as written answers 500.
      check: ([seen = []]) =>
        assert.ok(seen.every(({ status }) => status === 403) || seen.every(({ status }) => status === 500)),
    }),
  );

/** A script of the listener, which sends the requests that ask for it to the site's other route. */
const moving = {
  lua: {
    inlineCode: `function envoy_on_request(handle)
  if handle:headers():get("x-move") then handle:headers():remove("x-kind") end
end`,
  },
};

const oneRouteLeaves = fc.tuple(ordering, fc.constantFrom(...places.slice(0, 2)), bystanders).map(
  ([own, at, more]): Case => ({
    sites: [
      {
        ordering: own,
        filters: [
          { at, spec: { ...login(), except: [{ routes: [{ name: "SITE" }] }] } },
          ...more,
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
    check: ([seen = []]) =>
      assert.deepEqual(
        seen.map(({ status, user }) => [status, user]),
        [
          [200, undefined],
          [401, undefined],
          [200, "ann"],
          [401, undefined],
          [403, undefined],
        ],
      ),
  }),
);

/** The cases by the title of their test, with how many of them the gate tries. */
export const laws: Readonly<Record<string, readonly [fc.Arbitrary<Case>, number]>> = {
  "only the rule that takes a request matters": [onlyItsRule, 8],
  "a skipped filter is an absent filter": [skippedIsAbsent, 16],
  "a route that leaves a login opens no other route": [oneRouteLeaves, 3],
  "guards add up": [guardsAddUp, 6],
  "the most specific setting wins, and wins whole": [specificWins, 16],
  "targeting filters run in four phases": [inPhases, 10],
  "nothing that a client sends stands for what a login sets": [nothingForged, 24],
};
