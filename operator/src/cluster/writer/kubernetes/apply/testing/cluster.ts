// A cluster for the tests of the applier, and the objects of a Gateway in it.
import type { Placement, ProxyState } from "../../../../../gatewayapi/index.ts";
import { type ApiRequest, isRawObject, type ListWatchOptions } from "../../../../kubernetes/index.ts";
import {
  applyMergePatch,
  createFakeApiServer,
  createManualTime,
  failure,
  type Interceptor,
  isRecord,
  type JsonObject,
} from "../../../../kubernetes/testing/index.ts";
import type { DesiredObject } from "../../../../../core/kubernetes-facts/index.ts";
import { silentLogger } from "../../../../../core/lib/index.ts";
import { type Applier, createApplier } from "../applier.ts";
import type { ManagedObjectKind } from "../object.ts";

const kinds: readonly ManagedObjectKind[] = [
  { group: "", version: "v1", kind: "Service", plural: "services" },
  { group: "", version: "v1", kind: "Secret", plural: "secrets" },
  { group: "apps", version: "v1", kind: "Deployment", plural: "deployments" },
  { group: "apps", version: "v1", kind: "DaemonSet", plural: "daemonsets" },
  { group: "autoscaling", version: "v2", kind: "HorizontalPodAutoscaler", plural: "horizontalpodautoscalers" },
];
export const paths = {
  service: "/api/v1/namespaces/shop/services/web-gatewright",
  deployment: "/apis/apps/v1/namespaces/shop/deployments/web-gatewright",
  daemonSet: "/apis/apps/v1/namespaces/shop/daemonsets/web-gatewright",
  gateway: "/apis/gateway.networking.k8s.io/v1/namespaces/shop/gateways/web",
  autoscaler: "/apis/autoscaling/v2/namespaces/shop/horizontalpodautoscalers/web-gatewright",
};
export const gateway = "shop/web";

export const owner = {
  apiVersion: "gateway.networking.k8s.io/v1",
  kind: "Gateway",
  name: "web",
  uid: "gw-1",
  controller: true,
};
export const labels = {
  "app.kubernetes.io/managed-by": "gatewright",
  "gateway.networking.k8s.io/gateway-name": "web",
  "gateway.networking.k8s.io/gateway-class-name": "gatewright",
};

type ObjectContent = JsonObject & { readonly metadata?: JsonObject };
export const object = (
  apiVersion: string,
  kind: string,
  { metadata, ...rest }: ObjectContent,
): DesiredObject & JsonObject => {
  const named = { name: "web-gatewright", namespace: "shop", labels, ownerReferences: [owner], ...metadata };
  return { apiVersion, kind, metadata: named, ...rest };
};
export const service = (...ports: readonly number[]) =>
  object("v1", "Service", {
    spec: { type: "LoadBalancer", ports: ports.map((port) => ({ name: `tcp-${port}`, port, protocol: "TCP" })) },
  });
export const deployment = (spec: JsonObject = { replicas: 2 }) => object("apps/v1", "Deployment", { spec });
export const autoscaler = object("autoscaling/v2", "HorizontalPodAutoscaler", { spec: { maxReplicas: 5 } });
export const objects = (...wanted: readonly DesiredObject[]) => ({ kind: "objects", objects: wanted }) as const;

function keyOf(path: string): string {
  const [, namespace, name] = /\/namespaces\/([^/]*)\/[^/]*\/(.*)$/.exec(path) ?? [];
  return namespace === undefined ? path.slice(path.lastIndexOf("/") + 1) : `${namespace}/${name}`;
}

