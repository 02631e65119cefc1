// What the routes of a namespace may cost, and what happens past that.
import assert from "node:assert/strict";
import { mock } from "node:test";
import { objectMetrics } from "../../operator/src/operator/object-metrics.ts";
import { knownFilters } from "../../operator/src/filters/index.ts";
import { gatewayItems } from "../../operator/src/inspect/dashboard/model/gateways.ts";
import { redact } from "../../operator/src/inspect/dashboard/redact.ts";
import { exposureOf, findingsOf } from "../review/support/versions.ts";
import {
  bytesIn,
  compiledBy,
  filterOf,
  openPipeline,
  pageOf,
  range,
  routeOf,
  ruleOf,
  sharedGateway,
} from "../support/costly-objects.ts";
import { manifest, type Manifest } from "../support/manifest.ts";
import { conditionsIn, dumpTable } from "../support/translation-dump.ts";
import { admit, controllerName, rootNamespace } from "../support/translation.ts";

const services = ["team-a", "team-b"].map((namespace) =>
  manifest("Service", "app", { spec: { ports: [{ port: 80 }] } }, { namespace }),
);
const objectsOf = (budget: string | undefined, objects: readonly Manifest[]) => [
  ...sharedGateway(budget),
  ...services,
  ...objects,
];
const textOf = (budget: string | undefined, ...objects: readonly Manifest[]) =>
  objectsOf(budget, objects)
    .map((each) => JSON.stringify(each))
    .join("\n---\n");

function open(budget: string | undefined, ...objects: readonly Manifest[]) {
  const world = openPipeline(objectsOf(budget, objects));
  const said = (name: string, wanted = "Accepted") => {
    const status = world.statuses.get(name.includes(" ") ? name : `HTTPRoute team-a/${name}`) ?? assert.fail(name);
    const [, found] = [...conditionsIn(status)].find(([, { type }]) => type === wanted) ?? [];
    return `${found?.status} ${found?.reason} ${found?.message}`.trim();
  };
  const routesAt = (host: string) =>
    world.ir.virtualHosts
      .get(`team-a/gw|80/${host}`)
      ?.routes.map(({ match, action }) => `${match.path.value} ${"status" in action ? action.status : action.kind}`);
  return { ...world, said, routesAt };
}

const wide = (name: string, ruleAt: (index: number) => object) =>
  routeOf(
    name,
    range(16, (host) => `${name}-${host}.test`),
    range(16, ruleAt),
  );

const denyList = (name: string, size: number) => {
  const principals = range(size, (at) => ({
    remoteIp: { addressPrefix: `10.${at >> 8}.${at & 255}.0`, prefixLen: 24 },
  }));
  const rules = { action: "DENY", policies: { [name]: { permissions: [{ any: true }], principals } } };
  const typedConfig = { "@type": "type.googleapis.com/envoy.extensions.filters.http.rbac.v3.RBAC", rules };
  return filterOf(name, { filter: "envoy.filters.http.rbac", typedConfig });
};

/** Two of these fit into 1 MiB. */
const paged = (name: string, year: number) =>
  routeOf(name, ["a.test"], [ruleOf(`/${name}/a`, "page"), ruleOf(`/${name}/b`, "page")], { year });
const neighbour = routeOf("rest", ["a.test"], [ruleOf("/")], { year: 2025, namespace: "team-b" });
const crowd = [pageOf(60_000), paged("a", 2023), paged("b", 2022), paged("c", 2021), neighbour];

