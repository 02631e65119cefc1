import assert from "node:assert/strict";
import { until } from "../../../../../test/support/wait.ts";
import { filter, route, startCluster, type TestCluster } from "./testing/cluster.ts";

describe("the freshness of a source", () => {
  let cluster: TestCluster;
  beforeEach(async () => void (cluster = await startCluster()));
  afterEach(() => cluster.close());

  const view = () => cluster.source().freshness.view();
  const beatUntil = (kind: "current" | "stale") =>
    until(() => {
      cluster.beat();
      return view().kind === kind;
    });

  it("turns stale at the third beat if the API server does not respond, and lists again when it does", async () => {
    const { server, store } = cluster;
    await cluster.start();
    let changes = 0;
    cluster.source().freshness.onChange(() => changes++);
    const hanging: (() => void)[] = [];
    const reconnect = server.intercept(() => ({ raw: (response) => void hanging.push(() => response.destroy()) }));
    server.silence("httproutes");
    server.put("httproutes", route("missed"));
    const views = [1, 2, 3].map(() => {
      cluster.beat();
      return `${view().kind} ${cluster.source().freshness.isUntroubled()}`;
    });
    assert.deepEqual(views, ["current true", "current false", "stale false"]);
    assert.partialDeepStrictEqual(view(), { reason: "the API server does not answer" });
    await until(() => hanging.length > 0);
    reconnect();
    cluster.pass(10_000);
    for (const end of hanging) end();
    await beatUntil("current");
    await until(() => store.has("HTTPRoute a/missed"));
    assert.ok(changes >= 2);
  });

  it("turns stale while one kind cannot be read, and names it", async () => {
    const { server } = cluster;
    await cluster.start();
    const allow = server.intercept(({ path }) => (path.endsWith("/secrets") ? { status: 500 } : undefined));
    server.cut("reset");
    await until(() => {
      cluster.beat();
      return JSON.stringify(view()).includes("Secret cannot be read: 500");
    });
    allow();
    await beatUntil("current");
  });

  it("finds a guard that a silent watch has missed", async () => {
    await cluster.start();
    cluster.server.silence("httpfilters");
    cluster.server.put("httpfilters", filter("missed"));
    cluster.beat();
    await until(() => cluster.store.has("HTTPFilter a/missed"));
  });

  it("lists all kinds again if the API server has gone back, although no watch has ended", async () => {
    const { server, store } = cluster;
    const restore = server.backUp();
    server.put("httproutes", route("lost"));
    await cluster.start();
    restore();
    cluster.beat();
    await until(() => !store.has("HTTPRoute a/lost"));
  });
});
