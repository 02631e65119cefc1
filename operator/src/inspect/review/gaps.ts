// Finds gaps: the parts of the input whose effect `diff` and `exposure` cannot see, such as invalid files or detached
// routes. If these were not reported, an empty report would be read as "no change".
import { hash } from "node:crypto";
import { dirname } from "node:path";
import { deepEqual, fieldAt, fieldOf, fieldsOf, listOf, textOf } from "../../core/lib/index.ts";
import { namespaceOf } from "../../core/kubernetes-facts/index.ts";
import { isStoredKind, storeKeyOf } from "../../core/store/index.ts";
import { disallowedFilterProblems } from "../../gatewayapi/index.ts";
import type { Finding, Input } from "../check/index.ts";
import { routeKeyOf } from "../explain/index.ts";
import { findReferences, getStoredObject, type ObjectFieldRef } from "../overview/index.ts";
import { type Configuration, omit, type Pair } from "../request-classes/index.ts";
import { kindAndKey } from "./assumptions.ts";
import type { ReviewGap } from "./results.ts";
import { distinct, formatFirstFew, locateObject } from "./reported-outcome.ts";
import type { ReviewVersion } from "./versions.ts";

const refOf = ({ kind, namespace, name }: Pick<Finding, "kind" | "namespace" | "name">): ObjectFieldRef => ({
  kind,
  key: namespace === "" ? name : `${namespace}/${name}`,
});

const contentHashOf = (input: Input): string | undefined =>
  "bytes" in input ? hash("sha256", input.bytes) : undefined;

/**
 * The findings that leave an object or a file out. A second copy of an object counts only if it differs, or if it is a
 * route of another installation, which may have other guards.
 */
function findSkippedInputFindings({ manifests }: ReviewVersion): readonly Finding[] {
  const found = (manifests?.findings ?? []).filter(
    ({ severity, rule, kind }) =>
      (severity === "error" || rule === "not-rendered" || rule === "duplicate-object") &&
      (kind === "" || isStoredKind(kind) || rule === "unknown-kind"),
  );
  const copies = Map.groupBy((found.length > 0 && manifests?.objects) || [], (object) => kindAndKey(refOf(object)));
  return found.filter((finding) => {
    if (finding.rule !== "duplicate-object") return true;
    const all = copies.get(kindAndKey(refOf(finding))) ?? [];
    const installations = new Set(
      all.map(({ installation, document }) => installation?.file ?? dirname(document.file)),
    );
    if (finding.kind.endsWith("Route") && installations.size > 1) return true;
    const [first, ...others] = all.map(({ value, unknownData }) => [
      omit(value, "metadata status"),
      Object.entries(fieldsOf(fieldOf(value["metadata"], "labels"))).filter(([key]) => !key.includes(".fluxcd.")),
      unknownData,
    ]);
    return others.some((other) => !deepEqual(first, other));
  });
}

/** One gap for each object or location. */
function findingsToGaps(findings: readonly Finding[]): readonly ReviewGap[] {
  const gaps = findings.map((finding): ReviewGap => {
    const { kind, file, line, field, rule, message } = finding;
    // A message about a Secret, or about text that may be one, may quote its value.
    const mayQuote = (kind === "Secret" && rule !== "duplicate-object") || rule === "yaml";
    const why = mayQuote ? "it is not valid; gatewright check says why" : `${field && `${field}: `}${message}`;
    const object = kind && kindAndKey(refOf(finding));
    return { ...(object && { object }), place: `${file}:${line}`, text: `left out: ${why}`, name: object || file };
  });
  return [...new Map(gaps.toReversed().map((gap) => [gap.object ?? gap.place, gap])).values()].toReversed();
}

/** Templates, unreadable files and conflicting duplicates. Unlike invalid objects, they may reach the cluster. */
export const unreadableInputGaps = (version: ReviewVersion): readonly ReviewGap[] =>
  findingsToGaps(
    findSkippedInputFindings(version).filter(({ rule }) => /^(not-rendered|duplicate-object|yaml|file)$/.test(rule)),
  );

/** The objects and files that could not be read. Those that `other` has in the same form are left out. */
export function skippedObjectGaps(version: ReviewVersion, other?: ReviewVersion): readonly ReviewGap[] {
  const { manifests } = version;
  const unread = findSkippedInputFindings(version);
  if (unread.length === 0) return [];
  const contents = new Set(other?.manifests?.inputs.flatMap((input) => contentHashOf(input) ?? []));
  const same = new Set(
    manifests?.inputs.flatMap((input) => (contents.has(contentHashOf(input) ?? "") ? input.name : [])),
  );
  const [own, others] = [manifests, other?.manifests].map((each) =>
    Map.groupBy(each?.objects ?? [], (object) => kindAndKey(refOf(object))),
  );
  const isSame = (name: string) =>
    own?.has(name) &&
    deepEqual(
      own.get(name)?.map(({ value }) => value),
      others?.get(name)?.map(({ value }) => value),
    );
  return findingsToGaps(unread.filter((finding) => !same.has(finding.file) && !isSame(kindAndKey(refOf(finding)))));
}

