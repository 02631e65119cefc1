// Finds the edited objects and fields that `diff` names as the cause when a set of requests is handled differently.
// `side` is 0 for the old version and 1 for the new one.
import { deepEqual, fieldOf, fieldsOf, isFields, listOf } from "../../core/lib/index.ts";
import { listenerServingHost, listenersOfGateway } from "../../gatewayapi/index.ts";
import { refOfListener } from "../explain/index.ts";
import { findReferences, namespaceOf, type ObjectFieldRef } from "../overview/index.ts";
import type {
  ListenerHost,
  Pair,
  RequestClass,
  RequestOutcome,
  SelectedChain,
  UndecidedClass,
} from "../request-classes/index.ts";
import { kindAndKey } from "./assumptions.ts";
import type { DiffChange } from "./results.ts";
import { locateObject } from "./reported-outcome.ts";
import type { ReviewVersion } from "./versions.ts";

/** What translation reads of an object. */
function translatedFields(object: unknown): unknown {
  const { apiVersion: _, status: __, metadata, ...content } = fieldsOf(object);
  return object && { ...content, metadata: { labels: fieldOf(metadata, "labels") } };
}

/** The objects that only one version has, or that differ. */
export function changedObjects([before, after]: Pair<ReviewVersion>): readonly ObjectFieldRef[] {
  return [...new Map([...before.objects, ...after.objects])]
    .filter(([name]) => {
      const [earlier, later] = [before.objects.get(name)?.object, after.objects.get(name)?.object];
      return earlier !== later && !deepEqual(translatedFields(earlier), translatedFields(later));
    })
    .map(([, { kind, key }]) => ({ kind, key }));
}

/** The path of the first field in which `after` differs. Undefined if there is none. */
function firstDifference(before: unknown, after: unknown, path: string): string | undefined {
  if (deepEqual(before, after)) return undefined;
  if (Array.isArray(before) && Array.isArray(after)) {
    const index = after.findIndex((item) => !before.some((other) => deepEqual(item, other)));
    return index === -1 ? path : firstDifference(before[index], after[index], `${path}[${index}]`);
  }
  if (!isFields(before) || !isFields(after)) return path;
  const names = Object.keys({ ...after, ...before }).filter((name) => !deepEqual(before[name], after[name]));
  const name = names.find((each) => each !== "metadata") ?? names[0] ?? "";
  // The keys of labels and of a Secret's data are the user's text.
  if (!/^[a-z]\w*$/i.test(name) || path === "data") return path;
  return firstDifference(before[name], after[name], path === "" ? name : `${path}.${name}`);
}

const maxCauses = 3;

/** The kinds that can affect any request, without a reference from its rule. */
const globalSettingsKinds = new Set(["GatewayClass", "MeshConfig", "XMesh"]);

