// Builds a JSON patch that updates the lists of a status item by item, for objects on which merge patches conflict.
import { compareText, deepEqual } from "../../../../core/lib/index.ts";
import type { StoredStatus } from "../../merge.ts";
import type { ObservedStatus } from "./plan.ts";

/** A step of a JSON patch: https://www.rfc-editor.org/rfc/rfc6902 */
export type PatchStep =
  | { readonly op: "test" | "add" | "replace"; readonly path: string; readonly value: unknown }
  | { readonly op: "remove"; readonly path: string };

/**
 * Each step tests that its item is unchanged. Concurrent changes of other fields and items neither conflict nor get
 * lost, so a status can be written even if the resourceVersion changes constantly. Items of `after` must be in the
 * order of `before` with new ones last, as `mergeStatus` returns them.
 */
export function itemwiseJsonPatch({ uid, status: before }: ObservedStatus, after: StoredStatus): readonly PatchStep[] {
  // The patch tests the uid, because the object may have been replaced by one with the same name.
  const uidTest = { op: "test", path: "/metadata/uid", value: uid } as const;
  if (before === undefined) return [uidTest, ...setFieldSteps("/status", undefined, after)];
  const steps = Object.keys({ ...before, ...after }).flatMap((field): readonly PatchStep[] => {
    const [from, to] = [before[field], after[field]];
    if (deepEqual(from, to)) return [];
    const path = `/status/${field}`;
    return isObjectList(from) && isObjectList(to) && preservesOrder(from, to)
      ? patchListSteps(path, from, to)
      : setFieldSteps(path, from, to);
  });
  return [uidTest, ...steps];
}

/**
 * The steps that set or remove a whole field, after testing its old value. A test for null checks that it is missing.
 */
function setFieldSteps(path: string, from: unknown, to: unknown): readonly PatchStep[] {
  const test = { op: "test", path, value: from ?? null } as const;
  return [
    test,
    to === undefined ? { op: "remove", path } : { op: from === undefined ? "add" : "replace", path, value: to },
  ];
}

type StatusItem = Readonly<Record<string, unknown>>;

function patchListSteps(path: string, from: readonly StatusItem[], to: readonly StatusItem[]): readonly PatchStep[] {
  const desiredItems = new Map(to.map((item) => [itemKey(item), item]));
  const existingKeys = new Set(from.map(itemKey));
  const replaced: PatchStep[] = [];
  const removed: PatchStep[] = [];
  for (const [i, item] of from.entries()) {
    const at = `${path}/${i}`;
    const next = desiredItems.get(itemKey(item));
    const test = { op: "test", path: at, value: item } as const;
    // Removed from the end, so that other indexes stay valid.
    if (next === undefined) removed.unshift(test, { op: "remove", path: at });
    else if (!deepEqual(item, next)) replaced.push(test, { op: "replace", path: at, value: next });
  }
  const added = to.filter((item) => !existingKeys.has(itemKey(item)));
  return [...replaced, ...removed, ...added.map((value) => ({ op: "add", path: `${path}/-`, value }) as const)];
}

/** The fields that identify an item in any of the lists. */
const itemKey = ({ controllerName, parentRef, ancestorRef, name, type }: StatusItem): string =>
  JSON.stringify([controllerName, sortedEntries(parentRef), sortedEntries(ancestorRef), name, type]);

const sortedEntries = (value: unknown): unknown =>
  typeof value === "object" && value !== null ? Object.entries(value).toSorted(([a], [b]) => compareText(a, b)) : value;

const isObjectList = (value: unknown): value is readonly StatusItem[] =>
  Array.isArray(value) && value.every((item) => typeof item === "object" && item !== null);

/** Whether items are unique and keep their order; otherwise the whole list is replaced. */
function preservesOrder(from: readonly StatusItem[], to: readonly StatusItem[]): boolean {
  const [before, after] = [from.map(itemKey), to.map(itemKey)];
  if (new Set(before).size < before.length || new Set(after).size < after.length) return false;
  const [existingKeys, desiredItems] = [new Set(before), new Set(after)];
  const patchedOrder = [
    ...before.filter((each) => desiredItems.has(each)),
    ...after.filter((each) => !existingKeys.has(each)),
  ];
  return deepEqual(patchedOrder, after);
}
