// Objects that break the CEL rules of TrafficExtension, EnvoyFilter and registered modules, and some that keep them.
import type { Case } from "./corpus.ts";

const cases = (kind: string, apiVersion: string, specs: readonly object[]): readonly Case[] =>
  specs.map((spec) => ({
    kind,
    text: JSON.stringify({ apiVersion, kind, metadata: { name: "a", namespace: "b" }, spec }),
  }));

const lua = { inlineCode: "return" };
const module = { url: "oci://example.com/a:1", sha256: "a".repeat(64), filterName: "f" };
const target = { kind: "Service", name: "a" };
const elsewhere = { targetRefs: [{ ...target, namespace: "c" }] };

export const extensionCases: readonly Case[] = [
  ...cases("TrafficExtension", "extensions.istio.io/v1alpha1", [
    {},
    { lua },
    { lua, dynamicModule: module },
    { lua, selector: {}, targetRefs: [target] },
    { lua, ...elsewhere },
    ...[{ "a*": "b" }, { "": "b" }, { a: "*" }].map((matchLabels) => ({ lua, selector: { matchLabels } })),
    ...["ftp://a/b", "example.com:5000/a"].map((url) => ({ wasm: { url } })),
    { wasm: { url: "a", vmConfig: { env: [{ name: "A", valueFrom: "HOST", value: "b" }] } } },
    ...[
      module,
      { name: "a" },
      { url: "a" },
      { ...module, name: "a" },
      { ...module, url: "ftp://a/b" },
      { ...module, failStrategy: "FAIL_RELOAD" },
      { ...module, filterConfig: {}, filterConfigText: "a" },
    ].map((dynamicModule) => ({ dynamicModule })),
  ]),
  ...cases("EnvoyFilter", "networking.istio.io/v1alpha3", [
    { workloadSelector: {}, targetRefs: [target] },
    { workloadSelector: { labels: { a: "*" } } },
    elsewhere,
  ]),
  ...cases(
    "HTTPFilter",
    "config.aether.io/v1",
    [{}, { filterConfigText: "a" }, { filterConfig: {}, filterConfigText: "a" }].map((config) => ({
      moduleOverride: { name: "a", ...config },
    })),
  ),
  ...cases("HTTPFilter", "config.aether.io/v1", [{ lua, valuesFrom: [{ field: "a", name: "b", key: "c" }] }]),
  ...cases("MeshConfig", "config.aether.io/v1", [
    { modules: { registered: [{ ...module, name: "a", url: "ftp://a/b" }] } },
  ]),
];
