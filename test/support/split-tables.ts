// With GATEWRIGHT_SPLIT_TABLES=1, the conformance suite and the tests of standalone Gateways run with all route tables split.
import { parseAllDocuments } from "yaml";

export const splitsTables = process.env["GATEWRIGHT_SPLIT_TABLES"] === "1";

const proxy = { splitRouteTables: { minHosts: 0 } };

/** A MeshConfig that splits every route table, and the reference to it for a GatewayClass. */
export function splittingConfig(name: string) {
  const [group, kind, metadata] = ["config.aether.io", "MeshConfig", { name, namespace: "gatewright-system" }];
  return {
    config: { apiVersion: `${group}/v1`, kind, metadata, spec: { proxy } },
    parametersRef: { group, kind, ...metadata },
  };
}

/** Adds the setting to all classes in a file of manifests. Other files keep their text. */
export function withSplitTables(yaml: string): string {
  if (!/GatewayClass|MeshConfig/.test(yaml)) return yaml;
  const objects = parseAllDocuments(yaml).flatMap((document) => document.toJS() ?? []);
  const changed = objects.flatMap((object) => {
    const { kind, metadata, spec } = object;
    if (kind === "MeshConfig") return { ...object, spec: { ...spec, proxy: { ...spec?.proxy, ...proxy } } };
    if (kind !== "GatewayClass" || spec.parametersRef !== undefined) return object;
    const { config, parametersRef } = splittingConfig(`split-${metadata.name}`);
    return [{ ...object, spec: { ...spec, parametersRef } }, config];
  });
  return changed.map((object) => JSON.stringify(object)).join("\n---\n");
}
