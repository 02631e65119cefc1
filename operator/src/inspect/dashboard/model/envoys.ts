// Builds the dashboard's items for Envoys and for traffic from the reports of the operator's replicas. An object is
// quarantined, and left out of the configuration, if Envoy has NACKed it.
import { parseQuarantineKey, parseRouteKey, type Problem, type Translation } from "../../../gatewayapi/index.ts";
import { configurationKey, nodesConfiguration, parseConfigurationKey } from "../../../core/ir/index.ts";
import { fieldOf, listOf, textOf } from "../../../core/lib/index.ts";
import type { Reconciler } from "../../../serve/reconcile/index.ts";
import { isStoredKind, storeKeyOf } from "../../../core/store/index.ts";
import { selectorReferences } from "../../overview/index.ts";
import type { EnvoyItem, EnvoyRejection, Traffic, TrafficItem } from "../items.ts";
import { parseObjectName, toObjectName } from "./names.ts";
import type { ReplicaReport } from "./report.ts";
import { addTraffic } from "./traffic.ts";

/** An Envoy that lacks the current configuration. `lag` says since when, and why. */
export type EnvoyLag = { readonly proxy: string; readonly nodeId: string; readonly lag: string };

/** The Envoys of all replicas, those that are behind, and an entry for each Gateway that has none. */
export function* envoyItems(
  reconciler: Reconciler,
  reports: readonly ReplicaReport[],
  behind: readonly EnvoyLag[],
): Generator<EnvoyItem> {
  const { quarantined, ir } = reconciler;
  const quarantinedObjects = [...quarantined.keys()].map((entry) => {
    const { kind, key, proxy } = parseQuarantineKey(entry);
    const what = `${kind} ${key}`;
    return {
      gateways: new Set(proxy === undefined ? gatewaysUsing(what, reconciler) : [proxy]),
      rejection: { what, object: parseObjectName(what), message: quarantined.get(entry)?.message ?? "" },
    };
  });
  const withoutEnvoy = new Set(ir.proxies.keys());
  const unmatchedLags = new Map(behind.map((each) => [`${each.proxy} ${each.nodeId}`, each]));
  for (const { replica, clients, unread } of reports)
    for (const { proxy, nodeId, isCurrent, rejected: resources } of clients) {
      withoutEnvoy.delete(proxy);
      const object = parseConfigurationKey(proxy);
      const rejected: readonly EnvoyRejection[] = [
        ...quarantinedObjects.filter(({ gateways }) => gateways.has(proxy)).map(({ rejection }) => rejection),
        ...resources.map(({ type, name, message }) => ({
          what: `${type} ${name}`,
          ...(type === "listener" && { object }),
          message,
        })),
      ];
      const id = `${proxy} ${nodeId}`;
      const lag = unmatchedLags.get(id)?.lag;
      unmatchedLags.delete(id);
      const state = rejected.length > 0 ? "rejected" : isCurrent && lag === undefined ? "current" : "behind";
      yield {
        type: "envoy",
        id,
        object,
        name: nodeId,
        replica,
        state,
        rejected,
        ...(lag !== undefined && { lag }),
        ...(unread.includes(id) && { isSilent: true }),
      };
    }
  for (const [id, { proxy, nodeId: name, lag }] of unmatchedLags) {
    withoutEnvoy.delete(proxy);
    const object = parseConfigurationKey(proxy);
    yield { type: "envoy", id, object, name, replica: "", state: "disconnected", rejected: [], lag };
  }
  for (const id of withoutEnvoy)
    yield {
      type: "envoy",
      id,
      object: toObjectName("Gateway", id),
      name: "",
      replica: "",
      state: "disconnected",
      rejected: [],
    };
}

/** The Gateways that would use this quarantined object. */
function* gatewaysUsing(object: string, { translation, store }: Reconciler): Generator<string> {
  const { rules, attachments, listenerGroups, statuses } = translation;
  const { kind, key } = parseQuarantineKey(object);
  const attachmentPoints = Array.from(translation.sitesSelectedBy(kind, key), parseObjectName);
  if (attachmentPoints.length > 0)
    return yield* attachmentPoints.map((point) =>
      point.kind === "Gateway" ? configurationKey(point) : nodesConfiguration,
    );
  const { namespace } = parseObjectName(object);
  const spec = isStoredKind(kind) ? fieldOf(store.objects[kind].get(key), "spec") : undefined;
  const targets = listOf(fieldOf(spec, "targetRefs")).map(
    (ref) => `${textOf(fieldOf(ref, "kind"))} ${namespace}/${textOf(fieldOf(ref, "name"))}`,
  );
  const selected = (kind === "HTTPFilter" ? selectorReferences(store, key) : []).map(
    ({ to }) => `${to.kind} ${to.key}`,
  );
  const affected = new Set([object, ...targets, ...selected]);
  const mentionsObject = (problems: readonly Problem[] = []) =>
    problems.some(({ subject }) => subject?.kind === kind && subject.key === key);

  for (const id of rules.keys()) {
    const route = parseRouteKey(id);
    const { problems, clusters = [] } = rules.get(id) ?? {};
    const names = [
      `${route.kind} ${route.key}`,
      ...clusters.map(({ origin }) => `${origin.kind} ${origin.namespace}/${origin.name}`),
    ];
    if (mentionsObject(problems) || names.some((name) => affected.has(name)))
      for (const { gateway, listeners } of attachments.get(id)?.parents ?? []) if (listeners.length > 0) yield gateway;
  }
  for (const parent of listenerGroups.keys()) {
    const gateway = listenerGroups.get(parent)?.gateway ?? "";
    if (
      affected.has(parent) ||
      mentionsObject(statuses.get(parent)?.problems) ||
      meshConfigOf(gateway, translation) === object
    )
      yield gateway;
  }
}

function meshConfigOf(gateway: string, { classes, gateways }: Translation): string | undefined {
  const mesh = classes.get(gateways.get(gateway)?.className ?? "")?.mesh;
  return mesh?.metadata.name ? `MeshConfig ${storeKeyOf(mesh)}` : undefined;
}

/** The traffic of all replicas. Envoys keep the counters of deleted routes, which are left out here. */
export function* trafficItems({ store }: Reconciler, reports: readonly ReplicaReport[]): Generator<TrafficItem> {
  const total = new Map<string, Traffic>();
  for (const [id, traffic] of reports.flatMap((report) => report.traffic)) {
    const sumSoFar = total.get(id);
    total.set(id, sumSoFar ? addTraffic(sumSoFar, traffic) : traffic);
  }
  for (const [id, traffic] of total) {
    const [namespace = "", name = "", rule] = id.split("/");
    const kinds = rule === undefined ? (["Gateway"] as const) : (["HTTPRoute", "GRPCRoute"] as const);
    const kind = kinds.find((each) => store.objects[each].get(`${namespace}/${name}`) !== undefined);
    if (kind !== undefined) yield { type: "traffic", id, object: { kind, namespace, name }, ...traffic };
  }
}
