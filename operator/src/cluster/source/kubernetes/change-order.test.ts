import assert from "node:assert/strict";
import fc from "fast-check";
import { until } from "../../../../../test/support/wait.ts";
import { filter, route, startCluster, type TestCluster } from "./testing/cluster.ts";

describe("the order of changes", () => {
  let cluster: TestCluster;
  beforeEach(async () => void (cluster = await startCluster()));
  afterEach(() => cluster.close());

  const refuse = (plural: string) =>
    cluster.server.intercept(({ path }) => (path.endsWith(`/${plural}`) ? { status: 500 } : undefined));
  const asked = (plural: string) => cluster.server.requests.filter(({ path }) => path.endsWith(`/${plural}`));
  const askedAgain = async (plural: string) => {
    const before = asked(plural).length;
    await until(() => asked(plural).length > before + 3);
  };

  for (const others of [0, 150, 600])
    it(`serves no route without its guard if the watch of a kind is silent, beside ${others} others`, async () => {
      const { server, store, opened } = cluster;
      for (let n = 0; n < others; n++) {
        server.put("httpfilters", filter(`other-${n}`));
        server.put("httproutes", route(`other-${n}`));
      }
      await cluster.start();
      server.silence("httpfilters");
      server.put("httpfilters", filter("admin"));
      server.put("httproutes", route("admin"));
      await until(() => store.has("HTTPRoute a/admin"));
      assert.equal(cluster.source().state().get("HTTPFilter")?.lists, 1);
      assert.deepEqual(opened, []);
    });

  for (const others of [0, 600])
    it(`keeps the guard of a deleted route until it has seen that deletion, beside ${others} others`, async () => {
      const { server, store, opened } = cluster;
      for (const name of ["admin", ...Array.from({ length: others }, (_, n) => `other-${n}`)]) {
        server.put("httpfilters", filter(name));
        server.put("httproutes", route(name));
      }
      await cluster.start();
      server.silence("httproutes");
      server.remove("httproutes", "a/admin");
      server.remove("httpfilters", "a/admin");
      await until(() => !store.has("HTTPFilter a/admin"));
      assert.deepEqual(opened, []);
      assert.equal(cluster.source().state().get("HTTPRoute")?.lists, 1);
    });

  it("serves no route that came and went with a guard that it has never seen", async () => {
    const { server, store, opened } = cluster;
    await cluster.start();
    server.silence("httpfilters");
    server.put("httpfilters", filter("brief"));
    server.put("httproutes", route("brief"));
    server.silence("httproutes");
    server.remove("httproutes", "a/brief");
    server.remove("httpfilters", "a/brief");
    server.put("httpfilters", filter("last"));
    server.put("httproutes", route("last"));
    await until(() => store.has("HTTPRoute a/last"));
    assert.deepEqual(opened, []);
  });

  it("holds a route that a restore of etcd brings back, while it still has a later version of the guard", async () => {
    const { server, store, opened } = cluster;
    server.put("httpfilters", filter("login", ["admin"]));
    server.put("httproutes", route("admin"));
    const restore = server.backUp();
    server.remove("httproutes", "a/admin");
    server.put("httpfilters", filter("login", ["other"]));
    await cluster.start();
    const allow = server.intercept(({ path, headers }) =>
      path.endsWith("/httpfilters") && !headers.accept?.includes("Metadata") ? { status: 500 } : undefined,
    );
    server.cut("reset");
    restore();
    await until(() => asked("httpfilters").filter(({ headers }) => headers.accept?.includes("Metadata")).length > 1);
    await askedAgain("httpfilters");
    allow();
    await until(() => store.has("HTTPRoute a/admin"));
    assert.deepEqual(opened, []);
  });

  it("holds a route while its guard waits for the data of a Secret", async () => {
    const { server, store, opened } = cluster;
    server.put("secrets", { metadata: { name: "users", namespace: "a" }, data: { password: "eA==" } });
    await cluster.start({
      dataRefsOf: ({ kind, object }) => (kind === "HTTPFilter" && object ? [{ kind: "Secret", key: "a/users" }] : []),
    });
    const allow = refuse("secrets");
    server.put("httpfilters", filter("admin"));
    server.put("httproutes", route("admin"));
    await askedAgain("secrets");
    allow();
    await until(() => store.has("HTTPRoute a/admin"));
    assert.deepEqual(opened, []);
  });

  it("holds a route until it has the labels by which a guard selects its Service", async () => {
    const { server, store } = cluster;
    const metadata = { name: "app", namespace: "a" };
    server.put("services", { metadata });
    server.put("httpfilters", {
      metadata,
      spec: {
        basicAuth: { usersFrom: { name: "users" } },
        targetSelectors: [{ kind: "Service", matchLabels: { a: "b" } }],
      },
    });
    await cluster.start();
    server.silence("services");
    server.put("services", { metadata: { ...metadata, labels: { a: "b" } } });
    server.put("httproutes", route("admin"));
    await until(() => store.has("HTTPRoute a/admin"));
    assert.deepEqual(store.get("Service a/app")?.metadata.labels, { a: "b" });
  });

  const grant = {
    metadata: { name: "all", namespace: "a" },
    spec: { from: [{ group: "", kind: "HTTPRoute", namespace: "b" }], to: [{ group: "", kind: "Service" }] },
  };
  const labelled = { metadata: { name: "a", labels: { shared: "yes" } } };
  const admissions = {
    "a ReferenceGrant": {
      plural: "referencegrants",
      object: grant,
      withdraw: () => cluster.server.remove("referencegrants", "a/all"),
      isInEffect: () => cluster.store.has("ReferenceGrant a/all"),
    },
    "the label of a namespace": {
      plural: "namespaces",
      object: labelled,
      withdraw: () => cluster.server.put("namespaces", { metadata: { name: "a" } }),
      isInEffect: () => cluster.store.get("Namespace a")?.metadata.labels?.["shared"] === "yes",
    },
  };
  for (const [name, { plural, object, withdraw, isInEffect }] of Object.entries(admissions)) {
    it(`holds ${name}, which may admit a route, until it has the guards that were stored before`, async () => {
      const { server, store } = cluster;
      cluster.install("ReferenceGrant")();
      await cluster.start();
      server.silence("httpfilters");
      server.put("httpfilters", filter("admin"));
      server.put(plural, object);
      await until(isInEffect);
      assert.ok(store.has("HTTPFilter a/admin"));
    });

    it(`keeps a guard until it has seen that ${name} was removed before`, async () => {
      const { server, store } = cluster;
      cluster.install("ReferenceGrant")();
      server.put("httpfilters", filter("admin"));
      server.put(plural, object);
      await cluster.start();
      await until(() => server.watches(plural) === 1);
      server.silence(plural);
      withdraw();
      server.remove("httpfilters", "a/admin");
      await until(() => !store.has("HTTPFilter a/admin"));
      assert.ok(!isInEffect());
    });
  }

  it("holds a route until a kind of guards is read whose CRD was just installed", async () => {
    const { server, store, opened } = cluster;
    cluster.withdraw("HTTPFilter");
    await cluster.start();
    const discover = cluster.install("HTTPFilter");
    server.put("httpfilters", filter("admin"));
    server.put("httproutes", route("admin"));
    await askedAgain("httpfilters");
    discover();
    await until(() => store.has("HTTPRoute a/admin"));
    assert.deepEqual(opened, []);
  });

  it("starts with the guard of a route that was created between two lists", async () => {
    const { server, opened, store } = cluster;
    const allow = refuse("httproutes");
    const started = cluster.start();
    await until(() => server.watches("httpfilters") === 1);
    server.silence("httpfilters");
    server.put("httpfilters", filter("admin"));
    server.put("httproutes", route("admin"));
    allow();
    await started;
    assert.deepEqual([opened, store.has("HTTPRoute a/admin")], [[], true]);
  });

  it("passes endpoints, new guards and deletions while routes wait", async () => {
    const { server, store } = cluster;
    server.put("httpfilters", filter("old"));
    server.put("httproutes", route("old"));
    await cluster.start();
    refuse("httpfilters");
    server.put("httproutes", route("new"));
    server.put("httproutes", route("old", "edited.example"));
    server.remove("httproutes", "a/old");
    server.put("endpointslices", { metadata: { name: "app", namespace: "a" }, addressType: "IPv4" });
    server.put("httpfilters", filter("other"));
    await until(
      () => store.has("EndpointSlice a/app") && store.has("HTTPFilter a/other") && !store.has("HTTPRoute a/old"),
    );
    assert.equal(store.has("HTTPRoute a/new"), false);
  });

  it("passes new routes while the deletion of a guard waits", async () => {
    const { server, store } = cluster;
    for (const name of ["old", "new"]) server.put("httpfilters", filter(name));
    await cluster.start();
    refuse("grpcroutes");
    server.remove("httpfilters", "a/old");
    await askedAgain("grpcroutes");
    server.put("httproutes", route("new"));
    await until(() => store.has("HTTPRoute a/new"));
    assert.equal(store.has("HTTPFilter a/old"), true);
  });

  it("reads no other routes and no guards of other namespaces for a route, and nothing for a status", async () => {
    const { server, store } = cluster;
    for (let n = 0; n < 600; n++) {
      server.put("httpfilters", { ...filter("other"), metadata: { name: `other-${n}`, namespace: "b" } });
      server.put("httproutes", route(`other-${n}`));
    }
    await cluster.start();
    server.requests.length = 0;
    server.put("httproutes", route("new"));
    await until(() => store.has("HTTPRoute a/new"));
    server.put("httproutes", { ...route("new"), status: { parents: [] } });
    await until(() => JSON.stringify(store.get("HTTPRoute a/new")).includes("parents"));
    assert.deepEqual(
      [...asked("httpfilters"), ...asked("httproutes")].map(({ path, query }) => [path, query.get("fieldSelector")]),
      [
        ["/apis/config.aether.io/v1/namespaces/a/httpfilters", null],
        ["/apis/gateway.networking.k8s.io/v1/namespaces/a/httproutes", "metadata.name=new"],
      ],
    );
  });

  it("opens no route that was never open, whatever happens to the watches", async function () {
    this.timeout(60_000);
    const { server, store, opened } = cluster;
    await cluster.start();
    const plural = fc.constantFrom("httpfilters", "httproutes");
    const step = fc.oneof(
      { weight: 4, arbitrary: fc.record({ kind: fc.constant("toggle" as const), n: fc.nat({ max: 2 }) }) },
      fc.record({ kind: fc.constant("silence" as const), plural }),
      fc.record({ kind: fc.constantFrom("cut" as const, "settle" as const) }),
    );
    // One guard has all routes as its targets, so that its edits both gain and lose some.
    const names = new Set<string>();
    const guard = () =>
      names.size > 0 ? server.put("httpfilters", filter("all", [...names])) : server.remove("httpfilters", "a/all");
    const isRead = (name: string) => store.has(`HTTPRoute a/${name}`) === names.has(name);
    const runs = fc.asyncProperty(fc.array(step, { minLength: 5, maxLength: 12 }), async (steps) => {
      for (const one of steps) {
        if (one.kind === "silence") server.silence(one.plural);
        else if (one.kind === "cut") server.cut("reset");
        else if (one.kind !== "toggle") await cluster.roundTrip();
        else if (names.delete(`r${one.n}`)) {
          server.remove("httproutes", `a/r${one.n}`);
          guard();
        } else {
          names.add(`r${one.n}`);
          guard();
          server.put("httproutes", route(`r${one.n}`));
        }
      }
      cluster.install("HTTPRoute", "other version")();
      cluster.install("HTTPFilter", "other version")();
      await until(() => ["r0", "r1", "r2"].every(isRead));
      assert.deepEqual(opened, []);
    });
    await fc.assert(runs, { numRuns: Number(process.env["FUZZ_RUNS"] ?? 25), seed: 1, endOnFailure: true });
  });
});