/** The messages of the conditions that say why an object, or a parent or listener of it, is not accepted. */
function falseConditionMessages(
  { statuses }: Configuration,
  ref: ObjectFieldRef,
  type = "Accepted",
): readonly string[] {
  const status = statuses.get(kindAndKey(ref))?.status;
  return [status, ...listOf(fieldOf(status, "parents")), ...listOf(fieldOf(status, "listeners"))]
    .flatMap((holder) => listOf(fieldOf(holder, "conditions")).map(fieldsOf))
    .filter((condition) => condition["type"] === type && condition["status"] === "False")
    .map(({ message }) => textOf(message));
}

/** Whether an object, or a part of it, is not accepted or has a reference that fails. */
export const hasFailedCondition = ({ configuration }: ReviewVersion, ref: ObjectFieldRef): boolean =>
  ["Accepted", "ResolvedRefs"].some((type) => falseConditionMessages(configuration, ref, type).length > 0);

function gatewayUnservedReason(configuration: Configuration, gateway: string): string {
  const name = configuration.store.objects.Gateway.get(gateway)?.spec.gatewayClassName ?? "";
  const [ofClass] = falseConditionMessages(configuration, { kind: "GatewayClass", key: name });
  if (ofClass !== undefined) return `its GatewayClass ${name} is not accepted: ${ofClass}`;
  const [own] = falseConditionMessages(configuration, { kind: "Gateway", key: gateway });
  return own === undefined ? `its GatewayClass ${name} is not Gatewright's` : `it is not accepted: ${own}`;
}

/** Why a route does not serve all that it asks for. Undefined if there is no such reason. */
function routeUnservedReason(configuration: Configuration, route: ObjectFieldRef): string | undefined {
  const [own] = falseConditionMessages(configuration, route);
  if (own !== undefined) return `is not accepted: ${own}`;
  const gateway = configuration.attachments
    .get(routeKeyOf(route))
    ?.parents.map((parent): ObjectFieldRef => ({ kind: "Gateway", key: parent.gateway }))
    .find((parent) => falseConditionMessages(configuration, parent).length > 0);
  return (
    gateway &&
    `may lack a listener, since ${kindAndKey(gateway)} reports: ${falseConditionMessages(configuration, gateway).at(-1)}`
  );
}

function unservedRouteNotes(version: ReviewVersion, routes: readonly ObjectFieldRef[]): readonly string[] {
  const unserved = routes
    .filter((ref) => !unknownEffectReason(version, ref))
    .flatMap((ref) => [routeUnservedReason(version.configuration, ref) ?? []].flat().map((why) => ({ ref, why })));
  return [...Map.groupBy(unserved, ({ why }) => why)].map(([why, own]) => {
    const names = own.map(({ ref }) => kindAndKey(ref));
    return `${names.length > 1 ? "Each of " : ""}${formatFirstFew(names, 3)} ${why}`;
  });
}

/** Notes on the edits that may not do what their author expects, although no class of requests shows that. */
export function notesOnEdits(
  [before, after]: Pair<ReviewVersion>,
  changed: readonly ObjectFieldRef[],
): readonly string[] {
  const { kept = [], removed = [] } = Object.groupBy(
    changed.filter((ref) => routeKeyOf(ref) !== ""),
    (ref) => (after.objects.has(kindAndKey(ref)) ? "kept" : "removed"),
  );
  const ofRoutes = [
    ...unservedRouteNotes(after, kept),
    ...unservedRouteNotes(before, removed).map((note) => `Before its removal: ${note}`),
  ];
  const stubbedReferences = ({ objects, assumed, manifests }: ReviewVersion, refs: Iterable<ObjectFieldRef>) =>
    [...refs]
      .flatMap((ref) => findReferences(ref, objects.get(kindAndKey(ref))?.object))
      .map(({ to }) => kindAndKey(to))
      .filter((name) => assumed.has(name) && !manifests?.written.has(name));
  const missingReferences = distinct(stubbedReferences(after, changed));
  const missingBefore = new Set(missingReferences.length > 0 ? stubbedReferences(before, before.objects.values()) : []);
  const newlyMissing = missingReferences.filter((name) => !missingBefore.has(name));
  return [
    ...ofRoutes.slice(0, 5),
    ...(ofRoutes.length > 5 ? ["Further changed routes have such problems; gatewright check lists them."] : []),
    ...(newlyMissing.length > 0
      ? [`Newly referred to, but not in the input, so check the name: ${formatFirstFew(newlyMissing)}.`]
      : []),
  ];
}