describe("The budget of a namespace", () => {
  it("refuses the newest route, keeps its requests from wider rules, and serves it once there is room", () => {
    const { said, routesAt, remove } = open("1Mi", ...crowd);
    assert.match(
      said("a"),
      /^False OverBudget .*about 0\.4\d+ MiB in 1 host.*budget of 1 MiB.*raise spec.namespaceBudget/,
    );
    assert.equal(String(routesAt("a.test")), "/c/a 503,/c/b 503,/b/a 503,/b/b 503,/a/a 500,/a/b 500,/ forward");
    remove("HTTPRoute team-a/c");
    assert.equal(said("a"), "True Accepted");
    assert.ok(routesAt("a.test")?.includes("/a/a 503"));
  });

  it("refuses the same routes in whichever order the objects come", () => {
    const expected = dumpTable(open("1Mi", ...crowd).ir.virtualHosts);
    for (const order of [crowd, crowd.toReversed()]) {
      const { apply, ir } = open("1Mi");
      for (const object of order) apply([admit(object)]);
      assert.deepEqual(dumpTable(ir.virtualHosts), expected);
    }
  });

  it("merges the stand-ins of a route if these cost too much as well", () => {
    const { said, routesAt } = open(
      "1Mi",
      pageOf(60_000),
      wide("r", (at) => ruleOf(`/shop/${at}`, "page")),
    );
    assert.match(said("r"), /all requests below the prefix/);
    assert.deepEqual(routesAt("r-0.test"), ["/shop 500"]);
  });

  it("counts the copies of a route without hostnames, and refuses only these", () => {
    const hosts = range(30, (at) => routeOf(`r${at}`, [`${at}.test`], [ruleOf("/own")], { namespace: "team-b" }));
    const { said, routesAt } = open(
      "1Mi",
      ...hosts,
      routeOf(
        "all",
        [],
        range(16, (at) => ruleOf(`/all/${at}`)),
      ),
    );
    assert.match(said("all", "PartiallyInvalid"), /^True OverBudget Dropped Rule.* in 30 narrower hosts/);
    assert.deepEqual(routesAt("0.test"), ["/own forward", "/all 500"]);
    assert.ok(routesAt("*")?.includes("/all/0 forward"));
  });

  it("counts a filter once for a host that can share it, and else for each rule", () => {
    const filters = [denyList("large", 1_000), ...range(16, (at) => denyList(`own${at}`, 1))];
    const onOneHost = range(100, (at) => routeOf(`r${at}`, ["a.test"], [ruleOf(`/${at}`, "large")]));
    const shared = wide("shared", (at) => ruleOf(`/${at}`, "large", `own${at}`));
    const copied = wide("copied", (at) => ruleOf(`/${at}`, `own${at}`, "large"));
    const { budgets, xds, said } = open("6Mi", ...filters, ...onOneHost, shared, copied);
    assert.equal(budgets.costs.get("team-a/gw|team-a")?.excesses.size, 1);
    assert.match(said("copied"), /^False OverBudget/);
    // Each guarded route also lists the spellings of the override headers that it removes.
    assert.ok(bytesIn(xds) < 1.05 * 2 ** 20);
  });

  it("has room for 10,000 plain routes on three listeners in a new installation", () => {
    const { budgets } = open(undefined, routeOf("plain", ["shop.example.com"], [ruleOf("/api/v1/orders")]));
    const { bytes, budget } = budgets.costs.get("team-a/gw|team-a") ?? assert.fail();
    assert.ok(30_000 * bytes < budget.bytes);
  });

  it("only warns in a class that turns the budget off, unless a single route is huge", () => {
    const large = wide("large", () => ruleOf(String.raw`/[\w.-]{1,1000}`));
    const { said, routesAt } = open("0", large);
    assert.match(said("large"), /^True Accepted .*budget of 128 MiB.*does not enforce it/);
    assert.match(String(routesAt("large-0.test")?.[0]), /forward$/);
    assert.partialDeepStrictEqual(findingsOf(textOf("0", large)), [{ rule: "over-budget", severity: "warning" }]);
    const rule = ruleOf(String.raw`/[\w.-]{1,1000}`);
    const huge = open(
      "0",
      wide("huge", () => ({ ...rule, matches: range(4, () => rule.matches[0]) })),
    );
    assert.match(huge.said("huge"), /^False OverBudget .*512 MiB that one route may cost/);
    assert.equal(huge.routesAt("huge-0.test")?.[0], String.raw`/[\w.-]+ 500`);
  });

  it("applies in the mesh of an XMesh", () => {
    const parametersRef = { group: "config.aether.io", kind: "MeshConfig", name: "class", namespace: rootNamespace };
    const xmesh = manifest("XMesh", { name: "ours" }, { spec: { controllerName, parametersRef } });
    const service = manifest("Service", "cart", {
      spec: { clusterIP: "192.0.2.1", ports: [{ name: "http", port: 80 }] },
    });
    const route = manifest("HTTPRoute", "r", {
      spec: {
        parentRefs: [{ group: "", kind: "Service", name: "cart" }],
        rules: range(16, (at) => ruleOf(`/${at}`, "page")),
      },
    });
    assert.match(open("1Mi", admit(xmesh), service, pageOf(60_000), route).said("r"), /^False OverBudget/);
  });

  it("counts the script of a cache in each rule", () => {
    const cached = wide("a", (at) => ruleOf(`/${at}`, "cache"));
    assert.match(open("8Mi", filterOf("cache", { cache: {} }), cached).said("a"), /^False OverBudget/);
  });

  it("closes no route for a mistyped size", () => {
    const { said } = open("128m", ...crowd);
    assert.equal(said("a"), "True Accepted");
    assert.match(JSON.stringify(findingsOf(textOf("128m"))), /at least 1Mi/);
  });

  it("shows in check, exposure, the Gateway's status, the metrics and the dashboard", () => {
    assert.partialDeepStrictEqual(findingsOf(textOf("1Mi", ...crowd)), [{ rule: "OverBudget", severity: "error" }]);
    assert.ok(exposureOf(textOf("1Mi", ...crowd)).lines.some(({ answer }) => answer === "500 (OverBudget)"));
    const world = open("1Mi", ...crowd);
    assert.match(
      world.said("Gateway team-a/gw", "CostlyNamespaces"),
      /^True OverBudget .*: team-a 90 % and 1 route past it$/,
    );
    const metric = objectMetrics({ ...world, translation: world }).find(({ name }) =>
      name.endsWith("configuration_bytes"),
    );
    assert.match(
      JSON.stringify(metric && "read" in metric && metric.read()),
      /"route_namespace":"team-a"\},"value":9\d{5}\}/,
    );
    const [item = assert.fail()] = gatewayItems(world);
    assert.match(JSON.stringify(item), /"namespace":"team-b"/);
    assert.doesNotMatch(JSON.stringify(redact(item, (_, namespace) => namespace === "team-a")), /team-b/);
  });
});

