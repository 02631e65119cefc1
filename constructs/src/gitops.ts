// With the setting `gitops`, adds the annotations that make Argo CD apply filters before routes, and keep Argo CD and
// Flux from pruning Gateways: docs/guides/gitops.md
import { argoSyncOptions, argoSyncWave, keepAnnotations } from "@gatewright/crd-types/internal";
import type { ApiObject } from "cdk8s";
import { listAt, textAt } from "./json.ts";
import { resolutionOf } from "./kubernetes-object.ts";
import { originOf } from "./origins.ts";
import type { Cluster } from "./settings.ts";

type Named = { readonly kind: string; readonly name: string; readonly namespace?: string | undefined };

const idOf = ({ kind, namespace, name }: Named): string => `${kind} ${namespace ?? ""}/${name}`;
const namespaceOf = (object: ApiObject): string | undefined =>
  object.metadata.toJson()?.namespace ?? object.chart.namespace;
const isFilter = ({ kind }: ApiObject): boolean => kind === "HTTPFilter" || kind === "TrafficExtension";
const isParent = (kind: string | undefined): boolean => /^(GatewayClass|Gateway|ListenerSet)$/.test(kind ?? "");
const isTarget = ({ field }: { readonly field: string }): boolean => field.startsWith("spec.targetRefs");

/** Whether a filter attaches itself to a Gateway, or to a part or the class of one. */
function coversParent(filter: ApiObject): boolean {
  const { value, uses } = resolutionOf(filter);
  const targets = [
    ...uses.filter(isTarget).map(({ kind }) => kind),
    ...listAt(value, "targetSelectors").map((selector) => textAt(selector, "kind")),
  ];
  return targets.some(isParent) || (filter.kind === "TrafficExtension" && targets.length === 0);
}

export function annotateForGitOps({ objects }: Cluster): void {
  const byId = Map.groupBy(objects, (each) => idOf({ kind: each.kind, name: each.name, namespace: namespaceOf(each) }));
  // An ExternalSecret, for example, stands for the Secret that its controller creates.
  const makers = Map.groupBy(objects, (each) => {
    const origin = originOf(each);
    return origin.isProduct && idOf(origin);
  });
  const find = (named: Named) => [
    ...(byId.get(idOf(named)) ?? []),
    ...(makers.get(idOf(named)) ?? makers.get(idOf({ ...named, namespace: undefined })) ?? []),
  ];
  const ofKind = (kind: string) => objects.filter((each) => each.kind === kind);
  /** These objects, plus everything that they need to become healthy, such as Secrets, servers and grants. */
  function withDeps(first: readonly ApiObject[]): ReadonlySet<ApiObject> {
    const all = new Set(first);
    for (const object of all)
      for (const use of resolutionOf(object).uses) {
        // A filter also names its targets, and the routes that it excepts.
        if (isTarget(use) || use.kind.endsWith("Route")) continue;
        const isForeign = use.namespace !== namespaceOf(object);
        const grants = isForeign ? ofKind("ReferenceGrant").filter((each) => namespaceOf(each) === use.namespace) : [];
        for (const needed of [...find(use), ...grants]) all.add(needed);
      }
    return all;
  }
  const filters = objects.filter(isFilter);
  const early = withDeps([...filters, ...ofKind("MeshConfig"), ...ofKind("GatewayClass")]);
  const neverPruned = withDeps([...ofKind("Gateway"), ...ofKind("GatewayClass"), ...filters.filter(coversParent)]);
  const keptNamespaces = new Set([...neverPruned].map(namespaceOf));
  for (const object of objects) {
    if (early.has(object)) annotate(object, { [argoSyncWave]: "-1" });
    if (neverPruned.has(object) || (object.kind === "Namespace" && keptNamespaces.has(object.name)))
      annotate(object, keepAnnotations);
    else if (early.has(object) || /Route$|^ListenerSet$/.test(object.kind))
      annotate(object, { [argoSyncOptions]: "PruneLast=true" });
  }
}

/** The app's own values take precedence. Argo CD's sync options are a list, and are merged one by one. */
function annotate({ metadata }: ApiObject, annotations: Readonly<Record<string, string>>): void {
  for (const [name, value] of Object.entries(annotations)) {
    const current: string | undefined = metadata.toJson()?.annotations?.[name];
    const lacking = value.split(",").filter((option) => !current?.includes(option.replace(/=.*/, "=")));
    if (current === undefined) metadata.addAnnotation(name, value);
    else if (name === argoSyncOptions) metadata.addAnnotation(name, [current, ...lacking].join(","));
  }
}
