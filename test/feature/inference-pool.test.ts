// What statuses, `check` and `explain` say of InferencePools, and what their changes cost.
import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { createTranslation } from "../../operator/src/gatewayapi/index.ts";
import { check } from "../../operator/src/inspect/check/index.ts";
import { checkExtension, createXdsTables } from "../../operator/src/xds/index.ts";
import { gatewayClass, httpGateway, joinDocuments } from "../e2e/support/manifests.ts";
import { run } from "../explain/support/command.ts";
import {
  asYaml,
  guard,
  httpFilter,
  inferencePool,
  pickerService,
  pod,
  routeTo,
  toPool,
  toService,
  trafficPolicy,
} from "../support/backend-objects.ts";
import { manifest, type Manifest } from "../support/manifest.ts";
import { admit, controllerName, createWorld, parseManifests, rootNamespace } from "../support/translation.ts";

const base = joinDocuments(gatewayClass, httpGateway(80));

function open(objects: readonly Manifest[]) {
  const world = createWorld((graph, inputs) => {
    const translation = createTranslation(graph, { ...inputs, checkExtension });
    return { ...translation, xds: createXdsTables(graph, translation.ir) };
  });
  world.apply([...parseManifests(base), ...objects.map(admit)]);
  world.place("team-a/gw");
  return {
    ...world,
    statusOf: (kind: string, key = "team-a/x") => JSON.stringify(world.statuses.get(`${kind} ${key}`)?.status),
    clusters: () => [...world.ir.clusters.keys()].toSorted(),
  };
}

const findingsFor = (objects: readonly Manifest[], isComplete = true) =>
  check([{ name: "all.yaml", values: [...parseManifests(base), ...objects] }], {
    channel: "standard",
    isComplete,
    controllerName,
    gatewayClass: "gatewright",
    rootNamespace,
    nowMs: 0,
  }).findings.map(({ severity, kind, field, message }) => `${severity} ${kind} ${field}: ${message}`);

const pool = inferencePool("x", [8000, 8001]);
const picker = pickerService("picker", 9002);
const route = routeTo("x", toPool("x"));
const ready = pod("p", { app: "x" }, "10.0.0.1");
const served = [pool, ...picker, ready, route];
const service = manifest("Service", "db", {
  spec: { selector: { app: "x" }, ports: [{ port: 80, targetPort: 8001 }] },
});
const condition = (type: string, reason: string, status = "False") =>
  new RegExp(`"${type}","status":"${status}","reason":"${reason}"`);

describe("a pod that lists its active ports", () => {
  const [own, ofLlmd] = ["inference.networking.k8s.io/active-ports", "llm-d.ai/active-ports"];
  for (const [annotations, expected] of [
    [{}, [8000, 8001]],
    [{ [own]: " 8001, 9000,x" }, [8001]],
    [{ [own]: "" }, []],
    [{ [own]: "8001", [ofLlmd]: "8000" }, [8000]],
  ] as const)
    it(`is a member on [${expected.join()}] with ${JSON.stringify(annotations)}`, () => {
      const metadata = { ...ready.metadata, annotations };
      const { ir } = open([pool, ...picker, { ...ready, metadata }, route]);
      const members = [...ir.endpoints.keys()].flatMap((name) => ir.endpoints.get(name)?.addresses ?? []);
      assert.deepEqual(
        members.flatMap(({ address, port }) => (address === "10.0.0.1" ? port : [])),
        expected,
      );
    });
});

