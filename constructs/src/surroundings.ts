// Reads the setting `surroundings`: the manifests that other apps put into the cluster, which the checks include.
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import path from "node:path";
import { isDeepStrictEqual } from "node:util";
import { findKind } from "@gatewright/crd-types";
import { isOfGatewayApi } from "@gatewright/crd-types/internal";
import { Construct } from "constructs";
import { isFields, listAt, textAt, valueAt } from "./json.ts";
import { parseAllDocuments } from "./libraries.ts";
import type { Manifest } from "./origins.ts";
import { idOf, inNamespace, type Rendered, render } from "./rendered.ts";
import { type Cluster, clustersOf } from "./settings.ts";

const fail = (message: string): never => {
  throw new TypeError(`surroundings: ${message}`);
};

export const readSurroundings = (cluster: Cluster): readonly Rendered[] =>
  (cluster.settings.surroundings ?? []).flatMap((source, index) => {
    const found = objectsOf(source, `surroundings[${index}]`, cluster);
    return found.length > 0 ? found : fail(`${typeof source === "string" ? source : `entry ${index}`} has no objects`);
  });

function objectsOf(source: string | object, name: string, cluster: Cluster): readonly Rendered[] {
  if (typeof source === "string") return filesAt(source).flatMap(readFile);
  if (!Construct.isConstruct(source)) {
    const found = manifestsIn(source).map((object) => ({ name, object }));
    return found.length > 0 ? found : fail(`${name} is not a path, a construct, or a manifest with a kind and a name`);
  }
  // Of an app with several clusters, only the cluster of the same name counts.
  const all = clustersOf(source.node.root)
    .map((each) => ({ ...each, objects: each.objects.filter(({ node }) => node.scopes.includes(source)) }))
    .filter(({ objects }) => objects.length > 0);
  const same = all.length === 1 ? all[0] : all.find((each) => each.name === cluster.name);
  if (same === undefined && all.length > 0)
    return fail(`${name} has the clusters ${all.map((each) => each.name).join(", ")}; pass a chart of one of them`);
  return (same?.objects ?? []).map((object) => ({
    ...inNamespace(render(object), same?.settings.defaultNamespace),
    name: `${name}: ${object.node.path}`,
  }));
}

function filesAt(place: string): readonly string[] {
  if (!existsSync(place)) return fail(`${path.resolve(place)} does not exist; synthesize the other app first`);
  if (!statSync(place).isDirectory()) return [place];
  return readdirSync(place, { recursive: true, encoding: "utf8" })
    .filter((file) => /\.(ya?ml|json)$/.test(file))
    .toSorted()
    .map((file) => path.join(place, file));
}

/** cdk8s's `Yaml.load` would silently ignore a syntax error. */
const readFile = (file: string): readonly Rendered[] =>
  parseAllDocuments(readFileSync(file, "utf8"), { merge: true }).flatMap((document) => {
    // The further lines of the parser's message quote the file, which may have secrets.
    const [problem] = document.errors[0]?.message.split(/:?\n/) ?? [];
    if (problem !== undefined) return fail(`${file}: ${problem}`);
    return manifestsIn(document.toJS()).map((object) => ({ name: `surroundings: ${file}`, object }));
  });

const isManifest = (value: unknown): value is Manifest =>
  ["apiVersion", "kind", "metadata.name"].every((field) => textAt(value, field) !== undefined);

/** The manifests of a document, of a List as `kubectl get` prints it, or of an array of these. */
export function manifestsIn(value: unknown): readonly Manifest[] {
  if (Array.isArray(value)) return value.flatMap(manifestsIn);
  if (isManifest(value)) return [value];
  return isFields(value) ? listAt(value, "items").flatMap(manifestsIn) : [];
}

/** The objects that differ from an earlier object of the same name, in a way that may affect the checks of `all`. */
export function contradictionsIn(around: readonly Rendered[], all: readonly Rendered[]): readonly Rendered[] {
  const copies = [...Map.groupBy(around, idOf).values()].filter((group) => group.length > 1);
  if (copies.length === 0) return [];
  const specs = JSON.stringify(all.map(({ object }) => isOfGatewayApi(object) && valueAt(object, "spec")));
  const isNamed = (text: string) => specs.includes(JSON.stringify(text));
  const comparable = ({ object }: Rendered) => ({
    ...object,
    metadata: Object.fromEntries(
      Object.entries(valueAt(object, "metadata.labels") ?? {}).filter(([key]) => isNamed(key)),
    ),
    status: undefined,
  });
  const isRead = ({ object }: Rendered) =>
    findKind(object.apiVersion, object.kind) !== undefined &&
    (isOfGatewayApi(object) || object.kind === "Namespace" || isNamed(object.metadata.name));
  return copies.flatMap(([first, ...others]) =>
    first && isRead(first)
      ? (others.find((each) => !isDeepStrictEqual(comparable(each), comparable(first))) ?? [])
      : [],
  );
}