describe("The costs of retries and of TLS routes", () => {
  const listeners = [
    { name: "web", port: 80, protocol: "HTTP" },
    { name: "tls", port: 443, protocol: "TLS", tls: { mode: "Passthrough" } },
  ];

  /** Opens a Gateway with a budget of 1 MiB, whose class has these settings. */
  function openWith(settings: object, ...objects: readonly Manifest[]) {
    const [, mesh = assert.fail(), gateway = assert.fail()] = sharedGateway("1Mi");
    const world = open("1Mi", ...objects);
    const changed = [
      { ...mesh, spec: { namespaceBudget: { configuration: "1Mi" }, ...settings } },
      { ...gateway, spec: { gatewayClassName: "gatewright", listeners } },
    ];
    world.apply(changed.map(admit));
    const backendsAt = (host: string) =>
      world.ir.listeners
        .get("team-a/gw|443")
        ?.filterChains.filter(({ serverNames }) => serverNames.includes(host))
        .map(({ tcp }) => `${tcp?.backends.length} backends, ${tcp?.addressLists?.length ?? 0} lists`);
    return { ...world, backendsAt };
  }

  const retry = { attempts: 3 };
  for (const [where, settings, ofRule] of [
    ["a rule", {}, { retry }],
    ["the Gateway's defaults", { routeDefaults: { http: { retry } } }, {}],
  ] as const)
    it(`refuse a route for the retry of ${where}`, () => {
      const route = wide("r", (at) => ({ ...ruleOf(`/${at}`), ...ofRule }));
      assert.match(openWith(settings, route).said("r"), /^False OverBudget/);
    });

  it("leave room for the same route without a retry", () => {
    const route = wide("r", (at) => ruleOf(`/${at}`));
    assert.equal(openWith({}, route).said("r"), "True Accepted");
  });

  const tlsRoute = (name: string, hosts: number) =>
    manifest("TLSRoute", name, {
      spec: {
        parentRefs: [{ name: "gw" }],
        hostnames: range(hosts, (at) => `${name}-${at}.test`),
        rules: [{ backendRefs: [{ name: "app", port: 80 }] }],
      },
    });
  const principals = range(32, (at) => ({ cidr: `10.0.${2 * at}.0/24` }));
  for (const target of [
    { kind: "TLSRoute", name: "large" },
    { kind: "Gateway", name: "gw", sectionName: "tls" },
  ])
    it(`count the address list of a ${target.kind} for each hostname of a TLSRoute`, () => {
      const list = filterOf("list", { targetRefs: [target], rbac: { policies: [{ name: "p", principals }] } });
      const objects = [list, tlsRoute("large", 20), tlsRoute("small", 2)];
      const world = openWith({}, ...objects);
      assert.match(world.said("TLSRoute team-a/large"), /^False OverBudget .*in 20 hosts.*takes no connections/);
      assert.deepEqual(world.backendsAt("large-0.test"), ["0 backends, 0 lists"]);
      assert.equal(world.said("TLSRoute team-a/small"), "True Accepted");
      world.remove("HTTPFilter team-a/list");
      assert.deepEqual(world.backendsAt("large-0.test"), ["1 backends, 0 lists"]);
    });
});