describe("an InferencePool that cannot be served", () => {
  const external = manifest("Service", "picker", {
    spec: { type: "ExternalName", externalName: "a.example.net" },
  });
  const unresolved = condition("ResolvedRefs", "InvalidExtensionRef");
  const cases: readonly (readonly [string, readonly Manifest[], RegExp, RegExp])[] = [
    ["a missing picker", [pool], unresolved, /endpointPickerRef: Service team-a\/picker does not exist/],
    ["a missing port", [inferencePool("x", [1], { port: { number: 1 } }), ...picker], unresolved, /has no port 1/],
    ["an ExternalName", [pool, external], unresolved, /is of type ExternalName/],
    [
      "a picker of another kind",
      [inferencePool("x", [1], { kind: "Widget" }), ...picker],
      unresolved,
      /only a Service/,
    ],
    [
      "a picker of another group",
      [inferencePool("x", [1], { group: "a.example" }), ...picker],
      unresolved,
      /only a Service/,
    ],
    [
      "no picker",
      [JSON.parse(JSON.stringify(inferencePool("x", [1], {}, { endpointPickerRef: undefined }))) as Manifest],
      condition("Accepted", "EndpointPickerRefMissing"),
      /needs an endpoint picker/,
    ],
    [
      "a port of a guarded Service",
      [pool, ...picker, service, guard("staff", [toService("db")])],
      condition("Accepted", "NotAllowed"),
      /selector: requests would bypass HTTPFilter team-a\/staff.*add the InferencePool to/,
    ],
  ];

  for (const [title, objects, stated, words] of cases)
    it(`has no cluster, and says why in its status and in check: ${title}`, () => {
      const world = open([...objects, route]);
      assert.deepEqual(world.clusters(), []);
      assert.match(world.statusOf("InferencePool"), stated);
      assert.match(world.statusOf("InferencePool"), words);
      assert.match(world.statusOf("HTTPRoute"), condition("Accepted", "Accepted", "True"));
      assert.match(world.statusOf("HTTPRoute"), condition("ResolvedRefs", "InvalidBackend"));
      assert.match(findingsFor(objects).find((each) => each.startsWith("error InferencePool spec.")) ?? "", words);
    });

  it("is served once the guard of the Service targets it too", () => {
    const world = open([...served, service, guard("staff", [toService("db"), toPool("x")])]);
    assert.doesNotMatch(world.statusOf("InferencePool") + world.statusOf("HTTPRoute"), /"False"/);
  });
});

describe("a reference to an InferencePool", () => {
  const reference = { ...toPool("x"), port: 8000 };
  const mirror = { filters: [{ type: "RequestMirror", requestMirror: { backendRef: reference } }] };
  const auth = {
    filters: [{ type: "ExternalAuth", externalAuth: { protocol: "HTTP", http: {}, backendRef: reference } }],
  };
  const toPicker = { name: "picker", port: 9002 };

  for (const [title, kind, object, reason] of [
    ["that does not exist", "HTTPRoute", routeTo("x", toPool("other")), "BackendNotFound"],
    ["from a GRPCRoute", "GRPCRoute", routeTo("x", reference, {}, "GRPCRoute"), "InvalidKind"],
    ["from a mirror", "HTTPRoute", routeTo("x", toPicker, mirror), "InvalidKind"],
    ["from ExternalAuth", "HTTPRoute", routeTo("x", toPicker, auth), "InvalidKind"],
    [
      "of another cluster",
      "HTTPRoute",
      routeTo("x", { ...reference, group: "inference.networking.x-k8s.io", kind: "InferencePoolImport" }),
      "InvalidKind",
    ],
  ] as const)
    it(`is not resolved ${title}`, () => {
      const world = open([pool, ...picker, object]);
      assert.match(world.statusOf(kind), condition("ResolvedRefs", reason));
      assert.doesNotMatch(world.clusters().join(), /InferencePool/);
    });

  it("is no standby", () => {
    const spec = { targetRefs: [toService("picker")], failover: [reference] };
    const world = open([pool, ...picker, routeTo("x", toPicker), manifest("ServicePolicy", "x", { spec })]);
    assert.match(world.statusOf("ServicePolicy"), /can be used only in the backendRefs of an HTTPRoute/);
    assert.doesNotMatch(world.clusters().join(), /InferencePool/);
  });

  it("needs a grant from another namespace", () => {
    const foreign = routeTo("x", { ...toPool("x"), namespace: "team-a" });
    const spec = { ...(foreign["spec"] as object), parentRefs: [{ name: "gw", namespace: "team-a" }] };
    const world = open([pool, ...picker, { ...foreign, metadata: { name: "x", namespace: "team-b" }, spec }]);
    assert.match(world.statusOf("HTTPRoute", "team-b/x"), condition("ResolvedRefs", "RefNotPermitted"));
    const from = [{ group: "gateway.networking.k8s.io", kind: "HTTPRoute", namespace: "team-b" }];
    world.apply([admit(manifest("ReferenceGrant", "g", { spec: { from, to: [toPool("x")] } }))]);
    assert.deepEqual(world.clusters(), ["InferencePool:team-a/x|0", "team-a/picker|9002|h2c+processor+any-tls"]);
  });

  it("cannot have sessions, which would overrule the picker", () => {
    const world = open([pool, ...picker, routeTo("x", toPool("x"), { sessionPersistence: {} })]);
    assert.match(
      world.statusOf("HTTPRoute"),
      /session persistence is not possible, because an endpoint picker chooses/,
    );
    const policy = trafficPolicy("x", toPool("x"), { sessionPersistence: {} });
    const other = open([...served, policy]);
    assert.match(other.statusOf("XBackendTrafficPolicy"), condition("Accepted", "Invalid"));
    assert.doesNotMatch(
      JSON.stringify([...other.ir.virtualHosts.keys()].map((key) => other.ir.virtualHosts.get(key))),
      /session/,
    );
  });
});

