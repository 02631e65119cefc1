// Aligns the names and labels that cdk8s generates from construct paths, so that `RoutingDiff` does not report them as
// changes between two stages of one app.
import { type ApiObject, Chart } from "cdk8s";
import { entriesIn, mapValues } from "../json.ts";
import type { Rendered } from "../rendered.ts";
import { type Cluster, clusterNameOf } from "../settings.ts";

/** The label by which cdk8s-plus selects the pods of a workload. */
const addressLabel = "cdk8s.io/metadata.addr";

/** Where an object is within its stage. */
function pathInStage(object: ApiObject): string {
  const { scopes } = object.node;
  const start = scopes.findIndex((scope) => clusterNameOf(scope) !== undefined);
  return JSON.stringify([
    object.kind,
    object.metadata.namespace,
    ...scopes.slice(start + 1).map(({ node }) => node.id),
  ]);
}

/** The generated names and labels of a cluster, by their places. */
function generatedIn({ objects }: Cluster): ReadonlyMap<string, unknown> {
  const texts = objects.flatMap((object) => {
    const labels = entriesIn(object.toJson()).filter(({ field }) => field.endsWith(`metadata.labels.${addressLabel}`));
    const isGenerated = object.name === Chart.of(object).generateObjectName(object);
    const all = [...labels, ...(isGenerated ? [{ field: "metadata.name", value: object.name }] : [])];
    return all.map(({ field, value }) => [pathInStage(object) + field, value] as const);
  });
  // In a cluster with several scopes, the same place may occur twice, and we cannot tell the two apart.
  const byPlace = Map.groupBy(texts, ([place]) => place);
  return new Map([...byPlace.values()].filter((group) => group.length === 1).flat());
}

/** Gives the objects of the cluster `from` the generated names and labels of their counterparts in `to`. */
export function withNamesOf(to: Cluster, from: Cluster, rendered: readonly Rendered[]): readonly Rendered[] {
  if (from.name === to.name) return rendered;
  const wanted = generatedIn(to);
  const renamed = new Map([...generatedIn(from)].map(([place, text]) => [text, wanted.get(place)]));
  return rendered.map(({ name, object }) => ({ name, object: mapValues(object, (text) => renamed.get(text) ?? text) }));
}
