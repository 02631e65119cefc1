// Makes routes and Gateways fail closed if their guards may have been deleted with their CRD or namespace before the
// operator started. It recognizes them by a terminating namespace, or by a status that still says that an HTTPFilter
// affects them. They get an entry in `unread`, as objects with an unreadable field do, for which translation fails
// closed.
import type { ApiServer } from "../../kubernetes/index.ts";
import { fieldOf, fieldsOf, listOf, type Logger, textOf } from "../../../core/lib/index.ts";
import { namespaceOf } from "../../../core/kubernetes-facts/index.ts";
import type { Change, StoredKind } from "../../../core/store/index.ts";
import { deletedGuardsMessage, isFilterAffectedType, mentionsDeletedGuards } from "../../../stored/index.ts";
import type { ChangeOrder } from "./change-order.ts";
import { crdPath, goneState, readDeletionState } from "./lifetimes.ts";
import { parentKinds, routeKinds, type StoredResource, withStoreFields } from "./protection.ts";

export type StartupFailClosedOptions = {
  readonly api: ApiServer;
  readonly order: Pick<ChangeOrder, "latest" | "take">;
  readonly isEnding: (namespace: string) => boolean;
  readonly isServed: (kind: StoredKind) => boolean;
  readonly logger: Logger;
};

export type StartupFailClosed = {
  /** Call it when all kinds are read. Resolves with the reason if it cannot decide now. */
  readonly decide: () => Promise<string | undefined>;
  /** Returns an arriving change unchanged, or marked to fail closed. */
  readonly mark: (change: Change) => Change;
  /** Call it with the changes that were applied. */
  readonly observe: (changes: readonly Change[]) => void;
};

const targetKinds: readonly StoredKind[] = [...routeKinds, ...parentKinds];

const namespaceDeletedMessage = "the namespace was being deleted when the operator started, so its guards may be gone";

const guardsDeletedReason = "GuardsDeleted";

const unreadFieldEntry = (field: string, message: string, reason = "UnsupportedValue") => ({
  unread: [{ field, reason, message }],
});