describe("the status of an InferencePool", () => {
  it("has an entry for each Gateway with a route, which goes with the last route", () => {
    const world = open(served);
    const { parents } = world.statuses.get("InferencePool team-a/x")?.status ?? {};
    const conditions = ["Accepted", "ResolvedRefs"].map((type) => ({
      type,
      status: "True",
      reason: type,
      message: "",
      observedGeneration: 1,
    }));
    const parentRef = { group: "gateway.networking.k8s.io", kind: "Gateway", namespace: "team-a", name: "gw" };
    assert.deepEqual(parents, [{ parentRef, controllerName, conditions }]);
    const stored = admit(pool);
    world.apply([{ ...stored, status: { parents } }, admit(routeTo("x", { name: "picker", port: 9002 }))]);
    assert.equal(world.statusOf("InferencePool"), '{"parents":[]}');
  });

  it("is not written for a pool that only others use", () =>
    assert.equal(open([pool]).statusOf("InferencePool"), undefined));

  it("is a feature of the class only while the cluster has the kind", () => {
    const world = open([]);
    assert.match(world.statusOf("GatewayClass", "gatewright"), /ReferenceGrant"\},\{"name":"SupportInferencePool"/);
    world.unavailable.set("InferencePool", { kind: "absent" });
    world.graph.settle();
    assert.doesNotMatch(world.statusOf("GatewayClass", "gatewright"), /InferencePool/);
  });

  it("is named by a guard of its picker, which its calls do not pass", () => {
    const world = open([...served, guard("x", [toService("picker")])]);
    assert.match(
      world.statusOf("HTTPFilter"),
      /Service team-a\/picker is reached without this guard by HTTPRoute team-a\/x/,
    );
  });
});

describe("check and explain with InferencePools", () => {
  it("find nothing wrong with a pool that is served, or with parts of it", () => {
    assert.deepEqual(findingsFor(served), []);
    for (const part of [[route], [route, pool]])
      assert.deepEqual(
        findingsFor(part, false).filter((each) => each.startsWith("error")),
        [],
      );
  });

  it("find nothing wrong with the guide's example", async () => {
    const text = await readFile(new URL("../../docs/guides/inference/pool.yaml", import.meta.url), "utf8");
    assert.deepEqual(findingsFor(parseManifests(text), false), []);
  });

  it("follow a request through the picker to the members", async () => {
    const filter = httpFilter("f", { targetRefs: [toPool("x")], headerMutation: { request: { remove: ["x-a"] } } });
    const { text } = await run(["http://x.example.com/", "-"], joinDocuments(base, asYaml([...served, filter])));
    assert.match(
      text,
      /HTTPFilter team-a\/f, .* input:\d+ filter InferencePool team-a\/x, asks Service team-a\/picker:9002, ext_proc: the server chooses the endpoint/,
    );
    assert.match(text, /InferencePool team-a\/x at 10.0.0.1:8000, 10.0.0.1:8001/);
  });
});

describe("a new member of an InferencePool", () => {
  it("changes only its endpoints", () => {
    const world = open(served);
    const watches = [world.ir.endpoints, world.ir.clusters, world.rules, world.statuses].map((table) => table.watch());
    for (const watch of watches) watch.take();
    world.apply([admit(pod("q", { app: "x" }, "10.0.0.2"))]);
    assert.deepEqual(
      watches.map((watch) => [...watch.take()]),
      [["InferencePool:team-a/x|0"], [], [], []],
    );
  });
});
