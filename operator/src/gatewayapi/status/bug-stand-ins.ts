// What takes the place of an object on which a step of translation throws. Each stand-in fails closed by the rules for
// fields that we cannot read (gatewayapi/unread-fields.md), and each has less of the object than the one before it.
import { hash } from "node:crypto";
import { kinds } from "@gatewright/crd-types";
import { type Fields, fieldsOf, listOf, textOf } from "../../core/lib/index.ts";
import { objectKey } from "../../core/kubernetes-facts/index.ts";
import { backendKinds, type Change, type StoredKind, storedKinds, type UnreadField } from "../../core/store/index.ts";
import { backendDefinitionOf } from "../backends/index.ts";

export type ObjectName = { readonly kind: StoredKind; readonly key: string };

export type StandIn = {
  /** The object that it replaces. */
  readonly of: ObjectName;
  /** Its place among the stand-ins of that object. */
  readonly level: number;
  readonly changes: () => readonly Change[];
  /** Set if a route has lost its matches. Its requests would fall to other routes, so its hosts must be closed. */
  readonly closesHosts?: true;
};

export const routeKinds = ["HTTPRoute", "GRPCRoute", "TLSRoute", "TCPRoute", "UDPRoute"] as const;

/**
 * The key of a stand-in that has lost the object's name, and so is another entry in every table. No object can have
 * such a name. It sorts before all real ones, so that a stand-in loses no request in a tie.
 */
export const standInKey = ({ kind, key }: ObjectName): string =>
  objectKey(key.slice(0, key.indexOf("/")), `.closed-${hash("sha256", `${kind} ${key}`).slice(0, 10)}`);

type Form = (name: ObjectName, object: Fields) => readonly (ObjectName & { readonly object: Fields | undefined })[];

function unreadOf({ kind, key }: ObjectName): readonly UnreadField[] {
  return [{ field: "spec", reason: "InternalError", message: `a bug in Gatewright has closed ${kind} ${key}` }];
}

const pick = (value: unknown, ...names: readonly string[]): Fields =>
  Object.fromEntries(Object.entries(fieldsOf(value)).filter(([name]) => names.includes(name)));

function anonymous(name: ObjectName, kind: StoredKind, { metadata }: Fields, spec: unknown) {
  const key = standInKey(name);
  const kept = pick(metadata, "namespace", "creationTimestamp", "generation");
  const identity = { apiVersion: kinds[kind].apiVersion, kind, metadata: { ...kept, name: key.split("/")[1] } };
  return { kind, key, object: { ...identity, spec, unread: unreadOf(name) } };
}

const unread: Form = (name, object) => [{ ...name, object: { ...object, unread: unreadOf(name) } }];
const removed: Form = (name) => [{ ...name, object: undefined }];
const withoutData: Form = (name, object) => unread(name, pick(object, "apiVersion", "kind", "metadata", "type"));

const renamed =
  (reduce: (spec: Fields) => Fields = (spec) => spec): Form =>
  (name, object) => [...removed(name, object), anonymous(name, name.kind, object, reduce(fieldsOf(object["spec"])))];

/** An HTTPFilter with a field that we do not know counts as a guard. */
const asGuard = { closedByBug: true };

/** An invalid script is left out unless its phase is that of a guard, although it may refuse requests in any. */
const withGuardPhase = (spec: Fields): Fields =>
  /\brespond\b/.test(textOf(fieldsOf(spec["lua"])["inlineCode"])) && spec["phase"] !== "AUTHN"
    ? { ...spec, phase: "AUTHZ" }
    : spec;
const unreadExtension: Form = (name, object) =>
  unread(name, { ...object, spec: withGuardPhase(fieldsOf(object["spec"])) });

/** A backend stays, since the mesh would not capture a missing Service, and gets a guard that admits nobody. */
const guarded: Form = (name, object) => {
  const target = { group: storedKinds[name.kind].group, kind: name.kind, ...pick(object["metadata"], "name") };
  return [anonymous(name, "HTTPFilter", object, { targetRefs: [target], ...asGuard })];
};

const placeOf = (spec: Fields) => pick(spec, "parentRefs", "useDefaultGateways", "hostnames");

/** The backends stay, so that other routes do not expose them by another spelling of a path. */
const withOnlyMatches = renamed((spec) => ({
  ...placeOf(spec),
  rules: listOf(spec["rules"]).map((rule) => ({
    ...pick(rule, "matches"),
    backendRefs: listOf(fieldsOf(rule)["backendRefs"]).map((ref) =>
      pick(ref, "group", "kind", "namespace", "name", "port", "weight"),
    ),
  })),
}));
const withOnlyHosts = renamed((spec) => ({ ...placeOf(spec), rules: [{ backendRefs: [] }] }));

const routeForms = [unread, withOnlyMatches, withOnlyHosts];
const policyForms = [unread, renamed()];

/**
 * The kinds that have stand-ins, those that tend to close the least first. The others have none that is safe: invalid
 * settings leave the last valid ones in effect, and a missing pod has no mTLS.
 */
const formsByKind: ReadonlyMap<StoredKind, readonly Form[]> = new Map<StoredKind, readonly Form[]>([
  ...routeKinds.map((kind) => [kind, routeForms] as const),
  // Only the backends whose status we write are closed by a field that we cannot read.
  ...backendKinds.map((kind) => [kind, [backendDefinitionOf(kind).statusList ? unread : guarded]] as const),
  ["EndpointSlice", [removed]],
  ["BackendTLSPolicy", policyForms],
  ["ServicePolicy", policyForms],
  ["XBackendTrafficPolicy", policyForms],
  ["HTTPFilter", [unread, renamed((spec) => ({ ...pick(spec, "targetRefs", "targetSelectors"), ...asGuard }))]],
  ["XTelemetryPolicy", policyForms],
  ["ListenerSet", policyForms],
  ["TrafficExtension", [unreadExtension, renamed(withGuardPhase)]],
  ["EnvoyFilter", policyForms],
  ["Secret", [withoutData]],
  ["ConfigMap", [withoutData]],
  ["ReferenceGrant", [removed]],
]);

const kindOrder = [...formsByKind.keys()];

/** Orders stand-ins by how much they tend to close. */
export const compareStandIns = (left: StandIn, right: StandIn): number =>
  left.level - right.level ||
  kindOrder.indexOf(left.of.kind) - kindOrder.indexOf(right.of.kind) ||
  (left.of.key < right.of.key ? -1 : 1);

/** A ServicePolicy that is invalid enrols no port, which leaves the port open. */
const setsMtls = (object: unknown): boolean => "mtls" in fieldsOf(fieldsOf(object)["spec"]);

export const standInsOf = (of: ObjectName, object: unknown): readonly StandIn[] =>
  (object === undefined || setsMtls(object) ? [] : (formsByKind.get(of.kind) ?? [])).map((form, level) => ({
    of,
    level,
    // Each form keeps the fields that its kind requires.
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion
    changes: () => form(of, fieldsOf(object)) as readonly Change[],
    ...(form === withOnlyHosts && { closesHosts: true }),
  }));
