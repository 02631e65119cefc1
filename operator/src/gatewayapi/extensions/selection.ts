import type { PolicyTargetReference, TrafficExtension } from "@gatewright/crd-types/extensions/v1alpha1";
import type { EnvoyFilter } from "@gatewright/crd-types/networking/v1alpha3";
import type { Graph, Table } from "../../core/lib/index.ts";
import { keyOf } from "../../core/store/index.ts";
import { matchesPort } from "./of-services.ts";
import type { ServiceAtGateway, Site } from "./sites.ts";
import { isSupportedTarget } from "../refs/index.ts";

export type Selecting = TrafficExtension | EnvoyFilter;

export type Selection = {
  /** Keys of the objects that select a site; never empty. */
  readonly bySite: Table<readonly string[]>;
  /** Keys of the sites that an object selects. */
  readonly sitesOf: Table<ReadonlySet<string>>;
};

/**
 * Finds the sites that each object selects: among those of its namespace, or among all if it is in the root namespace.
 * An object also selects a Gateway that runs extensions for a Service which the object selects.
 */
export function createSelection(graph: Graph, sites: Table<Site>, objects: Table<Selecting>): Selection {
  const inNamespace = graph.index(`${objects.name} by namespace`, objects, ({ metadata }) => [
    metadata.namespace ?? "",
  ]);
  const bySite = graph.map(`${objects.name} by site`, {
    from: sites,
    compute: (site): readonly string[] | undefined => {
      const keys = [
        ...new Set([...[site, ...(site.services ?? [])].map(({ namespace }) => namespace), site.policy.rootNamespace]),
      ]
        .flatMap((namespace) => [...(inNamespace.get(namespace) ?? [])])
        .filter((each) => {
          const object = objects.get(each);
          return object !== undefined && (selects(object, site) || selectedServices(object, site).length > 0);
        });
      return keys.length === 0 ? undefined : keys.toSorted();
    },
  });
  return { bySite, sitesOf: graph.index(`sites of ${objects.name}`, bySite, (keys) => keys) };
}

/** The Services whose extensions a Gateway runs, if the object is one of these extensions or may override them. */
export const selectedServices = (object: Selecting, { services = [] }: Site): readonly ServiceAtGateway[] =>
  services.filter((service) =>
    object.kind === "EnvoyFilter"
      ? selects(object, service)
      : service.extensions.some(({ key }) => key === keyOf(object)),
  );

/** A Gateway or a Service. */
export type Target = Omit<ServiceAtGateway, "extensions">;

export function selects(object: Selecting, site: Target): boolean {
  if (![site.namespace, site.policy.rootNamespace].includes(object.metadata.namespace ?? "")) return false;
  const { targetRefs = [] } = object.spec;
  if (targetRefs.length > 0) return targetRefs.some((ref) => names(ref, object.metadata.namespace, site));
  return Object.entries(labelsOf(object)).every(([name, value]) => site.labels[name] === value);
}

export const labelsOf = (object: Selecting): Readonly<Record<string, string>> =>
  (object.kind === "EnvoyFilter" ? object.spec.workloadSelector?.labels : object.spec.selector?.matchLabels) ?? {};

export function names(ref: PolicyTargetReference, namespace: string | undefined, site: Target): boolean {
  if (!isSupportedTarget(ref)) return false;
  if (ref.kind === "GatewayClass")
    return site.kind === "Gateway" && namespace === site.policy.rootNamespace && ref.name === site.policy.className;
  return ref.kind === site.kind && namespace === site.namespace && ref.name === site.name;
}

/**
 * The ports of a site on which an extension runs for all traffic: those that `spec.match` selects. In the mesh, the
 * node's proxy counts as both the client and the server.
 */
export function matchedPorts(object: TrafficExtension, site: Site): readonly number[] {
  return (selects(object, site) ? site.ports : []).filter((port) =>
    matchesPort(object.spec, port, site.kind === "Service"),
  );
}

/** The other ports of a Gateway, on which the extension runs only for the requests to its Services. */
export function portsForServices(object: TrafficExtension, site: Site): readonly number[] {
  const needed = (site.services ?? [])
    .flatMap(({ extensions }) => extensions)
    .flatMap(({ key, ports }) => (key === keyOf(object) ? ports : []));
  return [...new Set(needed).difference(new Set(matchedPorts(object, site)))];
}