/** Why this version does not serve an object, or lacks the object's target. Undefined if neither is the case. */
function detachmentReason(
  { configuration, isComplete, changes }: ReviewVersion,
  ref: ObjectFieldRef,
): string | undefined {
  const { attachments, gateways, store } = configuration;
  const parents = attachments.get(routeKeyOf(ref))?.parents ?? [];
  if (ref.kind === "Gateway")
    return gateways.get(ref.key)?.served ? undefined : gatewayUnservedReason(configuration, ref.key);
  if (routeKeyOf(ref) === "") {
    const targets = findReferences(ref, getStoredObject(store, ref)).filter(({ from }) =>
      from.field?.startsWith("spec.targetRef"),
    );
    const selectors = listOf(fieldOf(fieldOf(getStoredObject(store, ref), "spec"), "targetSelectors"));
    const inputHasKind = (kind: unknown) =>
      changes.some((each) => each.kind === kind && namespaceOf(each.key) === namespaceOf(ref.key));
    const kind = selectors.map((each) => fieldOf(each, "kind")).find((each) => !isComplete && !inputHasKind(each));
    if (kind !== undefined) return `it selects by labels, and the input has no ${textOf(kind)} of its namespace`;
    const absent = isComplete ? undefined : targets.find(({ to }) => getStoredObject(store, to) === undefined);
    return absent && `it targets ${kindAndKey(absent.to)}, which is not in the input`;
  }
  if (!parents.every(({ gateway }) => gateways.get(gateway)?.served === false)) return undefined;
  const parent = parents[0]?.gateway;
  const why = parent === undefined ? "" : `; for Gateway ${parent}, ${gatewayUnservedReason(configuration, parent)}`;
  return `it has no parent that Gatewright serves${why}`;
}

/** Why a route is refused here, although the cluster may serve it. Undefined if there is no such doubt. */
function uncertainRefusalReason(
  { configuration, isComplete, changes }: ReviewVersion,
  ref: ObjectFieldRef,
): string | undefined {
  const { attachments, rules, classFilters } = configuration;
  const parents = attachments.get(routeKeyOf(ref))?.parents ?? [];
  const view = rules.get(routeKeyOf(ref));
  const [refused] = parents.flatMap(({ gateway }) =>
    view ? disallowedFilterProblems(view, classFilters.get(gateway)) : [],
  );
  return refused && !isComplete && !changes.some(({ kind }) => kind === "MeshConfig")
    ? `${refused.message}, unless a MeshConfig that is not in the input allows it`
    : undefined;
}

/** Why a route lacks a default Gateway here, although it may have one in the cluster. */
function uncertainDefaultGatewayReason(version: ReviewVersion, ref: ObjectFieldRef): string | undefined {
  const { configuration, isComplete, objects } = version;
  const { gateways, classes, store } = configuration;
  if (isComplete || fieldAt(getStoredObject(store, ref), "spec", "useDefaultGateways") !== "All") return undefined;
  const [refusal] = [...gateways.keys()].toSorted().flatMap((key) => {
    const stated = classes.get(gateways.get(key)?.className ?? "")?.stated;
    return stated && objects.has(`MeshConfig ${storeKeyOf(stated)}`)
      ? []
      : falseConditionMessages(configuration, { kind: "Gateway", key }, "DefaultGateway");
  });
  return refusal && `${refusal.split(";")[0]}, unless a MeshConfig that is not in the input allows it`;
}

/** Why the effect of an object cannot be seen in this version. Undefined if it can. */
const unknownEffectReason = (version: ReviewVersion, ref: ObjectFieldRef): string | undefined =>
  uncertainDefaultGatewayReason(version, ref) ?? detachmentReason(version, ref) ?? uncertainRefusalReason(version, ref);

/** Whether an object belongs to another implementation, or to no Gateway. */
export const isDetached = (version: ReviewVersion, ref: ObjectFieldRef): boolean =>
  detachmentReason(version, ref) !== undefined && uncertainDefaultGatewayReason(version, ref) === undefined;

