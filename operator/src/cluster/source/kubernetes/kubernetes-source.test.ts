import assert from "node:assert/strict";
import type { KindName } from "@gatewright/crd-types";
import { type ApiServer, createSelectedNamespaces, type ServedKind } from "../../kubernetes/index.ts";
import {
  connectPlainly,
  createRecorder,
  type HttpServer,
  startHttpServer,
  statusOf,
} from "../../kubernetes/testing/index.ts";
import { until } from "../../../../../test/support/wait.ts";
import { silentLogger } from "../../../core/lib/index.ts";
import type { Change } from "../../../core/store/index.ts";
import { createKubernetesSource, type KubernetesSource, type KubernetesSourceOptions } from "./kubernetes-source.ts";

const group = "gateway.networking.k8s.io";
const routes = { group, versions: ["v1beta1", "v1"], kind: "HTTPRoute", plural: "httproutes", namespaced: true };
const secrets = { group: "", versions: ["v1"], kind: "Secret", plural: "secrets", namespaced: true };
const classes = { group, versions: ["v1"], kind: "GatewayClass", plural: "gatewayclasses", namespaced: false };
const resources = [routes, secrets, classes];
const pods = { group: "", versions: ["v1"], kind: "Pod", plural: "pods", namespaced: true };
const xbackends = {
  ...pods,
  group: "gateway.networking.x-k8s.io",
  versions: ["v1alpha1"],
  kind: "XBackend",
  plural: "xbackends",
};

const route = (name: string, hostname = "a.example") => ({
  metadata: { name, namespace: "a", generation: 1 },
  spec: { hostnames: [hostname] },
});

const clock = {
  after: (ms: number, action: () => void) => {
    const timer = setTimeout(action, Math.min(ms, 10));
    return () => clearTimeout(timer);
  },
};

