// What statuses and tables say with `hostOwners`. test/e2e/laws/owners*.test.ts send requests.
import assert from "node:assert/strict";
import type { HostOwner } from "@gatewright/crd-types/config/v1";
import type { Graph, Table } from "../../operator/src/core/lib/index.ts";
import { createTranslation, validateMeshConfig } from "../../operator/src/gatewayapi/index.ts";
import { createLastKnownGoodStore } from "../../operator/src/serve/reconcile/last-known-good.ts";
import { checkExtension } from "../../operator/src/xds/index.ts";
import {
  basicsOf,
  onPath,
  platform,
  settingsWith,
  sharedGateway,
  teamFilter,
  teamListeners,
  type TeamRoute,
  teamRoute,
} from "../support/team-objects.ts";
import { createWorld, rootNamespace } from "../support/translation.ts";
import { type Manifest } from "../support/manifest.ts";

const host = "shop.test";
const shop = { hostname: host, namespaces: ["shop"] };
const guest = { hostname: host, namespaces: ["pay"], pathPrefixes: ["/api/"] };
const nobody = { hostname: "*", namespaces: [] };
const listeners = [
  { protocol: "HTTP", port: 80 },
  { protocol: "TLS", port: 443 },
  { protocol: "TCP", port: 53 },
] as const;
const basics = [platform, "shop", "blog", "pay"].flatMap((team) => basicsOf(team));

function openWorld(ofClass: readonly HostOwner[] | undefined, ofGateway?: readonly HostOwner[]) {
  let reads = 0;
  const world = createWorld((plainGraph, inputs) => {
    function counted<T extends Table<unknown>>(table: T): T {
      const { get } = table;
      return Object.assign(table, { get: (key: string) => (reads++, get(key)) });
    }
    const graph: Graph = { ...plainGraph, map: (name, options) => counted(plainGraph.map(name, options)) };
    const memory = createLastKnownGoodStore(graph);
    const translation = createTranslation(graph, { ...inputs, checkExtension, memory: memory.table });
    return { ...translation, remember: memory.follow(inputs.store, translation) };
  });
  const apply = (objects: readonly Manifest[]) => {
    world.apply(objects);
    while (world.remember()) world.graph.settle();
  };
  apply([...basics, ...sharedGateway(listeners, ofClass, ofGateway)]);
  world.place(`${platform}/gw`);

  /** The first condition `Accepted` in the status of an object, or in the part `within` of it. */
  function accepted(name: string, within?: string): string {
    const { status } = world.statuses.get(name) ?? {};
    const [found = "{}"] = /\{"type":"Accepted".*?\}/.exec(JSON.stringify(within ? status?.[within] : status)) ?? [];
    const { status: verdict, reason, message } = JSON.parse(found.replace(/,"wording".*/, "}"));
    return `${verdict} ${reason} ${message}`.trim();
  }

  function verdictOn(namespace: string, route: TeamRoute = { hostnames: [host] }): string {
    apply([teamRoute(`${namespace}/r`, route)]);
    return accepted(`${route.kind ?? "HTTPRoute"} ${namespace}/r`);
  }

  const teamsAt = (name: string) =>
    world.ir.virtualHosts.get(`${platform}/gw|80/${name}`)?.routes.map(({ origin }) => origin.namespace);
  return { ...world, apply, accepted, verdictOn, teamsAt, reads: () => reads };
}

const fine = "True Accepted";
const foreign = (name: string, namespace: string) =>
  `hostOwners of Gateway team-a/gw does not give ${name} to namespace ${namespace}`;
const refused = (name: string, namespace: string) => `False NotAllowedByListeners ${foreign(name, namespace)}`;