export function createStartupFailClosed({
  api,
  order,
  isEnding: isTerminating,
  isServed,
  logger,
}: StartupFailClosedOptions): StartupFailClosed {
  const terminatingNamespaces = new Set<string>();
  /** The objects whose filters were deleted with their CRD, by kind and key, as they arrived. */
  const objectsWithLostFilters = new Map<string, Change>();

  function flagIfUnprotected(change: Change): Change {
    if (terminatingNamespaces.size + objectsWithLostFilters.size === 0) return change;
    const { kind, key, object } = change;
    if (object !== undefined && terminatingNamespaces.has(namespaceOf(key))) {
      if (kind === "Service") return { kind, key, object: undefined };
      if (targetKinds.includes(kind))
        return withStoreFields(change, object, unreadFieldEntry("metadata.namespace", namespaceDeletedMessage));
    }
    const name = `${kind} ${key}`;
    const before = objectsWithLostFilters.get(name)?.object?.metadata;
    objectsWithLostFilters.delete(name);
    if (object === undefined || before === undefined) return change;
    if (before.uid !== object.metadata.uid || before.generation !== object.metadata.generation) return change;
    objectsWithLostFilters.set(name, change);
    return withStoreFields(
      change,
      object,
      unreadFieldEntry("spec", `${deletedGuardsMessage}; create one again, or edit this spec`, guardsDeletedReason),
    );
  }

  const changesOf = (kind: StoredKind, isIncluded: (object: StoredResource, key: string) => boolean): Change[] =>
    [...order.latest(kind)].flatMap(([key, object]) =>
      isIncluded(object, key) ? withStoreFields({ kind, key, object: undefined }, object, {}) : [],
    );

  /** The objects whose status mentions filters, although no filter targets them. */
  function findUntargetedWithFilterStatus(): readonly Change[] {
    const targets = new Set([...order.latest("HTTPFilter").values()].flatMap(filterTargetKeysOf));
    return targetKinds
      .flatMap((kind) => changesOf(kind, (object) => conditionsOf(object).some(mentionsFilters)))
      .filter((change) => !targetKeysOf(change).some((name) => targets.has(name)));
  }

  async function decide(): Promise<string | undefined> {
    const readCrdState = () => (isServed("HTTPFilter") ? readDeletionState(api, crdPath("HTTPFilter")) : goneState);
    const crdState = findUntargetedWithFilterStatus().length > 0 ? await readCrdState() : undefined;
    if (typeof crdState === "string") return crdState;
    const hasLostFilters = ({ object }: Change) =>
      conditionsOf(object).some(
        (each) =>
          // Another operator has made the object fail closed, which has replaced the condition about its filters.
          (saysGuardsDeleted(each) && each["observedGeneration"] === object?.metadata.generation) ||
          (isFilterAffectedCondition(each) &&
            (crdState?.isEnding || crdState?.isGoneSince(textOf(each["lastTransitionTime"])))),
      );
    for (const change of crdState === undefined ? [] : findUntargetedWithFilterStatus().filter(hasLostFilters)) {
      objectsWithLostFilters.set(`${change.kind} ${change.key}`, change);
      logger.warn({}, `${change.kind} ${change.key} is closed: ${deletedGuardsMessage}`);
    }
    const terminating = [...targetKinds, "Service" as const].flatMap((kind) =>
      changesOf(kind, (_, key) => isTerminating(namespaceOf(key))),
    );
    for (const { key } of terminating) terminatingNamespaces.add(namespaceOf(key));
    if (terminatingNamespaces.size > 0)
      logger.info(
        { namespaces: [...terminatingNamespaces] },
        "the routes of namespaces that are being deleted now fail closed",
      );
    order.take([...objectsWithLostFilters.values(), ...terminating].map(flagIfUnprotected));
    return undefined;
  }

  function observe(changes: readonly Change[]): void {
    if (terminatingNamespaces.size + objectsWithLostFilters.size === 0) return;
    for (const { kind, key } of changes)
      if (kind === "Namespace" && !isTerminating(key)) terminatingNamespaces.delete(key);
    const targets = new Set(changes.flatMap(({ object }) => (object === undefined ? [] : filterTargetKeysOf(object))));
    if (targets.size === 0) return;
    const protectedAgain = [...objectsWithLostFilters].filter(([, change]) =>
      targetKeysOf(change).some((name) => targets.has(name)),
    );
    for (const [name] of protectedAgain) objectsWithLostFilters.delete(name);
    order.take(protectedAgain.map(([, change]) => flagIfUnprotected(change)));
  }

  return { decide, mark: flagIfUnprotected, observe };
}

/** What an HTTPFilter targets: objects by kind and key, and by kind and namespace those that it may select. */
function filterTargetKeysOf(filter: StoredResource): readonly string[] {
  if (filter.kind !== "HTTPFilter") return [];
  const { namespace = "" } = filter.metadata;
  const { targetRefs = [], targetSelectors = [] } = filter.spec;
  return [
    ...targetRefs.map(({ kind, name }) => `${kind} ${namespace}/${name}`),
    ...targetSelectors.map(({ kind }) => `${kind} ${namespace}`),
  ];
}

const targetKeysOf = ({ kind, key }: Change): readonly string[] => [`${kind} ${key}`, `${kind} ${namespaceOf(key)}`];

type RawCondition = ReturnType<typeof fieldsOf>;

function conditionsOf(object: StoredResource | undefined): readonly RawCondition[] {
  const status = fieldOf(object, "status");
  const parts = [status, ...listOf(fieldOf(status, "parents")), ...listOf(fieldOf(status, "listeners"))];
  return parts.flatMap((part) => listOf(fieldOf(part, "conditions"))).map(fieldsOf);
}

const isFilterAffectedCondition = ({ type, status }: RawCondition): boolean =>
  status === "True" && isFilterAffectedType(textOf(type));

const saysGuardsDeleted = ({ reason, message }: RawCondition): boolean =>
  reason === guardsDeletedReason || mentionsDeletedGuards(textOf(message));

const mentionsFilters = (condition: RawCondition): boolean =>
  isFilterAffectedCondition(condition) || saysGuardsDeleted(condition);