export function createCauseFinder(versions: Pair<ReviewVersion>, changed: readonly ObjectFieldRef[]) {
  const [before, after] = versions;
  const objectIn = (version: ReviewVersion, ref: ObjectFieldRef) => version.objects.get(kindAndKey(ref))?.object;
  const changedKeys = new Set(changed.map(kindAndKey));
  const referencesOf = (ref: ObjectFieldRef) =>
    versions.flatMap((version) => findReferences(ref, objectIn(version, ref)));
  const changedPoliciesByTarget = Map.groupBy(
    changed
      .filter(({ kind }) => kind !== "HTTPFilter" && kind !== "TrafficExtension")
      .flatMap(referencesOf)
      .filter(({ from }) => from.kind === "EndpointSlice" || from.field?.startsWith("spec.targetRef")),
    ({ to }) => kindAndKey(to),
  );

  /**
   * Locates the edit in an object; empty if it has none. For a rule or listener of it, edits of its siblings do not
   * count.
   */
  function locateEdit(ref: ObjectFieldRef, side: 0 | 1): DiffChange["causes"] {
    if (!changedKeys.has(kindAndKey(ref))) return [];
    const objects = [objectIn(before, ref), objectIn(after, ref)] as const;
    const [, list = "", index] = /^spec\.(rules|listeners)\[(\d+)\]/.exec(ref.field ?? "") ?? [];
    const part = { ...ref, field: index === undefined ? undefined : `spec.${list}[${index}]` };
    if (objects[1] === undefined) return [{ ...locateObject(before, part), isRemoved: true }];
    if (objects[0] === undefined) return [locateObject(after, part)];
    const [earlier = [], later = []] = objects.map((object) => listOf(fieldOf(fieldOf(object, "spec"), list)));
    const [current, otherSideItems] = side === 0 ? [earlier, later] : [later, earlier];
    const item = current[Number(index)];
    if (item !== undefined && !otherSideItems.some((other) => deepEqual(other, item))) {
      const counterpart = otherSideItems[Number(index)];
      const isReplaced = counterpart !== undefined && !current.some((each) => deepEqual(each, counterpart));
      if (!isReplaced)
        return [side === 0 ? { ...locateObject(before, part), isRemoved: true } : locateObject(after, part)];
      const field = firstDifference(earlier[Number(index)], later[Number(index)], part.field ?? "");
      return [locateObject(after, { ...ref, field })];
    }
    const [left, right] = objects.map((object) => ({
      ...fieldsOf(translatedFields(object)),
      spec: { ...fieldsOf(fieldOf(object, "spec")), ...(item !== undefined && { [list]: undefined }) },
    }));
    const field = firstDifference(left, right, "");
    return field === undefined ? [] : [locateObject(after, { ...ref, field })];
  }

  /** The edit of a route's hostnames or parents, if a rule's requests change although its matches do not. */
  function locateAttachmentEdit(ref: ObjectFieldRef, side: 0 | 1): DiffChange["causes"] {
    const specs = versions.map((version) => fieldsOf(fieldOf(objectIn(version, ref), "spec")));
    const matchesOf = (at: number) => listOf(specs[at]?.["rules"]).map((rule) => fieldOf(rule, "matches"));
    const current = matchesOf(side)[Number(/^spec\.rules\[(\d+)\]/.exec(ref.field ?? "")?.[1])];
    if (!matchesOf(1 - side).some((other) => deepEqual(other, current))) return [];
    const [earlier, later] = specs.map(({ hostnames, parentRefs }) => ({ hostnames, parentRefs }));
    const field = firstDifference(earlier, later, "spec");
    return field === undefined ? [] : [locateObject(after, { ...ref, field })];
  }

  /** The filters and backends that only this outcome has, and what they refer to. */
  function filtersAndBackendsOf(current: RequestOutcome, other: RequestOutcome | undefined): readonly ObjectFieldRef[] {
    const usedBy = (outcome: RequestOutcome | undefined) =>
      (outcome?.shares ?? []).flatMap(({ filters, backend, refusedBy }) => [
        ...filters,
        ...[backend ?? [], refusedBy ?? []].flat(),
      ]);
    const shared = new Set(usedBy(other).map(({ id }) => id));
    // If the requests now go to a different backend, the cause is not an edit of a backend.
    const namesOf = (outcome: RequestOutcome | undefined) =>
      outcome?.shares.flatMap(({ backend }) => backend?.name ?? []) ?? [];
    const replaced = namesOf(other).length > 0 ? namesOf(current).filter((name) => !namesOf(other).includes(name)) : [];
    const refs = [
      ...usedBy(current).flatMap(({ id, ref, name }) =>
        ref && !shared.has(id) && !replaced.includes(name) ? ref : [],
      ),
      ...(current.rule?.lacks ?? []),
    ];
    return refs.flatMap((ref) => [
      { kind: ref.kind, key: ref.key },
      ...referencesOf(ref).flatMap(({ from, to }) => (from.field?.startsWith("spec.targetRef") ? [] : to)),
      ...(changedPoliciesByTarget.get(kindAndKey(ref)) ?? []).map(({ from }) => ({ kind: from.kind, key: from.key })),
    ]);
  }

  return ({ listenerHost, selected, outcomes }: RequestClass | UndecidedClass): DiffChange["causes"] => {
    const editsAmong = (refsOf: (side: 0 | 1) => readonly ObjectFieldRef[]) =>
      ([1, 0] as const).flatMap((side) => refsOf(side).flatMap((ref) => locateEdit(ref, side)));
    const rules = outcomes.flatMap(({ rule }) => rule?.ref ?? []);
    const namespaces = outcomes
      .flatMap(({ rule }) => (rule ? [rule.ref, ...rule.lacks] : []))
      .map(({ key }) => namespaceOf(key));
    const concernsRuleNamespace = ({ kind, key }: ObjectFieldRef) =>
      kind === "Namespace"
        ? namespaces.includes(key)
        : kind === "ReferenceGrant" && namespaces.includes(namespaceOf(key));
    const refsOfRule = (ref: ObjectFieldRef) =>
      referencesOf(ref).flatMap(({ from, to }) => (from.field?.startsWith(ref.field ?? "spec.rules") ? to : []));
    // The searches go from the most to the least specific. The first that finds an edit decides.
    const searches = [
      () => (rules.length === 1 ? rules.flatMap((ref) => locateAttachmentEdit(ref, outcomes[0]?.rule ? 0 : 1)) : []),
      () => (rules.length === 1 ? editsAmong((side) => [outcomes[side]?.rule?.ref ?? []].flat()) : []),
      () =>
        editsAmong((side) => {
          const current = outcomes[side];
          return current
            ? [...[current.rule?.ref ?? []].flat(), ...filtersAndBackendsOf(current, outcomes[1 - side])]
            : [];
        }),
      () => editsAmong(() => [...rules.flatMap(refsOfRule), ...changed.filter(concernsRuleNamespace)]),
      () =>
        editsAmong((side) =>
          owningListenerOf(selected[side], listenerHost).flatMap((ref) => [
            ref,
            ...referencesOf(ref).map(({ to }) => to),
          ]),
        ),
      () =>
        editsAmong(() => [
          ...rules.map(({ kind, key }) => ({ kind, key })),
          ...changed.filter(({ kind }) => globalSettingsKinds.has(kind)),
        ]),
      // An edit of one listener can end or begin a conflict with another.
      () => editsAmong(() => changed.filter(({ kind, key }) => kind === "Gateway" && key === listenerHost.gateway)),
      () => editsAmong(() => changed.slice(0, maxCauses)),
    ];
    const found =
      searches
        .values()
        .map((search) => search())
        .find((causes) => causes.length > 0) ?? [];
    return [...Map.groupBy(found, ({ object }) => object).values()]
      .flatMap((current) => current.slice(0, 1))
      .slice(0, maxCauses);
  };
}

function owningListenerOf(
  { configuration, listener }: SelectedChain,
  { port, exampleHost }: ListenerHost,
): readonly ObjectFieldRef[] {
  const gatewayListeners = listenersOfGateway(configuration.listenerGroups, listener?.proxy ?? "");
  const owner = listenerServingHost(
    gatewayListeners.filter((each) => each.port === port),
    exampleHost,
  );
  return owner ? [refOfListener(configuration, owner)] : [];
}
