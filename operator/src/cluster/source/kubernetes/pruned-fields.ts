// Keeps the previous spec of a Gateway or a security policy in force, until it is edited, when the API server prunes
// its fields because a new CRD lacks them. Otherwise a downgrade of CRDs could expose a route.
import {
  type ApiServer,
  ApiUnreachableError,
  isRawObject,
  type RawObject,
  resourcePath,
  type ServedKind,
} from "../../kubernetes/index.ts";
import { deepEqual, fieldOf, listOf } from "../../../core/lib/index.ts";
import { namespaceOf } from "../../../core/kubernetes-facts/index.ts";
import {
  type Change,
  findPrunedFields,
  kindsWithGuardFields,
  type StoredKind,
  unreadFieldsOf,
} from "../../../core/store/index.ts";
import { type StoredResource, withStoreFields } from "./protection.ts";
import { readClusterObject } from "./read-object.ts";

export type PrunedFieldsOptions = {
  readonly api: ApiServer;
  /** Receives a change that has already been through `PrunedFields.pass`. */
  readonly deliver: (change: Change) => void;
};

export type PrunedFields = {
  /** Returns the change as it was read, or with the former spec if fields were pruned. */
  readonly pass: (change: Change) => Change;
  /** Takes an object as another replica has saved it. */
  readonly keepSpec: (saved: Change) => void;
  /** Reads the objects of a kind again, since no watch reports pruning. Call it when the kind's CRD has changed. */
  readonly review: (kind: StoredKind, at: ServedKind) => Promise<void>;
};

export function createPrunedFields({ api, deliver }: PrunedFieldsOptions): PrunedFields {
  /** Each object, both as it is stored in the cluster and as it is in force. */
  const objectsByKind = new Map(
    kindsWithGuardFields.map((kind) => [kind, new Map<string, { read?: Change; whole: StoredResource }>()]),
  );

  function restorePrunedSpec(read: Change, saved?: StoredResource): Change {
    const objects = objectsByKind.get(read.kind);
    if (objects === undefined) return read;
    const change = withFormerSpec(read, saved ?? objects.get(read.key)?.whole);
    if (change.object === undefined) objects.delete(read.key);
    else objects.set(read.key, { read, whole: change.object });
    return change;
  }

  function keepSpec({ kind, key, object: saved }: Change): void {
    if (saved === undefined) return;
    const { read, whole: effective = saved } = objectsByKind.get(kind)?.get(key) ?? {};
    if (read === undefined) objectsByKind.get(kind)?.set(key, { whole: saved });
    else if (findPrunedFields(saved, effective).length > 0) deliver(restorePrunedSpec(read, saved));
  }

  function detectPruning(kind: StoredKind, raw: RawObject): void {
    const result = readClusterObject(kind, raw);
    if (result.kind !== "change") return;
    const read = objectsByKind.get(kind)?.get(result.change.key)?.read;
    // The watch reports any other version.
    if (read?.object?.metadata.resourceVersion !== raw.metadata.resourceVersion) return;
    const specs = [read, result.change].map((each) => fieldOf(each?.object, "spec"));
    if (!deepEqual(specs[0], specs[1])) deliver(restorePrunedSpec(result.change));
  }

  async function rereadKind(kind: StoredKind, at: ServedKind): Promise<void> {
    try {
      // By namespace, since the operator may lack the right to list all.
      for (const namespace of new Set(objectsByKind.get(kind)?.keys().map(namespaceOf))) {
        const { body } = await api.request({ method: "GET", path: resourcePath({ ...at, namespace }) });
        for (const raw of listOf(fieldOf(body, "items")).filter(isRawObject)) detectPruning(kind, raw);
      }
    } catch (error) {
      // The former spec stays in force all the same.
      if (!(error instanceof ApiUnreachableError)) throw error;
    }
  }

  return { pass: (change) => restorePrunedSpec(change), keepSpec, review: rereadKind };
}

function withFormerSpec(change: Change, before: StoredResource | undefined): Change {
  const { object } = change;
  // A field that we cannot read may be a default of the previous CRD, which no user has set.
  if (object === undefined || before === undefined || unreadFieldsOf(before).length > 0) return change;
  const pruned = findPrunedFields(before, object);
  if (pruned.length === 0) return change;
  return withStoreFields(change, object, { spec: fieldOf(before, "spec"), unread: undefined, pruned });
}
