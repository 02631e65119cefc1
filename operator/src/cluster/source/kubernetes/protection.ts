// Classifies the changes that can expose a route if they are applied before an earlier change of another kind.
import { deepEqual, fieldOf, fieldsOf, listOf, textOf } from "../../../core/lib/index.ts";
import { isImpossibleKey, namespaceOf, objectKey, parseDurationMs } from "../../../core/kubernetes-facts/index.ts";
import type { Change, StoredKind } from "../../../core/store/index.ts";
import type { CatchUpScope } from "../../kubernetes/index.ts";

export type StoredResource = NonNullable<Change["object"]>;

export const guardKinds: readonly StoredKind[] = ["HTTPFilter", "TrafficExtension"];

/**
 * The kinds that protect routes which do not refer to them. A route that refers to a missing object fails closed
 * anyway.
 */
export const policyKinds: readonly StoredKind[] = [...guardKinds, "EnvoyFilter", "BackendTLSPolicy", "MeshConfig"];

/** Their listeners have guards, and their labels select guards. */
export const parentKinds: readonly StoredKind[] = ["Gateway", "ListenerSet"];

export const routeKinds: readonly StoredKind[] = ["HTTPRoute", "GRPCRoute", "TCPRoute", "TLSRoute", "UDPRoute"];

/** These kinds can make stored routes take effect: a listener admits routes by the labels of their namespace. */
export const routeAdmittingKinds: readonly StoredKind[] = ["Namespace", "ReferenceGrant"];

/** The labels of Services matter only while a guard selects by them. */
export const orderedKinds: ReadonlySet<StoredKind> = new Set([
  ...policyKinds,
  ...parentKinds,
  ...routeKinds,
  ...routeAdmittingKinds,
  "Service",
]);

/** All custom resources share one etcd, so their resourceVersions can be compared. A built-in kind may have its own. */
export const isCustomKind = (kind: StoredKind): boolean => kind !== "Service" && kind !== "Namespace";

/**
 * `opens`: the change may let new requests through, so the guards that were stored before it must be known. `uncovers`:
 * the change may remove a guard from a route, so the routes that were deleted before it must be known as well.
 */
export type ExposureRisk = "opens" | "uncovers";

/** Whether a guard may select objects by the label of this name. */
export type LabelTest = (name: string) => boolean;

export function exposureRiskOf(
  kind: StoredKind,
  before: StoredResource | undefined,
  after: StoredResource | undefined,
  isSelected: LabelTest,
): ExposureRisk | undefined {
  if (before !== undefined && (after !== undefined || policyKinds.includes(kind))) {
    const kept = new Set(after === undefined ? [] : protectionKeysOf(after, isSelected));
    if (protectionKeysOf(before, isSelected).some((part) => !kept.has(part))) return "uncovers";
  }
  // A new namespace has no routes yet.
  if (after === undefined || (kind === "Namespace" && before === undefined)) return undefined;
  return [routeKinds, parentKinds, routeAdmittingKinds].some((some) => some.includes(kind)) ? "opens" : undefined;
}

const specOf = (object: StoredResource | undefined) => fieldsOf(fieldOf(object, "spec"));

/** Whether two versions have the same effect on guards and routes, as after a status update. */
export const isSameInEffect = (before: StoredResource | undefined, after: StoredResource | undefined): boolean =>
  before !== undefined &&
  after !== undefined &&
  deepEqual(before.metadata.labels, after.metadata.labels) &&
  deepEqual(specOf(before), specOf(after));

/**
 * Lists what an object protects, such as each target of a filter, as comparable strings. An edit that keeps all of them
 * protects at least the same requests.
 */
function protectionKeysOf(object: StoredResource, isSelected: LabelTest): readonly string[] {
  const spec = specOf(object);
  const labels = Object.entries(object.metadata.labels ?? {});
  const targets = [...listOf(spec["targetRefs"]), ...listOf(spec["targetSelectors"])];
  const toJsonKeys = (parts: readonly unknown[]) => parts.map((part) => JSON.stringify(part));
  switch (object.kind) {
    case "HTTPFilter":
    case "BackendTLSPolicy":
      return toJsonKeys(targets.map((target) => [target, spec["except"], spec["scope"], Object.keys(spec).toSorted()]));
    case "TrafficExtension":
      return toJsonKeys(
        (targets.length > 0 ? targets : [spec["selector"]]).map((target) => [target, spec["match"], spec["except"]]),
      );
    case "EnvoyFilter":
      return toJsonKeys([spec]);
    case "MeshConfig":
      // A new entry can give a host away too, so the whole list is one part.
      return toJsonKeys([spec["requireGuards"] === true && "requireGuards", spec["hostOwners"]].filter(Boolean));
    case "Gateway":
    case "ListenerSet": {
      const filters = listOf(spec["listeners"]).flatMap((listener) => {
        const { name, filters: own } = fieldsOf(listener);
        return own === undefined ? [] : [[name, own]];
      });
      const selected = labels.filter(([name]) => isSelected(name));
      return toJsonKeys([...selected, ...filters, ...[spec["tls"] ?? [], spec["infrastructure"] ?? []].flat()]);
    }
    case "Service":
      return toJsonKeys([...labels, spec["selector"] ?? {}]);
    default:
      return [];
  }
}