describe("hostOwners", () => {
  it("refuses each kind of route for a host of others, except the Gateway's own and TCP", () => {
    const { verdictOn } = openWorld([shop, nobody]);
    for (const kind of ["HTTPRoute", "GRPCRoute", "TLSRoute"] as const) {
      assert.equal(verdictOn("blog", { kind, hostnames: [host] }), refused(host, "blog"));
      for (const team of ["shop", platform]) assert.match(verdictOn(team, { kind, hostnames: [host] }), /^True /);
    }
    assert.equal(verdictOn("blog", {}), refused("all hosts", "blog"));
    assert.equal(verdictOn("blog", { kind: "TCPRoute" }), fine);
  });

  it("takes only the foreign host from a route, with a warning", () => {
    const { verdictOn, teamsAt } = openWorld([shop]);
    const verdict = verdictOn("blog", { hostnames: ["blog.test", host] });
    assert.equal(verdict, `${fine} spec.hostnames[1]: ${foreign(host, "blog")}`);
    assert.deepEqual([teamsAt("blog.test"), teamsAt(host)], [["blog"], undefined]);
  });

  it("leaves its other hosts to a route without hostnames", () => {
    const open = openWorld([shop]);
    assert.equal(open.verdictOn("blog", {}), fine);
    assert.deepEqual([open.teamsAt("*"), open.teamsAt(host)], [["blog"], []]);
    const closed = openWorld([shop, nobody]);
    assert.equal(closed.verdictOn("shop", {}), fine);
    assert.deepEqual([closed.teamsAt("*"), closed.teamsAt(host)], [undefined, ["shop"]]);
    // A more specific hostname still has precedence.
    closed.verdictOn(platform, { hostnames: ["*.test"] });
    assert.deepEqual(closed.teamsAt(host), [platform, "shop"]);
  });

  it("admits a guest's HTTPRoute only if all its matches are below its prefixes", () => {
    const { verdictOn } = openWorld([shop, guest]);
    const withRules = (...rules: readonly object[]) => verdictOn("pay", { hostnames: [host], rules });
    assert.equal(withRules(onPath("/api"), onPath("/api/v1", "Exact")), fine);
    const limit = `False NotAllowedByListeners hostOwners of Gateway team-a/gw gives namespace pay only /api of ${host}`;
    assert.equal(withRules(onPath("/api"), onPath("/apix")), `${limit}, but spec.rules[1].matches[0] matches /apix`);
    assert.equal(withRules({}), `${limit}, but spec.rules[0].matches[0] matches /`);
    assert.match(withRules(onPath("/api/.*", "RegularExpression")), /^False .* matches a regular expression$/);
    assert.equal(verdictOn("pay", { kind: "GRPCRoute", hostnames: [host] }), `${limit}, and only for HTTPRoutes`);
  });

  it("needs the consent of both the class and the Gateway", () => {
    const { verdictOn } = openWorld(
      [{ hostname: host, namespaces: ["shop", "blog"] }, guest],
      [{ hostname: "*.test", namespaces: ["shop", "pay"] }],
    );
    assert.equal(verdictOn("shop"), fine);
    assert.equal(verdictOn("blog"), refused(host, "blog"));
    assert.match(verdictOn("pay"), /^False .* only \/api of/);
  });

  it("refuses a listener before it claims its host or its port", () => {
    const { apply, accepted } = openWorld([shop, guest]);
    apply([
      teamListeners("pay/set", [{ protocol: "TLS", port: 81, hostname: host }], 2018),
      teamListeners("shop/set", [{ protocol: "HTTP", port: 81, hostname: host }]),
    ]);
    assert.equal(
      accepted("ListenerSet pay/set", "listeners"),
      `False HostnameNotAllowed hostname: ${foreign(host, "pay")}`,
    );
    assert.equal(accepted("ListenerSet shop/set", "listeners"), fine);
  });

  it("leaves an owned host in its route table when another team adds a listener for a wildcard", () => {
    const { apply, ir, statuses } = openWorld([shop]);
    const site = teamRoute("shop/r", { hostnames: [host] });
    apply([...sharedGateway([{ protocol: "HTTPS", port: 443 }], [shop]), site]);
    const before = ir.virtualHosts.get(`team-a/gw|443|l0/${host}`);
    assert.equal(before?.routes[0]?.origin.namespace, "shop");
    apply([teamListeners("blog/set", [{ protocol: "HTTPS", port: 443, hostname: "*.test" }])]);
    assert.deepEqual(ir.virtualHosts.get(`team-a/gw|443|l0/${host}`), before);
    const chains = [...ir.listeners.keys()].flatMap((key) => ir.listeners.get(key)?.filterChains ?? []);
    assert.deepEqual(
      chains.map(({ serverNames, http }) => `${serverNames.join()} ${http?.routeTable}`),
      ["*.test team-a/gw|443|blog/set/l0", " team-a/gw|443|l0", `${host} team-a/gw|443|l0`],
    );
    assert.match(
      JSON.stringify(statuses.get("Gateway team-a/gw")?.status),
      /"overlaps with a listener of a ListenerSet"/,
    );
    assert.match(JSON.stringify(statuses.get("ListenerSet blog/set")?.status), /"overlaps with l0 of the Gateway"/);
  });

  it("runs no filter of another team's wildcard for a host whose own listener is not served", () => {
    const { apply, ir } = openWorld([shop]);
    const externalAuth = { protocol: "HTTP", http: {}, backendRef: { name: "app", port: 80 } };
    const guarded = {
      protocol: "HTTP",
      port: 80,
      filters: { requests: [{ type: "ExternalAuth", externalAuth }] },
    } as const;
    apply([
      teamListeners("blog/set", [{ ...guarded, hostname: "*.test" }]),
      teamListeners("shop/set", [{ ...guarded, hostname: host, allowedRoutes: { kinds: [{ kind: "UDPRoute" }] } }]),
    ]);
    const filtersAt = (name: string) => ir.virtualHosts.get(`team-a/gw|80/${name}`)?.filters?.length ?? 0;
    assert.deepEqual([filtersAt("*.test") > 0, filtersAt(host)], [true, 0]);
  });

  describe("with a contradictory entry", () => {
    const other = { hostname: host, namespaces: ["blog"] };

    it("names the entry", () => {
      const problemsOf = (...hostOwners: HostOwner[]) => {
        const config = {
          apiVersion: "config.aether.io/v1",
          kind: "MeshConfig",
          metadata: {},
          spec: { hostOwners },
        } as const;
        const { problems, warnings } = validateMeshConfig(config, rootNamespace);
        return [...problems, ...warnings].map(({ field, message }) => `${field}: ${message}`).join("\n");
      };
      assert.equal(problemsOf(shop, guest, shop), "");
      assert.match(
        problemsOf(nobody, shop, other),
        /^spec.hostOwners\[2\]: .* other namespaces than spec.hostOwners\[1\] /,
      );
      assert.match(
        problemsOf({ ...guest, namespaces: ["shop"] }, shop),
        /^spec.hostOwners\[0\]: limits namespace shop /,
      );
      assert.match(problemsOf(guest), /^spec.hostOwners\[0\].pathPrefixes: has no effect/);
      for (const prefix of ["/", "api", "/a/../b", "/a//b", "/a%2Fb"])
        assert.throws(() => settingsWith([{ ...guest, pathPrefixes: [prefix] }]), /pathPrefixes/, prefix);
    });

    for (const namespace of [rootNamespace, platform]) {
      const open = (list?: readonly HostOwner[]) =>
        namespace === platform ? openWorld(undefined, list) : openWorld(list);

      it(`keeps the last good list of the MeshConfig in ${namespace}`, () => {
        const { apply, accepted, verdictOn } = open([shop]);
        for (const list of [
          [shop, other],
          [other, shop, nobody],
        ]) {
          apply([settingsWith(list, namespace)]);
          assert.match(accepted(`MeshConfig ${namespace}/settings`), /^False Invalid spec.hostOwners\[1\]: /);
          assert.deepEqual([verdictOn("shop"), verdictOn("blog")], [fine, refused(host, "blog")]);
        }
        apply([settingsWith([other], namespace)]);
        assert.deepEqual([verdictOn("shop"), verdictOn("blog")], [refused(host, "shop"), fine]);
      });

      it(`refuses its host to all teams if the MeshConfig in ${namespace} never had a good list`, () => {
        const { verdictOn } = open([shop, other, guest, { hostname: "blog.test", namespaces: ["blog"] }]);
        for (const team of ["shop", "blog", "pay"])
          assert.equal(verdictOn(team, { hostnames: [host], rules: [onPath("/api")] }), refused(host, team));
        assert.equal(verdictOn("blog", { hostnames: ["blog.test"] }), fine);
      });
    }
  });

  it("serves no route until the list is read, and keeps the list if its MeshConfig is deleted", () => {
    const { verdictOn, remove, teamsAt } = openWorld([shop]);
    remove(`MeshConfig ${rootNamespace}/settings`);
    assert.equal(verdictOn("blog"), refused(host, "blog"));
    assert.equal(teamsAt(host), undefined);
    const early = createWorld(createTranslation);
    const objects = sharedGateway(listeners, [shop]).filter(({ metadata }) => metadata.namespace !== rootNamespace);
    early.apply([...basics, ...objects, teamRoute("blog/r", { hostnames: [host] })]);
    assert.equal(early.ir.virtualHosts.size(), 0);
  });

  it("counts the filter chain that keeps an owned host from a foreign wildcard", () => {
    const list = [{ hostname: "*.shop.test", namespaces: ["shop"] }];
    const { apply, remove, ir, statuses } = openWorld(list);
    const settings = settingsWith(undefined, platform);
    const https = { protocol: "HTTPS", port: 8443 } as const;
    const localRateLimit = { requests: 10, per: "1s", perClient: {} };
    const targetRefs = [{ group: "gateway.networking.k8s.io", kind: "Gateway", name: "gw" }];
    apply([
      ...sharedGateway([https], list),
      { ...settings, spec: { proxy: { splitRouteTables: { minHosts: 0 } } } },
      teamFilter(`${platform}/limit`, { targetRefs, localRateLimit }),
      teamRoute("shop/r", { hostnames: ["a.shop.test", "b.shop.test"] }),
    ]);
    const staysWhole = () =>
      /not split, because .* keeps an owned host/.test(JSON.stringify(statuses.get(`Gateway ${platform}/gw`)));
    const [smallTable = ""] = ir.smallLimitTables?.keys() ?? [];
    const state = () => ({ staysWhole: staysWhole(), isSmall: ir.smallLimitTables?.get(smallTable) ?? false });
    assert.deepEqual(state(), { staysWhole: false, isSmall: true });
    apply([teamListeners("blog/wide", [{ ...https, hostname: "*.test" }])]);
    assert.deepEqual(state(), { staysWhole: true, isSmall: false });
    remove("ListenerSet blog/wide");
    assert.deepEqual(state(), { staysWhole: false, isSmall: true });
  });

  for (const [title, spec, usedLimits] of [
    ["the fast path", {}, ["80", "8444"]],
    ["tables that can be split", { proxy: { splitRouteTables: { minHosts: 2 } } }, ["80", "8444"]],
  ] as const)
    it(`lets no foreign wildcard move a listener's limit or replace its filter chain, with ${title}`, () => {
      const { apply, ir } = openWorld([shop]);
      const https = { protocol: "HTTPS", port: 8443 } as const;
      const targetRefs = [{ group: "gateway.networking.k8s.io", kind: "Gateway", name: "gw" }];
      apply([
        ...sharedGateway([listeners[0], https, { ...https, port: 8444, hostname: host }], [shop]),
        { ...settingsWith(undefined, platform), spec },
        teamFilter(`${platform}/limit`, { targetRefs, localRateLimit: { requests: 10, per: "1s", perClient: {} } }),
      ]);
      const tables = [...ir.routeTables.keys()].toSorted();
      const state = () => ({
        chains: tables.map((key) => [ir.routeTables.get(key)?.name, ir.routeTables.get(key)?.split]),
        usedLimits: tables.filter((key) => ir.chainLimits?.get(key)?.isUsed).map((key) => key.split("|")[1]),
      });
      const before = state();
      apply([teamListeners("blog/wide", [{ ...https, hostname: "*.test" }])]);
      assert.deepEqual(state(), before);
      assert.deepEqual(before.usedLimits, usedLimits);
    });

  // HOST_OWNERS=1000 counts with 1,000 entries and 10,000 routes.
  for (const kind of ["HTTPRoute", "TLSRoute"] as const)
    it(`reads tables in proportion to the teams, if each owns a host and has a wildcard ${kind}`, () => {
      function readsWith(count: number): number {
        const teams = Array.from({ length: count }, (_, at) => `t${at}`);
        const world = openWorld(teams.map((team) => ({ hostname: `${team}.test`, namespaces: [team] })));
        const routeOf = (team: string): TeamRoute =>
          kind === "TLSRoute" ? { kind, hostnames: ["*.test"] } : { rules: [onPath(`/${team}`)] };
        const before = world.reads();
        world.apply(teams.map((team) => teamRoute(`${team}/r`, routeOf(team))));
        if (kind === "HTTPRoute") assert.deepEqual([...new Set(world.teamsAt("t1.test"))], ["t1"]);
        return world.reads() - before;
      }
      const [few, many] = [readsWith(20), readsWith(80)];
      assert.ok(many < 4.4 * few, `${few} and ${many}`);
    });

  describe("the work for an edit", function () {
    this.timeout(300_000);
    const size = Number(process.env["HOST_OWNERS"] ?? 30);

    /** Each host has ten routes, and the team blog has a route for all hosts. */
    function costsWith(hosts: number, hasList: boolean) {
      const list = Array.from({ length: hosts }, (_, at) => ({ hostname: `h${at}.test`, namespaces: ["shop"] }));
      const routeOf = (at: number, path = at % 10 === 9 ? "/" : `/p${at % 10}`) =>
        teamRoute(`shop/r${at}`, { hostnames: [`h${Math.floor(at / 10)}.test`], rules: [onPath(path)] });
      const { apply, graph, attachments } = openWorld(hasList ? list : undefined);
      apply([...Array.from({ length: hosts * 10 }, (_, at) => routeOf(at)), teamRoute("blog/all", {})]);
      const costOf = (object: Manifest) => {
        const before = graph.computations();
        apply([{ ...object, metadata: { ...object.metadata, generation: 2 } }]);
        return graph.computations() - before;
      };
      const route = costOf(routeOf(0, "/other"));
      const wildcard = costOf(teamRoute("blog/all", { rules: [onPath("/other")] }));
      const added = costOf(teamRoute("pay/all", { hostnames: ["*.test"] }));
      const changed = attachments.watch();
      const entry = costOf(settingsWith(hasList ? list.with(1, { hostname: "h1.test", namespaces: ["pay"] }) : []));
      return { route, wildcard, added, entry, detached: changed.take().size };
    }

    it("hardly grows with the list for a route, and follows the routes of its host for an entry", () => {
      const [without, few, many] = [costsWith(size, false), costsWith(10, true), costsWith(size, true)];
      if (process.env["HOST_OWNERS"]) process.stdout.write(`${JSON.stringify({ without, few, many })}\n`);
      for (const edit of ["route", "wildcard", "added"] as const)
        assert.ok(many[edit] <= without[edit] + 2, JSON.stringify({ without, many }));
      assert.equal(many.detached, 10);
      assert.ok(many.entry <= few.entry + 10, JSON.stringify({ few, many }));
    });
  });
});
