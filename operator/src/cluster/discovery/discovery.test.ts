import assert from "node:assert/strict";
import type { KindName } from "@gatewright/crd-types";
import type { ApiServer } from "../kubernetes/index.ts";
import {
  connectPlainly,
  createRecorder,
  type HttpServer,
  startHttpServer,
  statusOf,
} from "../kubernetes/testing/index.ts";
import { until } from "../../../../test/support/wait.ts";
import { createDiscovery, type Discovery, type DiscoveryOptions } from "./discovery.ts";

const group = "gateway.networking.k8s.io";
const routes = { group, versions: ["v1beta1", "v1"], kind: "HTTPRoute", plural: "httproutes", namespaced: true };
const grants = { group, versions: ["v1beta1"], kind: "ReferenceGrant", plural: "referencegrants", namespaced: true };
const secrets = { group: "", versions: ["v1"], kind: "Secret", plural: "secrets", namespaced: true };
const definitions = {
  group: "apiextensions.k8s.io",
  versions: ["v1"],
  kind: "CustomResourceDefinition",
  plural: "customresourcedefinitions",
  namespaced: false,
};
const kinds: readonly KindName[] = ["HTTPRoute", "ReferenceGrant", "Secret", "ListenerSet"];

describe("createDiscovery()", () => {
  let server: HttpServer;
  let api: ApiServer;
  let discovery: Discovery;

  beforeEach(async () => {
    server = await startHttpServer();
    for (const resource of [routes, grants, secrets, definitions]) server.serve(resource);
    api = connectPlainly(server.url);
  });
  afterEach(async () => {
    discovery.close();
    api.close();
    await server.close();
  });

  function make(options: Partial<DiscoveryOptions> = {}) {
    const recorder = createRecorder();
    discovery = createDiscovery({
      api,
      kinds,
      logger: recorder.logger,
      // Tests of regular probes set their own interval.
      intervalMs: 1e9,
      clock: {
        after: (ms, action) => {
          const timer = setTimeout(action, ms > 1e6 ? 1e6 : Math.min(ms, 10));
          return () => clearTimeout(timer);
        },
      },
      ...options,
    });
    let changes = 0;
    discovery.onChange(() => changes++);
    return { recorder, changes: () => changes };
  }

  const served = () => Object.fromEntries([...discovery.served()].map(([kind, { version }]) => [kind, version]));
  const all = { HTTPRoute: "v1", ReferenceGrant: "v1beta1", Secret: "v1" };

  for (const form of ["aggregated", "by group"] as const) {
    it(`finds kinds in the newest version that both sides support (${form})`, async () => {
      server.discovery = form;
      const { changes } = make();
      await discovery.start();
      assert.deepEqual(served(), all);
      assert.equal(changes(), 1);
      assert.deepEqual(discovery.served().get("HTTPRoute"), { group, version: "v1", plural: "httproutes" });
    });

    it(`notices new kinds and versions (${form})`, async () => {
      server.discovery = form;
      const { recorder, changes } = make();
      await discovery.start();
      server.serve({ ...grants, versions: ["v1", "v1beta1"] });
      server.serve({ ...routes, versions: ["v1"], kind: "ListenerSet", plural: "listenersets" });
      await discovery.probe();
      assert.deepEqual(served(), { ...all, ReferenceGrant: "v1", ListenerSet: "v1" });
      assert.equal(changes(), 2);
      assert.deepEqual(recorder.lines("info"), [
        "reading ReferenceGrant in another version",
        "the API server now serves ListenerSet",
      ]);
    });
  }

  it("needs two requests with aggregated discovery", async () => {
    make();
    await discovery.start();
    const paths = server.requests.map(({ path }) => path).filter((path) => !path.includes("customresource"));
    assert.deepEqual(paths, ["/api", "/apis", `/apis/${group}/v1/listenersets`]);
  });

  it("waits for a starting server without treating its missing kinds as removed", async () => {
    server.withdraw("httproutes");
    const stop = server.intercept(({ path }) =>
      path.endsWith("/httproutes") ? { status: 503, body: statusOf(503, "ServiceUnavailable", "starting") } : undefined,
    );
    const { recorder } = make();
    const start = discovery.start();
    await until(() => server.requests.filter(({ path }) => path === "/apis").length >= 3);
    assert.deepEqual(served(), {});
    assert.equal(recorder.lines("warn").length, 1);
    assert.match(discovery.state().problem ?? "", /httproutes are answered by 503/);
    stop();
    server.serve(routes);
    await start;
    assert.deepEqual(served(), all);
    assert.equal(discovery.state().problem, undefined);
  });

  it("finds kinds at the start that discovery does not list", async () => {
    server.intercept(({ path }) =>
      path === "/apis" ? { status: 200, body: { kind: "APIGroupDiscoveryList" } } : undefined,
    );
    make();
    await discovery.start();
    assert.deepEqual(served(), { HTTPRoute: "v1", Secret: "v1" });
  });

  it("starts without kinds that it may not read", async () => {
    server.withdraw("httproutes");
    server.intercept(({ path }) => (path.endsWith("/httproutes") ? { status: 403 } : undefined));
    make();
    await discovery.start();
    assert.deepEqual(served(), { ReferenceGrant: "v1beta1", Secret: "v1" });
  });

  it("keeps all kinds while the server is down or returns nonsense", async () => {
    const { changes } = make();
    await discovery.start();
    for (const reply of [
      { status: 503 },
      { status: 403 },
      { status: 429, headers: { "retry-after": "1" } },
      { raw: (response: { destroy: () => void }) => response.destroy() },
    ]) {
      const stop = server.intercept(({ path }) => (path === "/apis" ? reply : undefined));
      for (let round = 0; round < 5; round++) await discovery.probe();
      stop();
    }
    assert.deepEqual(served(), all);
    assert.equal(changes(), 1);
  });

  it("keeps a group that is missing briefly, or while its kinds still respond", async () => {
    make();
    await discovery.start();
    const empty = { status: 200, body: { kind: "APIGroupDiscoveryList", items: [] } };
    const stop = server.intercept(({ path }) => (path === "/apis" ? empty : undefined));
    for (let round = 0; round < 6; round++) await discovery.probe();
    assert.deepEqual(served(), all);
    const unavailable = server.intercept(({ path }) =>
      path.startsWith("/apis/gateway") ? { status: 503 } : undefined,
    );
    for (let round = 0; round < 6; round++) await discovery.probe();
    assert.deepEqual(served(), all);
    unavailable();
    stop();
    await discovery.probe();
    server.withdraw("httproutes");
    for (let round = 0; round < 2; round++) await discovery.probe();
    assert.deepEqual(served(), all);
    server.serve(routes);
    await discovery.probe();
    server.withdraw("httproutes");
    for (let round = 0; round < 2; round++) await discovery.probe();
    assert.deepEqual(served(), all);
  });

  it("keeps kinds of a stale version", async () => {
    make();
    await discovery.start();
    const versions = [{ version: "v1", freshness: "Stale" }];
    const body = { kind: "APIGroupDiscoveryList", items: [{ metadata: { name: group }, versions }] };
    server.intercept(({ path }) => (path === "/apis" ? { status: 200, body } : undefined));
    server.withdraw("httproutes");
    for (let round = 0; round < 6; round++) await discovery.probe();
    assert.equal(served()["HTTPRoute"], "v1");
  });

  it("removes a kind after several probes have missed it and it returns 404", async () => {
    const { recorder } = make();
    await discovery.start();
    server.withdraw("httproutes");
    for (let round = 0; round < 3; round++) await discovery.probe();
    assert.deepEqual(served(), { ReferenceGrant: "v1beta1", Secret: "v1" });
    assert.deepEqual(recorder.lines("warn"), ["the API server no longer serves HTTPRoute"]);
    server.serve(routes);
    await discovery.probe();
    assert.deepEqual(served(), all);
  });

  const requests = {
    group: "certificates.k8s.io",
    versions: ["v1"],
    kind: "CertificateSigningRequest",
    plural: "certificatesigningrequests",
    namespaced: false,
  };
  const bundles = {
    group: "certificates.k8s.io",
    versions: ["v1beta1", "v1"],
    kind: "ClusterTrustBundle",
    plural: "clustertrustbundles",
    namespaced: false,
  };
  const ofBundles = { kinds: ["Secret", "ClusterTrustBundle"] } as const;
  /** Requests other than those for discovery. */
  const askedForBundles = () => server.requests.filter(({ path }) => path.includes(bundles.plural));

  for (const form of ["aggregated", "by group"] as const)
    it(`requests no objects of a missing built-in kind, and finds the kind when it appears (${form})`, async () => {
      server.discovery = form;
      // The group always exists.
      server.serve(requests);
      make(ofBundles);
      await discovery.start();
      for (let round = 0; round < 5; round++) await discovery.probe();
      assert.deepEqual(served(), { Secret: "v1" });
      server.serve({ ...bundles, versions: ["v1beta1"] });
      await discovery.probe();
      assert.deepEqual(served(), { Secret: "v1", ClusterTrustBundle: "v1beta1" });
      server.serve(bundles);
      await discovery.probe();
      assert.deepEqual(served(), { Secret: "v1", ClusterTrustBundle: "v1" });
      server.withdraw(bundles.plural);
      for (let round = 0; round < 3; round++) await discovery.probe();
      assert.deepEqual(served(), { Secret: "v1" });
      assert.deepEqual(askedForBundles(), []);
    });

  it("finds a built-in kind that aggregated discovery does not list yet", async () => {
    server.serve(requests);
    server.serve({ ...bundles, versions: ["v1beta1"] });
    server.intercept(({ path }) =>
      path === "/apis" ? { status: 200, body: { kind: "APIGroupDiscoveryList" } } : undefined,
    );
    make(ofBundles);
    await discovery.start();
    assert.deepEqual(served(), { Secret: "v1", ClusterTrustBundle: "v1beta1" });
  });

  it("probes sooner while a kind may have been removed", async () => {
    server.serve(requests);
    server.serve(bundles);
    const pauses: number[] = [];
    const clock = {
      after: (ms: number) => {
        pauses.push(Math.round(ms));
        return () => undefined;
      },
    };
    make({ ...ofBundles, intervalMs: 30_000, random: () => 0.5, clock });
    await discovery.start();
    server.withdraw(bundles.plural);
    for (let round = 0; round < 3; round++) await discovery.probe();
    await until(() => pauses.length >= 4);
    assert.deepEqual(pauses.slice(-4), [30_000, 1_000, 4_000, 30_000]);
    assert.deepEqual(served(), { Secret: "v1" });
  });

  describe("optional fields", () => {
    const field = "Gateway.status.addresses.routability";
    const gateways = { group, versions: ["v1"], kind: "Gateway", plural: "gateways", namespaced: true };
    const path = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/gateways.gateway.networking.k8s.io";
    const definition = (properties: object) => ({
      apiVersion: "apiextensions.k8s.io/v1",
      kind: "CustomResourceDefinition",
      metadata: { name: "gateways.gateway.networking.k8s.io" },
      spec: {
        versions: [
          { name: "v1beta1", schema: { openAPIV3Schema: {} } },
          {
            name: "v1",
            schema: {
              openAPIV3Schema: {
                properties: { status: { properties: { addresses: { type: "array", items: { properties } } } } },
              },
            },
          },
        ],
      },
    });
    const absent = () => [...discovery.absentFields()].filter((name) => name === field);
    const reads = () => server.requests.filter((request) => request.path === path).length;
    const { plural } = definitions;
    let status = 200;

    async function start(properties: object) {
      server.serve(gateways);
      server.put(plural, definition(properties));
      server.intercept((request) => {
        if (request.path !== path) return undefined;
        const body = server.objects(plural).get("gateways.gateway.networking.k8s.io") ?? {};
        return { status, body: status === 200 ? body : statusOf(status, "Trouble", "no") };
      });
      const made = make({ kinds: ["Gateway"] });
      assert.deepEqual(absent(), [field]);
      await discovery.start();
      await until(() => server.watches(plural) === 1);
      return made;
    }

    it("finds a field, and reads the CRD again only after a change", async () => {
      status = 200;
      const { changes } = await start({ value: {} });
      assert.deepEqual(absent(), [field]);
      for (let round = 0; round < 3; round++) await discovery.probe();
      // The CRD is read twice at the start, since changes were not watched before.
      assert.ok(reads() <= 2);
      const before = changes();
      server.put(plural, definition({ value: {}, routability: {} }));
      await until(() => absent().length === 0);
      assert.equal(changes(), before + 1);
    });

    it("reads the CRD on request, without waiting for its watch", async () => {
      status = 200;
      await start({ routability: {} });
      assert.equal(await discovery.hasField(field), true);
      status = 404;
      assert.equal(await discovery.hasField(field), false);
    });

    it("reads each CRD once for all its fields", async () => {
      status = 200;
      const { changes } = await start({ routability: {} });
      assert.deepEqual([...discovery.absentFields()], ["Gateway.spec.listeners.filters", "Gateway.spec.tls"]);
      const before = [changes(), reads()] as const;
      const listeners = { spec: { properties: { listeners: { items: { properties: { filters: {} } } } } } };
      server.put(plural, {
        ...definition({}),
        spec: { versions: [{ name: "v1", schema: { openAPIV3Schema: { properties: listeners } } }] },
      });
      await until(() => changes() > before[0]);
      assert.deepEqual([...discovery.absentFields()], ["Gateway.spec.tls", field]);
      assert.ok(reads() - before[1] <= 2, "one read soon after the change and one later");
    });

    it("treats fields as absent if CRDs may not be read, and keeps the last result while the server fails", async () => {
      status = 403;
      await start({ routability: {} });
      assert.deepEqual(absent(), [field]);
      status = 200;
      server.put(plural, definition({ routability: {}, other: {} }));
      await until(() => absent().length === 0);
      status = 500;
      const before = reads();
      server.put(plural, definition({}));
      await until(() => reads() > before);
      await discovery.probe();
      assert.deepEqual(absent(), []);
      status = 200;
      await discovery.probe();
      assert.deepEqual(absent(), [field]);
    });
  });

  it("probes regularly", async () => {
    make({ intervalMs: 10 });
    await discovery.start();
    server.serve({ ...routes, versions: ["v1"], kind: "ListenerSet", plural: "listenersets" });
    await until(() => served()["ListenerSet"] === "v1");
  });

  it("probes when a CRD of its groups changes, and watches only metadata for that", async () => {
    server.put("customresourcedefinitions", { metadata: { name: `httproutes.${group}` } });
    make();
    await discovery.start();
    await until(() => server.watches("customresourcedefinitions") === 1);
    const probes = () => server.requests.filter(({ path }) => path === "/apis").length;
    server.put("customresourcedefinitions", { metadata: { name: "apps.example.com" } });
    assert.equal(probes(), 1);
    server.serve({ ...routes, versions: ["v1"], kind: "ListenerSet", plural: "listenersets" });
    server.put("customresourcedefinitions", { metadata: { name: `listenersets.${group}` } });
    await until(() => served()["ListenerSet"] === "v1");
    const accepts = server.requests
      .filter(({ path }) => path.endsWith("customresourcedefinitions"))
      .map(({ headers }) => headers.accept);
    assert.deepEqual(accepts, [
      "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1",
      "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1",
    ]);
  });

  describe("versions of the Gateway API", () => {
    const name = `gatewayclasses.${group}`;
    const define = (version: string | undefined, of = name) =>
      server.put("customresourcedefinitions", {
        metadata: {
          name: of,
          ...(version !== undefined && { annotations: { "gateway.networking.k8s.io/bundle-version": version } }),
        },
      });

    it("accepts the supported releases, and ignores other CRDs", async () => {
      define("v1.7.0");
      define("v1.3.0", `grpcroutes.${group}`);
      define("v1.7.12", `httproutes.${group}`);
      define(undefined, "apps.example.com");
      define("v0.1.0", "gateways.networking.istio.io");
      make();
      await discovery.start();
      await until(() => server.watches("customresourcedefinitions") === 1);
      assert.equal(discovery.versionProblem(), undefined);
    });

    for (const version of [undefined, "", "v0.8.0", "v1.2.1", "v1.8.0", "v1.7.0-rc.1", "v1.70.0", "v2.0.0", "main"])
      it(`reports a CRD of version ${JSON.stringify(version) ?? "none"}, and follows its changes`, async () => {
        define("v1.7.0");
        define(version, "xmeshes.gateway.networking.x-k8s.io");
        make();
        await discovery.start();
        await until(() => discovery.versionProblem() !== undefined);
        assert.match(
          discovery.versionProblem() ?? "",
          new RegExp(`v1.7 is supported.* ${version || "none"} \\(xmeshes.gateway.networking.x-k8s.io\\)$`),
        );
        define("v1.7.1", "xmeshes.gateway.networking.x-k8s.io");
        await until(() => discovery.versionProblem() === undefined);
        define(version);
        await until(() => discovery.versionProblem()?.includes(name) === true);
        server.remove("customresourcedefinitions", name);
        await until(() => discovery.versionProblem() === undefined);
      });
  });

  it("works without permission to read CRDs, and logs no warning", async () => {
    server.intercept(({ path }) => (path.includes("customresource") ? { status: 403 } : undefined));
    const { recorder } = make();
    await discovery.start();
    await until(() => server.requests.filter(({ path }) => path.endsWith("customresourcedefinitions")).length >= 2);
    assert.deepEqual(served(), all);
    assert.deepEqual(recorder.lines("warn"), []);
  });
});
