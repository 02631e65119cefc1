import assert from "node:assert/strict";
import { until } from "../../../../../test/support/wait.ts";
import { filterMarkerIn } from "./confirmation.ts";
import { filter, route, startCluster, type TestCluster } from "./testing/cluster.ts";

type Variant = { readonly weight?: number; readonly rule?: object; readonly labels?: Record<string, string> };

const canary = ({ weight = 1, rule, labels = {} }: Variant) => ({
  metadata: { name: "canary", namespace: "a", labels },
  spec: { rules: [{ backendRefs: [{ name: "app", port: 80, weight }], ...rule }] },
});
const timeouts = (request: string): Variant => ({ rule: { timeouts: { request, backendRequest: "5s" } } });
const headers = [{ type: "ResponseHeaderModifier", responseHeaderModifier: { remove: ["secret"] } }];

describe("the confirmation of a change", () => {
  let cluster: TestCluster;
  beforeEach(async () => void (cluster = await startCluster()));
  afterEach(() => cluster.close());

  const asked = (plural: string) => cluster.server.requests.filter(({ path }) => path.includes(`/${plural}`));
  const listsOf = (kind: "HTTPFilter" | "Namespace" | "Secret") => cluster.source().state().get(kind)?.lists;
  const selecting = (kind: string) => ({
    ...filter("selecting"),
    spec: {
      ...filter("selecting").spec,
      targetSelectors: [{ kind, matchExpressions: [{ key: "tier", operator: "Exists" }] }],
    },
  });
  const start: TestCluster["start"] = async (options) => {
    await cluster.start(options);
    await until(() => cluster.server.watches() === cluster.source().state().size);
  };
  async function apply(kind: string, object: Parameters<TestCluster["server"]["put"]>[1]): Promise<void> {
    cluster.server.requests.length = 0;
    const { name, resourceVersion } = cluster.server.put(`${kind.toLowerCase()}s`, object).metadata;
    await until(() => cluster.store.get(`${kind} a/${name}`)?.metadata.resourceVersion === resourceVersion);
  }

  const edits: readonly (readonly [string, Variant, Variant, boolean])[] = [
    ["another positive weight", { weight: 10 }, { weight: 20 }, false],
    ["a valid timeout", {}, timeouts("9s"), false],
    ["a label that no guard selects", { labels: { chart: "1" } }, { labels: { chart: "2" } }, false],
    ["a weight that was 0", { weight: 0 }, { weight: 1 }, true],
    ["a repaired timeout", timeouts("1s"), timeouts("9s"), true],
    ["a weight and a header", { rule: { filters: headers } }, { weight: 2 }, true],
    ["a label that a guard selects", { labels: { tier: "1" } }, {}, true],
    ["the label of a public route", {}, { labels: { "gatewright.dev/public": "true" } }, true],
  ];
  for (const [edit, before, after, waits] of edits)
    it(`reads ${waits ? "the guards" : "nothing"} for ${edit}`, async () => {
      cluster.server.put("httpfilters", selecting("HTTPRoute"));
      cluster.server.put("httproutes", canary(before));
      await start();
      await apply("HTTPRoute", canary(after));
      assert.equal(asked("httpfilters").length > 0, waits);
    });

  it("reads all routes for a Gateway's label only if a guard selects it", async () => {
    const gateway = (labels: object, port: number) => ({
      metadata: { name: "web", namespace: "a", labels },
      spec: { gatewayClassName: "ours", listeners: [{ name: "http", protocol: "HTTP", port }] },
    });
    cluster.install("Gateway")();
    cluster.server.put("httpfilters", selecting("Gateway"));
    cluster.server.put("gateways", gateway({ chart: "1", tier: "1" }, 80));
    await start();
    await apply("Gateway", gateway({ chart: "2", tier: "1" }, 81));
    assert.equal(asked("httproutes").length, 0);
    await apply("Gateway", gateway({ chart: "2" }, 81));
    assert.equal(asked("httproutes").length, 1);
  });

  for (const [how, methods] of [
    ["works", ["PATCH"]],
    ["is forbidden", ["PATCH", "GET"]],
    ["does not arrive", ["PATCH", "GET"]],
  ] as const)
    it(`finds a guard among many filters if the write to the marker ${how}`, async () => {
      const { server, opened } = cluster;
      for (let n = 0; n < 150; n++) server.put("httpfilters", filter(`other-${n}`));
      server.intercept(({ method }) => {
        if (method !== "PATCH") return undefined;
        return how === "is forbidden"
          ? { status: 403 }
          : { status: 200, body: server.put("httpfilters", filterMarkerIn("own")) };
      });
      await start({ markerNamespace: "own" });
      if (how !== "works") server.silence("httpfilters");
      server.put("httpfilters", filter("admin"));
      await apply("HTTPRoute", route("admin"));
      const requests = asked("httpfilters").filter(({ query }) => !query.has("watch"));
      assert.deepEqual([opened, requests.map(({ method }) => method)], [[], methods]);
    });

  /** Answers so many lists of HTTPFilters with the present state, in which there are none. */
  function delayLists(times: number): void {
    const resourceVersion = cluster.source().state().get("HTTPFilter")?.listedVersion;
    let left = times;
    cluster.server.intercept(({ path, query }) =>
      path.endsWith("/httpfilters") && !query.has("watch") && left-- > 0
        ? { status: 200, body: { metadata: { resourceVersion }, items: [] } }
        : undefined,
    );
  }

  for (const [watch, times] of [
    ["works", 3],
    ["is silent", 3],
    ["is silent", 30],
  ] as const)
    it(`takes ${times} late lists neither for a restore nor for the lack of a guard, if the watch ${watch}`, async () => {
      const { server, opened } = cluster;
      await start();
      delayLists(times);
      if (watch === "is silent") server.silence("httpfilters");
      server.put("httpfilters", filter("admin"));
      await cluster.roundTrip();
      await apply("HTTPRoute", route("admin"));
      assert.deepEqual([opened, listsOf("Secret")], [[], 1]);
    });

  it("loses no guard to a late list after a broken watch", async () => {
    const lost: string[] = [];
    await start({
      onArrival: (changes) => lost.push(...changes.flatMap(({ key, object }) => (object ? [] : key))),
    });
    await apply("HTTPFilter", filter("admin"));
    delayLists(2);
    cluster.server.cut("reset");
    await until(() => cluster.server.watches("httpfilters") === 1);
    assert.deepEqual([lost, listsOf("HTTPFilter")], [[], 4]);
  });

  it("waits only once for a bookmark that does not come, and lists a large kind in its place", async () => {
    const { server, store } = cluster;
    for (let n = 0; n < 600; n++) server.put("namespaces", { metadata: { name: `other-${n}` } });
    for (const name of ["one", "two"]) server.put("httpfilters", filter(name));
    await start();
    let waits = 0;
    server.intercept(({ query }) =>
      Number(query.get("timeoutSeconds") ?? 10) < 10 && ++waits ? { status: 200, body: "" } : undefined,
    );
    for (const name of ["one", "two"]) {
      server.remove("httpfilters", `a/${name}`);
      await until(() => !store.has(`HTTPFilter a/${name}`));
    }
    assert.deepEqual([waits, listsOf("Namespace")], [1, 3]);
  });
});
