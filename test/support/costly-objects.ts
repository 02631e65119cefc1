// Objects of a team that shares a Gateway, for the tests of what they cost.
import { mock } from "node:test";
import { RE2JS } from "re2js";
import { createTranslation, type Translation } from "../../operator/src/gatewayapi/index.ts";
import { checkExtension, createXdsTables, xdsResourceTypes, type XdsTables } from "../../operator/src/xds/index.ts";
import { manifest, type Manifest } from "./manifest.ts";
import { openCaseWith } from "./translation-case.ts";
import { controllerName, rootNamespace, type World } from "./translation.ts";

const [api, group] = ["gateway.networking.k8s.io/v1", "config.aether.io"];

export const range = <T>(length: number, make: (index: number) => T): T[] =>
  Array.from({ length }, (_, index) => make(index));

/** A class with this budget, and its Gateway `team-a/gw`. */
export function sharedGateway(configuration: string | undefined, port = 80): readonly Manifest[] {
  const parametersRef = { group, kind: "MeshConfig", name: "class", namespace: rootNamespace };
  const spec = configuration ? { namespaceBudget: { configuration } } : {};
  const listeners = [{ name: "web", port, protocol: "HTTP", allowedRoutes: { namespaces: { from: "All" } } }];
  return [
    {
      apiVersion: api,
      kind: "GatewayClass",
      metadata: { name: "gatewright" },
      spec: { controllerName, parametersRef },
    },
    manifest("MeshConfig", "class", { apiVersion: `${group}/v1`, spec }, { namespace: rootNamespace }),
    manifest("Gateway", "gw", { apiVersion: api, spec: { gatewayClassName: "gatewright", listeners } }),
  ];
}

export const filterOf = (name: string, spec: object) =>
  manifest("HTTPFilter", name, { apiVersion: `${group}/v1`, spec });

export const pageOf = (bytes: number) => filterOf("page", { directResponse: { status: 503, body: "x".repeat(bytes) } });

/** A path with `{` is a regular expression. */
export const ruleOf = (value: string, ...filters: readonly string[]) => ({
  matches: [{ path: { type: value.includes("{") ? "RegularExpression" : "PathPrefix", value } }],
  filters: filters.map((name) => ({ type: "ExtensionRef", extensionRef: { group, kind: "HTTPFilter", name } })),
  backendRefs: filters.includes("page") ? [] : [{ name: "app", port: 80 }],
});

export function routeOf(
  name: string,
  hostnames: readonly string[],
  rules: readonly object[],
  { year = 2020, namespace = "team-a" } = {},
) {
  const spec = { parentRefs: [{ name: "gw", namespace: "team-a" }], hostnames, rules };
  return manifest(
    "HTTPRoute",
    name,
    { apiVersion: api, spec },
    { namespace, creationTimestamp: `${year}-01-01T00:00:00Z` },
  );
}

/** Translates objects with the real checks of filters, and builds Envoy's resources. */
export const openPipeline = (documents: readonly unknown[]): World<Translation & { readonly xds: XdsTables }> =>
  openCaseWith(documents, (graph, inputs) => {
    const translation = createTranslation(graph, { ...inputs, checkExtension });
    return { ...translation, xds: createXdsTables(graph, translation.ir) };
  });

export const bytesIn = (xds: XdsTables): number =>
  xdsResourceTypes
    .flatMap((type) => [...xds[type].keys()].map((key) => xds[type].get(key)?.body.length ?? 0))
    .reduce((sum, bytes) => sum + bytes, 0);

/** The size of all programs of regular expressions that `work` compiles. */
export function compiledBy(work: () => unknown): number {
  const { mock: spy } = mock.method(RE2JS, "compile");
  try {
    work();
    return spy.calls.reduce((sum, { result }) => sum + (result?.programSize() ?? 0), 0);
  } finally {
    spy.resetCalls();
    spy.restore();
  }
}