/** A cluster with server-side apply, and what an applier reports about it. */
export function createCluster() {
  const api = createFakeApiServer();
  const time = createManualTime();
  const appliedBefore = new Map<string, JsonObject>();
  const watches = new Set<ListWatchOptions>();
  let isLeader = true;
  let gatewayMetadata: JsonObject | undefined = { uid: owner.uid };
  const ours = new Set<string>();
  const placements = new Map<string, Placement | undefined>();
  const states = new Map<string, ProxyState | undefined>();

  let override: Interceptor | undefined;
  api.intercept((request) => override?.(request));
  api.intercept(({ method, path }) => {
    if (method !== "GET" || path !== paths.gateway) return undefined;
    return gatewayMetadata ? { status: 200, body: { metadata: gatewayMetadata } } : failure(404, "NotFound", "gone");
  });
  // Fields that only the previous apply request had are removed; those of other managers stay.
  api.intercept(({ method, path, contentType, body }) => {
    if (method !== "PATCH" || contentType !== "application/apply-patch+yaml" || !isRecord(body)) return undefined;
    const current = api.get(path);
    const { uid } = isRecord(body["metadata"]) ? body["metadata"] : {};
    if (uid !== undefined && uid !== current?.metadata.uid) return failure(409, "Conflict", "uid mismatch");
    const { apiVersion, kind, metadata, ...content } = body;
    const removals = Object.fromEntries(Object.keys(appliedBefore.get(path) ?? {}).map((key) => [key, null]));
    const emptied = applyMergePatch(current ?? {}, isRecord(content["spec"]) ? { spec: removals } : {});
    const managedFields = [{ manager: "gatewright", operation: "Apply", fieldsV1: fieldsOf(content) }];
    const merged = applyMergePatch(emptied, {
      apiVersion: apiVersion ?? null,
      kind: kind ?? null,
      metadata: { ...(isRecord(metadata) ? metadata : {}), managedFields },
      ...content,
    });
    appliedBefore.set(path, isRecord(content["spec"]) ? content["spec"] : {});
    return { status: 200, body: api.put(path, merged) };
  });

  function emit(options: ListWatchOptions, path: string, found: JsonObject | undefined): void {
    const isOfNode = path.startsWith("/api/v1/nodes/");
    const [, kindPath, key] = /^(.*)\/namespaces\/(.*)$/.exec(path) ?? [];
    const [, plural] = key?.split("/") ?? [];
    if ((isOfNode ? "/api/v1/nodes" : `${kindPath}/${plural}`) !== options.path) return;
    const metadata = isRecord(found?.["metadata"]) ? found["metadata"] : {};
    const isMarked =
      isRecord(metadata["labels"]) && metadata["labels"]["app.kubernetes.io/managed-by"] === "gatewright";
    // List items have no kind.
    const { apiVersion: _, kind: __, ...listed } = structuredClone(found ?? {});
    options.onEvents([
      isRawObject(listed) && (isMarked || isOfNode)
        ? { kind: "present", key: keyOf(path), object: listed }
        : { kind: "gone", key: keyOf(path) },
    ]);
  }
  api.onChange((path, found) => {
    for (const options of watches) emit(options, path, found);
  });

  const doubted: string[] = [];
  const create = (): Applier =>
    createApplier({
      api,
      kinds,
      logger: silentLogger,
      controllerName: "example.com/ours",
      isOwnClass: (label) => label === "gatewright",
      isLeader: () => isLeader,
      isOurs: (key) => ours.has(key),
      reservedPorts: new Map([[19_001, "taken"]]),
      onPlacement: (key, placement) => placements.set(key, placement),
      onState: (key, state) => states.set(key, state),
      clock: time,
      now: time.now,
      watch: (options) => {
        watches.add(options);
        let isListed = false;
        queueMicrotask(() => {
          for (const path of api.paths()) emit(options, path, api.get(path));
          isListed = true;
          options.onState?.();
        });
        return {
          state: () => ({ isListed, objects: 0, lists: 1, watches: 1 }),
          doubt: (key) => void doubted.push(`${options.name} ${key}`),
          close: () => watches.delete(options),
        };
      },
    });

  const writesOf = (requests: readonly ApiRequest[]) =>
    requests.flatMap(({ method, path }) => (method === "GET" ? [] : [`${method} ${path.split("/").slice(-2)[0]}`]));
  return {
    api,
    time,
    create,
    /** The objects that the next lists must report in any case. */
    doubted,
    placements,
    states,
    /** Existing Gateways, whether or not objects are wanted for them. */
    ours,
    /** The Gateway in the API server. */
    setGateway: (metadata: JsonObject | undefined) => (gatewayMetadata = metadata),
    lead: (leads: boolean) => (isLeader = leads),
    /** Replaces the response to a request. */
    override: (interceptor: Interceptor | undefined) => (override = interceptor),
    /** The watched paths. */
    watched: () => [...watches].map(({ path }) => path),
    /** The write requests since the last call. */
    writes: () => writesOf(api.requests.splice(0)),
  };
}

function fieldsOf(value: unknown): JsonObject {
  if (!isRecord(value)) return {};
  return Object.fromEntries(Object.entries(value).map(([name, inner]) => [`f:${name}`, fieldsOf(inner)]));
}

export async function open(...wanted: readonly DesiredObject[]) {
  const cluster = createCluster();
  const applier = cluster.create();
  await applier.synced;
  applier.want(gateway, objects(...wanted));
  applier.compareAll();
  await applier.settled();
  return { ...cluster, applier, created: cluster.writes() };
}

export const message = (state: ProxyState | undefined) => (state?.kind === "pending" ? state.message : state?.kind);