/** The names of the labels by which an HTTPFilter selects its targets. */
export const selectedLabelsOf = (object: StoredResource | undefined): readonly string[] =>
  ((object?.kind === "HTTPFilter" && object.spec.targetSelectors) || []).flatMap(
    ({ matchLabels = {}, matchExpressions = [] }) =>
      Object.keys(matchLabels).concat(matchExpressions.map(({ key }) => key)),
  );

/** Whether a guard may choose Services by their labels, or by those of their pods. */
export const selectsServices = (object: StoredResource | undefined): boolean =>
  object?.kind === "HTTPFilter"
    ? object.spec.targetSelectors?.some(({ kind }) => kind === "Service") === true
    : object?.kind === "TrafficExtension" && specOf(object)["selector"] !== undefined;

/** Whether a policy may protect Services. */
export const coversServices = (object: StoredResource | undefined): boolean =>
  selectsServices(object) ||
  listOf(specOf(object)["targetRefs"]).some((target) => fieldOf(target, "kind") === "Service");

/** The objects of a kind that may protect a route or Gateway, or that it replaces. Undefined stands for all. */
export function catchUpScopesFor(
  kind: StoredKind,
  { kind: own, key, object }: Change,
): readonly CatchUpScope[] | undefined {
  if (routeAdmittingKinds.includes(own)) return undefined;
  const namespace = namespaceOf(key);
  const spec = specOf(object);
  const resolveRefs = (refs: readonly unknown[], defaultKind: string) =>
    refs.map((ref) => ({
      kind: textOf(fieldOf(ref, "kind")) || defaultKind,
      namespace: textOf(fieldOf(ref, "namespace")) || namespace,
      name: textOf(fieldOf(ref, "name")),
    }));
  const parents = resolveRefs([...listOf(spec["parentRefs"]), spec["parentRef"] ?? []].flat(), "Gateway");
  const backends = resolveRefs(
    listOf(spec["rules"]).flatMap((rule) => listOf(fieldOf(rule, "backendRefs"))),
    "Service",
  );
  // A name goes into a field selector, where a `,` or `=` would make the list fail, and with it everybody's changes wait.
  const referenced = [...parents, ...backends].filter((ref) => !isImpossibleKey(objectKey(ref.namespace, ref.name)));
  const involved = [{ kind: own, namespace, name: key.slice(namespace.length + 1) }, ...referenced];
  const hasUnnamedGateway = spec["useDefaultGateways"] === "All" || parents.some((ref) => ref.kind === "ListenerSet");
  if (hasUnnamedGateway && (kind === "Gateway" || kind === "HTTPFilter")) return undefined;
  if (kind === "HTTPFilter" || kind === "BackendTLSPolicy")
    return involved.map((ref) => ({ namespace: ref.namespace }));
  return policyKinds.includes(kind) ? undefined : involved.filter((ref) => ref.kind === kind);
}

/**
 * Returns the change with its object extended by fields that exist only in our store, such as `unread`, `kept` or
 * `pruned`.
 */
export const withStoreFields = (change: Change, object: StoredResource, fields: object): Change =>
  Object.assign({ ...change }, { object: { ...object, ...fields } });

// Recognizes the edits that let no request reach anything new, and so need not wait for guards.

const comparedKinds: ReadonlySet<string> = new Set([...routeKinds, ...parentKinds, "Service"]);

/** These labels can expose a route even if no selector uses them, as `gatewright.dev/public` does. */
const exposingLabelPattern = /^(gatewright\.dev|acme\.cert-manager\.io)\//;

/** The API's limit for the weight of a backend. */
const maxWeight = 1_000_000;

/**
 * Whether two versions differ only in positive weights, valid timeouts, and labels that no guard selects. Every other
 * field counts: even an edit of headers can give a backend's secret to unauthenticated clients.
 */
export const hasSameExposure = (
  before: StoredResource | undefined,
  after: StoredResource | undefined,
  isSelected: LabelTest,
): boolean =>
  before !== undefined &&
  after !== undefined &&
  comparedKinds.has(before.kind) &&
  deepEqual(exposureRelevantFields(before, isSelected), exposureRelevantFields(after, isSelected));

function exposureRelevantFields(object: StoredResource, isSelected: LabelTest): unknown {
  const { uid, labels = {} } = object.metadata;
  const relevantLabels = Object.entries(labels).filter(([name]) => isSelected(name) || exposingLabelPattern.test(name));
  const spec = fieldsOf(fieldOf(object, "spec"));
  const rules = listOf(spec["rules"]).map((rule) => {
    const { timeouts, backendRefs, ...rest } = fieldsOf(rule);
    // An invalid value makes its rule fail closed, so correcting it lets requests through again.
    return [rest, areValidTimeouts(timeouts) || timeouts, listOf(backendRefs).map(withoutWeight)];
  });
  return {
    ...object,
    metadata: [uid, Object.fromEntries(relevantLabels)],
    status: undefined,
    spec: { ...spec, rules },
  };
}

function withoutWeight(ref: unknown): unknown {
  const { weight = 1, ...rest } = fieldsOf(ref);
  return [rest, typeof weight === "number" && weight > 0 && weight <= maxWeight ? 1 : weight];
}

function areValidTimeouts(timeouts: unknown): boolean {
  const [requestMs, backendRequestMs] = ["request", "backendRequest"].map((name) =>
    parseDurationMs(textOf(fieldOf(timeouts, name) ?? "0s")),
  );
  return (
    requestMs !== undefined && backendRequestMs !== undefined && (requestMs === 0 || backendRequestMs <= requestMs)
  );
}
