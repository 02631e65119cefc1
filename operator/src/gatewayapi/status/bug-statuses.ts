// Makes a status say that a step of translation has thrown. The status that translation has computed may be missing
// or outdated then.
import { type Fields, fieldsOf, listOf } from "../../core/lib/index.ts";
import { namespaceOf } from "../../core/kubernetes-facts/index.ts";
import { type BackendKind, isBackendKind, type StoredKind } from "../../core/store/index.ts";
import { backendDefinitionOf } from "../backends/index.ts";
import { cutMessage } from "../messages.ts";
import type { DesiredStatus } from "../views.ts";
import { isRoute, type Objects, parentRefsOf, reachOfParent } from "./bug-reach.ts";

type StatusKind = DesiredStatus["kind"];

/** The list in which each kind has its conditions for each Gateway. Backends say so in their definitions. */
const listsByKind: Readonly<Record<Exclude<StatusKind, BackendKind>, "parents" | "ancestors" | undefined>> = {
  HTTPRoute: "parents",
  GRPCRoute: "parents",
  TLSRoute: "parents",
  TCPRoute: "parents",
  UDPRoute: "parents",
  BackendTLSPolicy: "ancestors",
  ServicePolicy: "ancestors",
  XBackendTrafficPolicy: "ancestors",
  XTelemetryPolicy: "ancestors",
  GatewayClass: undefined,
  XMesh: undefined,
  Gateway: undefined,
  ListenerSet: undefined,
  HTTPFilter: undefined,
  TrafficExtension: undefined,
  EnvoyFilter: undefined,
  MeshConfig: undefined,
};

export const hasStatus = (kind: StoredKind): kind is StatusKind =>
  isBackendKind(kind) ? backendDefinitionOf(kind).statusList !== undefined : kind in listsByKind;

export type BugNotice = {
  readonly kind: StatusKind;
  readonly key: string;
  readonly message: string;
  /** False if only the status itself is affected. */
  readonly isClosed: boolean;
};

export type BugContext = {
  readonly store: Objects;
  readonly controllerName: string;
  readonly isOurs: (configuration: string) => boolean;
};

/** The status that reports a bug. Undefined if the object is not ours. */
export function withBugNotice(
  computed: DesiredStatus | undefined,
  notice: BugNotice,
  context: BugContext,
): DesiredStatus | undefined {
  const { kind, key, isClosed } = notice;
  const object = context.store.objects[kind].get(key);
  const status = computed?.status ?? blankStatus(notice, context);
  if (object === undefined || status === undefined) return undefined;
  const generation = object.metadata.generation ?? 0;
  const told = { reason: "InternalError", message: cutMessage(notice.message), observedGeneration: generation };

  function tell(holder: Fields): Fields {
    const nested = ["parents", "ancestors", "listeners"].filter((list) => list in holder);
    const entries = nested.map((list) => [list, listOf(holder[list]).map((entry) => tell(fieldsOf(entry)))]);
    if (!("conditions" in holder)) return { ...holder, ...Object.fromEntries(entries) };
    const stated = listOf(holder["conditions"]).map(fieldsOf);
    const all = stated.length === 0 ? [{ type: "Accepted", status: "Unknown" }] : stated;
    const conditions = all.map((each) =>
      each.type === "Accepted" || (isClosed && each.type === "Programmed")
        ? { type: each.type, status: isClosed ? "False" : each.status, ...told }
        : each,
    );
    return { ...holder, ...Object.fromEntries(entries), conditions };
  }

  return { kind, key, generation, status: tell(status), problems: [] };
}

/** A status without conditions, for an object that translation has given none. */
function blankStatus(name: BugNotice, { store, controllerName, isOurs }: BugContext): Fields | undefined {
  const { kind, key } = name;
  const ownRefs = parentRefsOf(store, name).filter((ref) => reachOfParent(store, name, ref).some(isOurs));
  if (isRoute(name))
    return ownRefs.length === 0
      ? undefined
      : { parents: ownRefs.map((parentRef) => ({ parentRef, controllerName, conditions: [] })) };
  const list = isBackendKind(kind) ? backendDefinitionOf(kind).statusList : listsByKind[kind];
  if (list !== undefined) {
    // Its Gateways are unknown, so it is its own ancestor.
    const { apiVersion = "", metadata } = store.objects[kind].get(key) ?? {};
    const ref = { group: apiVersion.split("/")[0], kind, namespace: namespaceOf(key), name: metadata?.name };
    return { [list]: [{ [list === "parents" ? "parentRef" : "ancestorRef"]: ref, controllerName, conditions: [] }] };
  }
  const isForeign =
    (kind === "Gateway" && !isOurs(key)) ||
    (kind === "ListenerSet" && ownRefs.length === 0) ||
    ((kind === "GatewayClass" || kind === "XMesh") &&
      store.objects[kind].get(key)?.spec.controllerName !== controllerName);
  return isForeign ? undefined : { conditions: [] };
}