describe("createKubernetesSource()", () => {
  let server: HttpServer;
  let api: ApiServer;
  let source: KubernetesSource;

  beforeEach(async () => {
    server = await startHttpServer();
    for (const resource of resources) server.serve(resource);
    api = connectPlainly(server.url);
  });
  afterEach(async () => {
    source.close();
    api.close();
    await server.close();
  });

  /** The result of discovery, set by the test. */
  function makeServed() {
    const served = new Map<KindName, ServedKind>();
    const listeners = new Set<() => void>();
    const set = (kind: KindName, version: string | undefined) => {
      const resource = [...resources, pods, xbackends].find((one) => one.kind === kind);
      assert.ok(resource !== undefined);
      if (version === undefined) served.delete(kind);
      else served.set(kind, { group: resource.group, version, plural: resource.plural });
      for (const listener of listeners) listener();
    };
    for (const { kind } of resources) set(kind as KindName, "v1");
    const onChange = (listener: () => void) => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    };
    return { served: () => served, onChange, set };
  }

  function start(options: Partial<KubernetesSourceOptions> = {}) {
    const recorder = createRecorder();
    const served = makeServed();
    const store = new Map<string, Change["object"]>();
    const changes: Change[] = [];
    let synced = 0;
    let storeAtSync: readonly string[] = [];
    source = createKubernetesSource({
      api,
      served,
      logger: recorder.logger,
      clock,
      onChanges: (batch) => {
        for (const change of batch) {
          changes.push(change);
          const name = `${change.kind} ${change.key}`;
          if (change.object === undefined) store.delete(name);
          else store.set(name, change.object);
        }
      },
      onSynced: () => {
        synced++;
        storeAtSync = [...store.keys()].toSorted();
      },
      ...options,
    });
    source.start();
    return { recorder, served, store, changes, synced: () => synced, storeAtSync: () => storeAtSync };
  }

  it("reports objects of all kinds, and then that it is synced", async () => {
    server.put("httproutes", route("one"));
    server.put("secrets", {
      metadata: { name: "s", namespace: "a" },
      type: "kubernetes.io/tls",
      data: { "tls.key": "eA==" },
    });
    server.put("gatewayclasses", { metadata: { name: "c" }, spec: { controllerName: "example.com/x" } });
    const { store, synced, storeAtSync } = start();
    await until(() => synced() === 1);
    assert.deepEqual(storeAtSync(), ["GatewayClass c", "HTTPRoute a/one", "Secret a/s"]);
    server.put("httproutes", route("one", "b.example"));
    server.remove("gatewayclasses", "c");
    await until(() => store.size === 2);
    await until(() => JSON.stringify(store.get("HTTPRoute a/one")).includes("b.example"));
    server.compact();
    server.cut("reset");
    server.put("httproutes", route("two"));
    await until(() => store.has("HTTPRoute a/two"));
    assert.equal(synced(), 1);
    assert.equal(source.isSynced(), true);
    const state = source.state().get("HTTPRoute");
    assert.deepEqual([state?.isListed, state?.objects, state?.lists, state?.skipped], [true, 2, 2, 0]);
  });

  it("watches pods only while an XBackend selects some, and keeps little of them", async () => {
    const metadata = { name: "x", namespace: "a", labels: { app: "x" } };
    const backend = (spec: object) => server.put("xbackends", { metadata, spec: { port: { number: 80 }, ...spec } });
    for (const resource of [pods, xbackends]) server.serve(resource);
    const spec = { containers: [{ name: "main", env: [{ name: "PASSWORD", value: "secret" }] }] };
    server.put("pods", { metadata, spec, status: { podIP: "10.0.0.1" } });
    server.put("pods", { metadata: { ...metadata, name: "done" }, status: { podIP: "10.0.0.2", phase: "Succeeded" } });
    backend({ type: "EndpointSelector", endpointSelector: { matchLabels: { app: "x" } } });
    const served = makeServed();
    served.set("Pod", "v1");
    served.set("XBackend", "v1alpha1");
    const { store, synced, storeAtSync } = start({ served });
    await until(() => synced() === 1);
    assert.deepEqual(storeAtSync(), ["Pod a/x", "XBackend a/x"]);
    assert.deepEqual(store.get("Pod a/x"), { apiVersion: "v1", kind: "Pod", metadata, status: { podIP: "10.0.0.1" } });
    backend({ type: "ExternalHostname", externalHostname: { hostname: "x.example" } });
    await until(() => !store.has("Pod a/x"));
    assert.equal(source.state().has("Pod"), false);
  });

  describe("with an object that refers to the data of a Secret", () => {
    const secret = (password: string) => ({ metadata: { name: "users", namespace: "a" }, data: { password } });
    const dataRefsOf = ({ key, object }: Change) =>
      key === "a/referrer" && object ? [{ kind: "Secret", key: "a/users" } as const] : [];

    it("has the data before the object, follows it, and keeps none without the reference", async () => {
      server.put("secrets", secret("Zmlyc3Q="));
      const { store, synced, changes } = start({ dataRefsOf });
      const stored = () => JSON.stringify(store.get("Secret a/users"));
      await until(() => synced() === 1);
      assert.doesNotMatch(stored(), /password/);
      server.put("httproutes", route("referrer"));
      await until(() => store.has("HTTPRoute a/referrer"));
      assert.deepEqual(
        changes.map(({ kind }) => kind),
        ["Secret", "Secret", "HTTPRoute"],
      );
      assert.match(stored(), /Zmlyc3Q=/);
      server.put("secrets", secret("c2Vjb25k"));
      await until(() => stored().includes("c2Vjb25k"));
      server.remove("httproutes", "a/referrer");
      await until(() => !store.has("HTTPRoute a/referrer"));
      server.put("secrets", secret("dGhpcmQ="));
      await until(() => !stored().includes("password"));
    });

    it("never leaves the previous data in effect, whatever the next version holds", async () => {
      server.put("secrets", secret("Zmlyc3Q="));
      server.put("httproutes", route("referrer"));
      const { store } = start({ dataRefsOf });
      const stored = () => JSON.stringify(store.get("Secret a/users") ?? {});
      await until(() => stored().includes("Zmlyc3Q="));
      server.put("secrets", { ...secret(""), data: { password: "c2Vjb25k", note: "" } });
      await until(() => stored().includes("c2Vjb25k"));
      server.put("secrets", { ...secret(""), data: { password: 7 } });
      await until(() => stored().includes("unread"));
      assert.doesNotMatch(stored(), /c2Vjb25k/);
    });

    it("is synced only when it has both", async () => {
      server.put("secrets", secret("Zmlyc3Q="));
      server.put("httproutes", route("referrer"));
      let atSync = "";
      const { store } = start({ dataRefsOf, onSynced: () => (atSync = JSON.stringify([...store])) });
      await until(() => atSync !== "");
      assert.match(atSync, /Zmlyc3Q=/);
      assert.match(atSync, /referrer/);
    });
  });

  it("passes a namespace only when all its kinds are read, and removes it when it loses the label", async () => {
    server.serve({ group: "", versions: ["v1"], kind: "Namespace", plural: "namespaces", namespaced: false });
    server.put("namespaces", { metadata: { name: "own" } });
    server.put("namespaces", { metadata: { name: "a", labels: { edge: "true" } } });
    server.put("httproutes", route("one"));
    server.put("httproutes", { ...route("two"), metadata: { name: "two", namespace: "b" } });
    server.put("secrets", { metadata: { name: "s", namespace: "a" } });
    const allow = server.intercept(({ path }) => (path.endsWith("/a/secrets") ? { status: 403 } : undefined));
    const label = { name: "edge", value: "true" };
    const namespaces = createSelectedNamespaces({ api, logger: silentLogger, own: "own", names: [], label, clock });
    try {
      const { store, synced } = start({ namespaces });
      await until(() => synced() === 1 && server.watches("httproutes") === 2);
      assert.deepEqual([[...store.keys()], namespaces.list()], [[], ["own"]]);
      allow();
      await until(() => store.size > 1);
      assert.deepEqual([...store.keys()].toSorted(), ["HTTPRoute a/one", "Secret a/s"]);
      server.put("namespaces", { metadata: { name: "a" } });
      await until(() => store.size === 0 && server.watches("httproutes") === 1);
      assert.ok(server.requests.every(({ path }) => path !== "/api/v1/secrets"));
    } finally {
      namespaces.close();
    }
  });

  it("does not request Helm's Secrets, but those with passwords", async () => {
    const { synced } = start();
    await until(() => synced() === 1);
    const asked = server.requests.filter(({ path }) => path.endsWith("/secrets"));
    assert.ok(asked.every(({ query }) => query.get("fieldSelector")?.includes("type!=helm.sh/release.v1")));
    assert.ok(asked.every(({ query }) => !query.get("fieldSelector")?.includes("basic-auth")));
  });

  it("is synced only after every kind was read, despite errors and missing permissions", async () => {
    const forbidden = server.intercept(({ path }) =>
      path.endsWith("/secrets") ? { status: 403, body: statusOf(403, "Forbidden", "secrets is forbidden") } : undefined,
    );
    const failing = server.intercept(({ path }) => (path.endsWith("/httproutes") ? { status: 500 } : undefined));
    server.put("httproutes", route("one"));
    const { recorder, store, synced } = start();
    await until(() => server.requests.filter(({ path }) => path.endsWith("/httproutes")).length > 3);
    await until(() => source.state().get("Secret")?.trouble?.kind === "forbidden");
    assert.equal(synced(), 0);
    failing();
    await until(() => store.has("HTTPRoute a/one"));
    assert.equal(synced(), 0, "Envoy would lose the certificates in Secrets");
    assert.equal(recorder.lines("warn").filter((line) => line.startsWith("Secret cannot be read")).length, 1);
    server.put("secrets", { metadata: { name: "s", namespace: "a" } });
    forbidden();
    await until(() => synced() === 1);
    assert.ok(store.has("Secret a/s"));
  });

  it("passes on objects that violate our schema, and logs them", async () => {
    server.put("httproutes", route("one"));
    server.put("httproutes", route("two", "not a host!"));
    server.put("secrets", { metadata: { name: "s", namespace: "a" }, data: { "tls.key": 42 } });
    const { recorder, store, synced } = start();
    await until(() => synced() === 1);
    assert.deepEqual([...store.keys()].toSorted(), ["HTTPRoute a/one", "HTTPRoute a/two", "Secret a/s"]);
    server.put("httproutes", route("one", "neither!"));
    await until(() => recorder.lines("warn").length === 3);
    assert.equal(source.state().get("HTTPRoute")?.skipped, 2);
    assert.match(recorder.lines("warn")[2] ?? "", /^HTTPRoute a\/one has fields that Gatewright cannot read/);
    await until(() => JSON.stringify(store.get("HTTPRoute a/one")).includes("neither!"));
    assert.partialDeepStrictEqual(store.get("HTTPRoute a/one"), { unread: [{ field: "spec.hostnames[0]" }] });
    server.put("httproutes", route("two"));
    server.remove("httproutes", "a/one");
    await until(() => !store.has("HTTPRoute a/one"));
    assert.equal(source.state().get("HTTPRoute")?.skipped, 0);
  });

  it("limits the log if no object is valid", async () => {
    for (let i = 0; i < 100; i++) server.put("httproutes", route(`r${i}`, "not a host!"));
    const { recorder, synced } = start();
    await until(() => synced() === 1);
    assert.equal(source.state().get("HTTPRoute")?.skipped, 100);
    assert.equal(recorder.lines("warn").length, 21);
  });

  it("follows kinds that are added, removed or change their version", async () => {
    server.put("httproutes", route("one"));
    const { served, store, changes, synced } = start();
    await until(() => synced() === 1);
    served.set("HTTPRoute", "v1beta1");
    await until(() => server.requests.some(({ path, query }) => path.includes("v1beta1") && query.has("watch")));
    assert.equal(changes.length, 1);
    assert.equal(source.state().get("HTTPRoute")?.version, "v1beta1");
    served.set("HTTPRoute", undefined);
    assert.equal(store.size, 0);
    assert.equal(source.state().has("HTTPRoute"), false);
    await until(() => server.watches("httproutes") === 0);
    served.set("HTTPRoute", "v1");
    await until(() => store.size === 1);
  });

  it("keeps objects while their kind returns 404, and drops them when discovery no longer lists it", async () => {
    server.put("httproutes", route("one"));
    const { served, store, synced } = start();
    await until(() => synced() === 1);
    server.withdraw("httproutes");
    await until(() => source.state().get("HTTPRoute")?.trouble?.kind === "missing");
    assert.equal(store.size, 1);
    served.set("HTTPRoute", undefined);
    assert.equal(store.size, 0);
  });

  it("is synced if no known kind is served", async () => {
    const { served } = start();
    for (const { kind } of resources) served.set(kind as KindName, undefined);
    await until(() => source.isSynced());
  });
});