describe("The work for one object", () => {
  afterEach(() => mock.restoreAll());

  it("builds a filter once for all rules and hosts", () => {
    const build = mock.method(knownFilters.get("envoy.filters.http.rbac") ?? assert.fail(), "build");
    const { said } = open(
      "128Mi",
      denyList("f", 100),
      ...range(2, (route) => wide(`r${route}`, (at) => ruleOf(`/${at}`, "f"))),
    );
    assert.deepEqual([said("r1"), build.mock.callCount()], ["True Accepted", 1]);
  });

  it("compiles an expression no more often for more hosts", () => {
    assert.ok(
      compiledBy(() =>
        open(
          "128Mi",
          wide("r", (at) => ruleOf(`/once${at}/x{500}`)),
        ),
      ) <
        2 * 16 * 500,
    );
  });

  for (const [what, tail] of Object.entries({
    counts: "/.{1,999}".repeat(100),
    groups: `/(${"ab".repeat(100)}){999}`,
    classes: String.raw`/\p{L}`.repeat(150),
  }))
    it(`refuses expressions with too many ${what} before it compiles them`, () => {
      const paths = range(16, (at) => `/p${at}${tail}`);
      const except = paths.map((value) => ({ path: { type: "RegularExpression", value } }));
      const guard = filterOf("guard", { bodyLimit: { maxSize: "1Ki" }, except });
      const compiled = compiledBy(() => {
        const { said, routesAt } = open(
          undefined,
          guard,
          neighbour,
          routeOf(
            "r",
            ["a.test"],
            paths.map((path) => ruleOf(path)),
          ),
        );
        assert.match(said("r"), /^False TooLarge spec.rules: .*one object may have 100000/);
        assert.match(said("HTTPFilter team-a/guard"), /^False .*spec.except: .*one object may have 100000/);
        assert.deepEqual(routesAt("a.test")?.slice(-2), ["/p9/.* 500", "/ forward"]);
      });
      assert.ok(compiled < 5_000, String(compiled));
    });
});
