// Makes routes and Gateways fail closed if their guards (auth or other fail-closed filters) may have been deleted with
// their CRD or namespace before the operator started. Marks them like objects with an unreadable field.
import type { ApiServer } from "../../kubernetes/index.ts";
import { fieldOf, fieldsOf, listOf, type Logger, namespaceOf, textOf } from "../../../core/lib/index.ts";
import type { Change, StoredKind } from "../../../core/store/index.ts";
import type { ChangeOrder } from "./change-order.ts";
import { crdPath, goneState, readDeletionState } from "./lifetimes.ts";
import { parentKinds, routeKinds, type StoredResource, withStoreFields } from "./protection.ts";

export type ClosedAtStartOptions = {
  readonly api: ApiServer;
  readonly order: Pick<ChangeOrder, "latest" | "take">;
  readonly isEnding: (namespace: string) => boolean;
  readonly isServed: (kind: StoredKind) => boolean;
  readonly logger: Logger;
};

export type ClosedAtStart = {
  /** Call it when all kinds are read. Resolves with the reason if it cannot decide now. */
  readonly decide: () => Promise<string | undefined>;
  /** Returns an arriving change unchanged, or marked to fail closed. */
  readonly mark: (change: Change) => Change;
  /** Call it with the changes that were applied. */
  readonly observe: (changes: readonly Change[]) => void;
};

const targetKinds: readonly StoredKind[] = [...routeKinds, ...parentKinds];

const namespaceDeletedMessage = "the namespace was being deleted when the operator started, so its guards may be gone";
/**
 * Release 0.5.0 recognizes an object that fails closed only by these words, so upgrades and rollbacks need them
 * unchanged.
 */
const crdDeletedMessage = "the HTTPFilters that targeted this object were deleted with their CRD";

const guardsDeleted = "GuardsDeleted";

const unreadMark = (field: string, message: string, reason = "UnsupportedValue") => ({
  unread: [{ field, reason, message }],
});

export function createClosedAtStart({ api, order, isEnding, isServed, logger }: ClosedAtStartOptions): ClosedAtStart {
  const namespaces = new Set<string>();
  /** The objects whose filters were deleted with their CRD, by kind and key, as they arrived. */
  const orphans = new Map<string, Change>();

  function mark(change: Change): Change {
    if (namespaces.size + orphans.size === 0) return change;
    const { kind, key, object } = change;
    if (object !== undefined && namespaces.has(namespaceOf(key))) {
      if (kind === "Service") return { kind, key, object: undefined };
      if (targetKinds.includes(kind))
        return withStoreFields(change, object, unreadMark("metadata.namespace", namespaceDeletedMessage));
    }
    const name = `${kind} ${key}`;
    const before = orphans.get(name)?.object?.metadata;
    orphans.delete(name);
    if (object === undefined || before === undefined) return change;
    if (before.uid !== object.metadata.uid || before.generation !== object.metadata.generation) return change;
    orphans.set(name, change);
    return withStoreFields(
      change,
      object,
      unreadMark("spec", `${crdDeletedMessage}; create one again, or edit this spec`, guardsDeleted),
    );
  }

  const changesOf = (kind: StoredKind, isWanted: (object: StoredResource, key: string) => boolean): Change[] =>
    [...order.latest(kind)].flatMap(([key, object]) =>
      isWanted(object, key) ? withStoreFields({ kind, key, object: undefined }, object, {}) : [],
    );

  /** The objects whose status mentions filters, although no filter targets them. */
  function findUntargeted(): readonly Change[] {
    const targets = new Set([...order.latest("HTTPFilter").values()].flatMap(targetsOf));
    return targetKinds
      .flatMap((kind) => changesOf(kind, (object) => conditionsOf(object).some(mentionsFilters)))
      .filter((change) => !namesOf(change).some((name) => targets.has(name)));
  }

  async function decide(): Promise<string | undefined> {
    const read = () => (isServed("HTTPFilter") ? readDeletionState(api, crdPath("HTTPFilter")) : goneState);
    const lifetime = findUntargeted().length > 0 ? await read() : undefined;
    if (typeof lifetime === "string") return lifetime;
    const isOrphan = ({ object }: Change) =>
      conditionsOf(object).some(
        (each) =>
          // Another operator has made the object fail closed, which has replaced the condition about its filters.
          (saysGuardsDeleted(each) && each["observedGeneration"] === object?.metadata.generation) ||
          (isAffected(each) && (lifetime?.isEnding || lifetime?.isGoneSince(textOf(each["lastTransitionTime"])))),
      );
    for (const change of lifetime === undefined ? [] : findUntargeted().filter(isOrphan)) {
      orphans.set(`${change.kind} ${change.key}`, change);
      logger.warn({}, `${change.kind} ${change.key} is closed: ${crdDeletedMessage}`);
    }
    const terminating = [...targetKinds, "Service" as const].flatMap((kind) =>
      changesOf(kind, (_, key) => isEnding(namespaceOf(key))),
    );
    for (const { key } of terminating) namespaces.add(namespaceOf(key));
    if (namespaces.size > 0)
      logger.info({ namespaces: [...namespaces] }, "the routes of namespaces that are being deleted now fail closed");
    order.take([...orphans.values(), ...terminating].map(mark));
    return undefined;
  }

  function observe(changes: readonly Change[]): void {
    if (namespaces.size + orphans.size === 0) return;
    for (const { kind, key } of changes) if (kind === "Namespace" && !isEnding(key)) namespaces.delete(key);
    const targets = new Set(changes.flatMap(({ object }) => (object === undefined ? [] : targetsOf(object))));
    if (targets.size === 0) return;
    const guarded = [...orphans].filter(([, change]) => namesOf(change).some((name) => targets.has(name)));
    for (const [name] of guarded) orphans.delete(name);
    order.take(guarded.map(([, change]) => mark(change)));
  }

  return { decide, mark, observe };
}

/** What an HTTPFilter targets: objects by kind and key, and by kind and namespace those that it may select. */
function targetsOf(filter: StoredResource): readonly string[] {
  if (filter.kind !== "HTTPFilter") return [];
  const { namespace = "" } = filter.metadata;
  const { targetRefs = [], targetSelectors = [] } = filter.spec;
  return [
    ...targetRefs.map(({ kind, name }) => `${kind} ${namespace}/${name}`),
    ...targetSelectors.map(({ kind }) => `${kind} ${namespace}`),
  ];
}

const namesOf = ({ kind, key }: Change): readonly string[] => [`${kind} ${key}`, `${kind} ${namespaceOf(key)}`];

type RawCondition = ReturnType<typeof fieldsOf>;

function conditionsOf(object: StoredResource | undefined): readonly RawCondition[] {
  const status = fieldOf(object, "status");
  const parts = [status, ...listOf(fieldOf(status, "parents")), ...listOf(fieldOf(status, "listeners"))];
  return parts.flatMap((part) => listOf(fieldOf(part, "conditions"))).map(fieldsOf);
}

const isAffected = ({ type, status }: RawCondition): boolean =>
  status === "True" && textOf(type).endsWith("HTTPFilterAffected");

const saysGuardsDeleted = ({ reason, message }: RawCondition): boolean =>
  reason === guardsDeleted || textOf(message).includes(crdDeletedMessage);

const mentionsFilters = (condition: RawCondition): boolean => isAffected(condition) || saysGuardsDeleted(condition);