/** Those of the objects whose effect can be seen in none of the versions that have them. */
export const unknownEffectGaps = (
  versions: readonly ReviewVersion[],
  refs: readonly ObjectFieldRef[],
): readonly ReviewGap[] =>
  refs.flatMap((ref) => {
    const versionsWithObject = versions.filter(({ objects }) => objects.has(kindAndKey(ref)));
    const reasons = versionsWithObject.map((version) => unknownEffectReason(version, ref));
    const [version, text] = [versionsWithObject.at(-1), reasons.at(-1)];
    return version && text && reasons.every(Boolean) ? { ...locateObject(version, ref), text } : [];
  });

/** The routes of the later version that use a changed HTTPFilter. */
export function routesUsingFilters(
  { objects }: ReviewVersion,
  changed: readonly ObjectFieldRef[],
): readonly ObjectFieldRef[] {
  const filters = new Set(changed.filter(({ kind }) => kind === "HTTPFilter").map(kindAndKey));
  const uses = (route: ObjectFieldRef, object: unknown) =>
    findReferences(route, object).some(({ to }) => filters.has(kindAndKey(to)));
  return [...(filters.size > 0 ? objects.values() : [])].filter(
    (each) => routeKeyOf(each) !== "" && uses(each, each.object),
  );
}

/** The kinds that affect neither which requests are served, nor how. */
const irrelevantKinds = new Set([
  "ConfigMap",
  "EndpointSlice",
  "Pod",
  "Secret",
  "XTelemetryPolicy",
  "ClusterTrustBundle",
]);

export function forbiddenKindGaps({ cluster }: ReviewVersion): readonly ReviewGap[] {
  const kinds = cluster?.forbidden.filter((kind) => !irrelevantKinds.has(kind)) ?? [];
  return kinds.length === 0 ? [] : [{ text: `you may not read every ${kinds.join(", ")} of the cluster` }];
}

/** A tool may apply an object without a namespace over an existing object of the same name. */
export function missingNamespaceGaps(version: ReviewVersion): readonly ReviewGap[] {
  const { cluster, manifests } = version;
  const stored = Map.groupBy(cluster?.changes ?? [], ({ kind, key }) => `${kind} ${key.split("/")[1]}`);
  return (cluster ? (manifests?.objects ?? []) : []).flatMap((object) => {
    const sameNameObjects = stored.get(`${object.kind} ${object.name}`)?.map(kindAndKey) ?? [];
    const ref = refOf(object);
    if (
      fieldOf(object.value["metadata"], "namespace") ||
      sameNameObjects.length === 0 ||
      sameNameObjects.includes(kindAndKey(ref))
    )
      return [];
    const text = `it has no namespace, but the cluster has ${formatFirstFew(sameNameObjects, 3)}: state the namespace`;
    return { ...locateObject(version, ref), text };
  });
}

export function assumptionNotes(version: ReviewVersion, other?: ReviewVersion): readonly string[] {
  const { assumed, manifests } = version;
  const names = [...assumed].filter((name) => !name.startsWith("ReferenceGrant ")).toSorted();
  const isSpecial = (name: string) => /^(Gateway|GatewayClass|ListenerSet|Namespace) /.test(name);
  const ofKind = (kind: string) =>
    names.filter((name) => name.startsWith(`${kind} `)).map((name) => name.slice(kind.length + 1));
  const hasUnknownData = (name: string) => manifests?.written.get(name)?.unknownData !== undefined;
  const note = (items: readonly string[], formatNote: (list: string) => string) =>
    items.length > 0 ? [formatNote(formatFirstFew(items, 3))] : [];
  return [
    ...note(
      [...ofKind("Gateway"), ...ofKind("ListenerSet")],
      (list) => `Not in the input, and assumed to accept all routes, without TLS or guards: ${list}.`,
    ),
    ...note(
      ofKind("GatewayClass"),
      (list) => `Not in the input, and assumed to be of Gatewright: GatewayClass ${list}.`,
    ),
    ...note(
      ofKind("Namespace"),
      (list) => `Not in the input, and assumed to have the labels that listeners select: Namespace ${list}.`,
    ),
    ...note(
      names.filter((name) => !isSpecial(name) && !hasUnknownData(name)),
      (list) => `Not in the input, and assumed to exist: ${list}.`,
    ),
    ...note(
      names.filter(hasUnknownData),
      (list) => `Encrypted, filled in later or invalid, and assumed to have valid data: ${list}.`,
    ),
    ...note(version.foreignParameters, (list) => `The parameters of another controller are ignored: ${list}.`),
    ...(manifests?.foreignPolicies || other?.manifests?.foreignPolicies
      ? [
          "Policies of other implementations have no effect in Gatewright, so this report ignores them; gatewright check lists them.",
        ]
      : []),
  ];
}
