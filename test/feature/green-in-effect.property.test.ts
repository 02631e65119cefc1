// Accepted or Programmed on a guard means that an Envoy applies it, or the condition says what is missing.
import assert from "node:assert/strict";
import fc from "fast-check";
import { configurationOf, nodesConfiguration, parseResourceUseKey } from "../../operator/src/core/ir/index.ts";
import { createTranslation, type MeshNodes } from "../../operator/src/gatewayapi/index.ts";
import { checkExtension, createXdsTables, xdsResourceTypes } from "../../operator/src/xds/index.ts";
import { fuzzSettings } from "../support/fuzz.ts";
import { filterRef } from "../support/manifest.ts";
import type { StatusCondition } from "../support/translation-dump.ts";
import { admit, controllerName, createWorld, rootNamespace as namespace } from "../support/translation.ts";

const group = "gateway.networking.k8s.io";
const apiVersions: Readonly<Record<string, string>> = {
  HTTPFilter: "config.aether.io/v1",
  MeshConfig: "config.aether.io/v1",
  TrafficExtension: "extensions.istio.io/v1alpha1",
  Service: "v1",
};
const object = (kind: string, name: string, spec: object) =>
  admit({
    apiVersion: apiVersions[kind] ?? `${group}/v1`,
    kind,
    metadata: { name, ...(kind !== "GatewayClass" && { namespace }) },
    spec,
  });

/** Mostly the first value, so that many worlds have only one thing missing. */
const mostly = <T>(usual: T, ...others: readonly T[]) =>
  fc.oneof({ weight: 4, arbitrary: fc.constant(usual) }, { weight: 1, arbitrary: fc.constantFrom(...others) });

const worlds = fc.record({
  guard: fc.constantFrom("typed", "opaque", "script"),
  at: fc.constantFrom("rule", "listener", "Service", "Gateway", "route"),
  isAllowed: mostly(true, false),
  className: mostly("ours", "missing"),
  address: mostly<object[]>([], [{ type: "NamedAddress", value: "a" }]),
  listener: mostly<object>(
    {},
    { protocol: "TCP" },
    { protocol: "HTTPS", tls: { certificateRefs: [{ name: "missing" }] } },
  ),
  envoy: mostly<"ready" | "pending">("ready", "pending"),
  parent: mostly<object | undefined>(
    { name: "gw" },
    undefined,
    { name: "gw", sectionName: "missing" },
    { group: "", kind: "Service", name: "app" },
  ),
  hostname: mostly("a.test", "other.test"),
  backend: mostly("app", "other"),
  targetPort: mostly<string | undefined>(undefined, "http", "db", "missing"),
  mesh: fc.constantFrom<"off" | MeshNodes>(
    "off",
    { kind: "none", message: "it is not installed" },
    { kind: "some", ready: 1, total: 2 },
  ),
});
type World = typeof worlds extends fc.Arbitrary<infer Value> ? Value : never;

/** Occurs in the guard's configuration only. */
const mark = "mark-of-the-guard";

function guardOf({ guard, at, targetPort, mesh }: World) {
  const target = {
    group: at === "Service" ? "" : group,
    kind: at === "Service" ? at : "Gateway",
    name: at === "Service" ? "app" : "gw",
  };
  if (guard === "script")
    return object("TrafficExtension", "guard", {
      targetRefs: [target],
      phase: "AUTHN",
      lua: { inlineCode: `function envoy_on_request(handle) handle:logInfo("${mark}") end` },
    });
  const targetRefs =
    at === "Service"
      ? [{ ...target, ...(targetPort && { sectionName: targetPort }) }]
      : at === "Gateway"
        ? [target]
        : undefined;
  const ofRoute =
    mesh === "off"
      ? { targetRefs: [{ kind: "HTTPRoute", name: "route" }] }
      : { targetSelectors: [{ kind: "HTTPRoute" }] };
  const rbac = {
    rules: { action: "DENY", policies: { [mark]: { permissions: [{ any: true }], principals: [{ any: true }] } } },
  };
  return object("HTTPFilter", "guard", {
    ...(targetRefs && { targetRefs }),
    ...(at === "route" && ofRoute),
    ...(guard === "typed"
      ? { rbac: { action: "DENY", policies: [{ name: mark, permissions: [{ pathPrefix: `/${mark}` }] }] } }
      : {
          filter: "envoy.filters.http.rbac",
          typedConfig: { "@type": "type.googleapis.com/envoy.extensions.filters.http.rbac.v3.RBACPerRoute", rbac },
        }),
  });
}

function objectsOf(world: World) {
  const filters = [filterRef("guard")];
  const refersAt = (place: string) => world.at === place && world.guard !== "script";
  const ports = [
    { name: "http", port: 80 },
    { name: "db", port: 5432, appProtocol: "tcp" },
  ];
  return [
    object("MeshConfig", "class", {
      mesh: { enabled: world.mesh !== "off", failureMode: "Closed" },
      extensionFilters: { allowed: [`envoy.filters.http.${world.isAllowed ? "rbac" : "csrf"}`] },
    }),
    object("GatewayClass", "ours", {
      controllerName,
      parametersRef: { group: "config.aether.io", kind: "MeshConfig", namespace, name: "class" },
    }),
    object("Gateway", "gw", {
      gatewayClassName: world.className,
      addresses: world.address,
      listeners: [
        {
          name: "web",
          port: 80,
          protocol: "HTTP",
          hostname: "a.test",
          ...world.listener,
          ...(refersAt("listener") && { filters: { requests: filters } }),
        },
      ],
    }),
    object("HTTPRoute", "route", {
      parentRefs: [world.parent ?? []].flat(),
      hostnames: [world.hostname],
      rules: [{ backendRefs: [{ name: world.backend, port: 80 }], ...(refersAt("rule") && { filters }) }],
    }),
    ...["app", "other"].map((name, index) => object("Service", name, { clusterIP: `10.96.0.${index + 1}`, ports })),
    guardOf(world),
  ];
}

function open(world: World) {
  const opened = createWorld((graph, inputs) => {
    const meshNodes = graph.source<MeshNodes>("meshNodes");
    if (world.mesh !== "off") meshNodes.set(nodesConfiguration, world.mesh);
    const translation = createTranslation(graph, { ...inputs, checkExtension, meshNodes });
    return { ...translation, xds: createXdsTables(graph, translation.ir) };
  });
  opened.apply(objectsOf(world));
  opened.place(`${namespace}/gw`);
  if (world.envoy === "pending")
    opened.proxyStates.set(`${namespace}/gw`, { kind: "pending", message: "0 of 1 proxies are ready" });
  opened.graph.settle();
  const running = [
    ...(world.envoy === "ready" ? [configurationOf(`${namespace}/gw`)] : []),
    ...(world.mesh !== "off" && world.mesh.kind === "some" ? [nodesConfiguration] : []),
  ];
  const applying = xdsResourceTypes.flatMap((type) =>
    [...opened.xds[type].keys()]
      .filter((key) => Buffer.from(opened.xds[type].get(key)?.body ?? []).includes(mark))
      .map((key) => parseResourceUseKey(key).proxy),
  );
  const { kind } = guardOf(world);
  return {
    status: opened.statuses.get(`${kind} ${namespace}/guard`)?.status ?? {},
    applying: applying.filter((proxy) => running.includes(proxy)),
  };
}

type Reported = {
  readonly conditions?: readonly StatusCondition[];
  readonly ancestors?: readonly {
    readonly ancestorRef: { readonly kind: string };
    readonly conditions: readonly StatusCondition[];
  }[];
};

/** What conditions say when nothing is missing. */
const allIsWell = /^(|accepted \(.*\)|runs at [^;]*(; the mesh applies on \d.*)?|the mesh applies on \d.*)$/;

const isGreen = (conditions: readonly StatusCondition[] = []): boolean =>
  conditions.length > 0 && conditions.every(({ status, message }) => status === "True" && allIsWell.test(message));

describe("The status of a guard", () => {
  it("is green only if a running Envoy has the guard, and false only if none has", function () {
    const settings = fuzzSettings(375);
    this.timeout(120_000 + settings.numRuns * 200);
    const seen = new Set<string>();
    const property = fc.property(worlds, (world) => {
      const { status, applying } = open(world);
      const { conditions, ancestors = [] }: Reported = status;
      const said = JSON.stringify(status);
      if (isGreen(conditions)) assert.ok(applying.length > 0, `no Envoy applies it: ${said}`);
      if (applying.length > 0)
        assert.ok(
          conditions?.every((each) => each.status === "True"),
          `an Envoy applies it: ${said}`,
        );
      for (const { ancestorRef, conditions: there } of ancestors) {
        const proxy = ancestorRef.kind === "Service" ? nodesConfiguration : configurationOf(`${namespace}/gw`);
        if (isGreen(there)) assert.ok(applying.includes(proxy), `its ${ancestorRef.kind} does not apply it: ${said}`);
      }
      seen.add(`${world.guard} ${world.at} ${isGreen(conditions)}`);
    });
    fc.assert(property, settings);
    assert.equal(seen.size, 3 * 5 * 2, "each guard is green and not green at each place");
  });
});
