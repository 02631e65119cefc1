// Merges the status that we want into an object's stored status, and keeps what other controllers have written.
import type { DesiredStatus } from "../../gatewayapi/index.ts";
import { deepEqual, sumOf } from "../../core/lib/index.ts";
import { ownConditionTypes } from "./own-conditions.ts";

/** A `status` as it is stored: with transition times, and possibly with entries of other controllers. */
export type StoredStatus = Readonly<Record<string, unknown>>;

export type StoredCondition = {
  readonly type: string;
  readonly status: string;
  readonly reason?: string;
  readonly message?: string;
  readonly lastTransitionTime?: string;
  readonly observedGeneration?: number;
};
type StatusEntry = Readonly<Record<string, unknown>> & { readonly controllerName?: string };

/** Lists that several controllers share, with the field that identifies an entry and the API's limit. */
const sharedLists: ReadonlyMap<string, { readonly key: string; readonly max: number }> = new Map([
  ["parents", { key: "parentRef", max: 32 }],
  ["ancestors", { key: "ancestorRef", max: 16 }],
]);

/** The API's limit for all lists of conditions. */
const maxConditions = 8;

/**
 * Conditions keep `lastTransitionTime` while their status is the same. Unknown fields, entries of other controllers and
 * conditions of other types stay as they are. Everything keeps its position, or two controllers would reorder the lists
 * forever. If others have filled a list, our last entries are omitted. `now` is an RFC 3339 time.
 */
export function mergeStatus(
  previous: StoredStatus | undefined,
  desired: DesiredStatus["status"],
  controllerName: string,
  now: string,
): StoredStatus {
  const merged: Record<string, unknown> = { ...previous };
  for (const [field, value] of Object.entries(desired)) {
    const before = previous?.[field];
    const shared = sharedLists.get(field);
    if (field === "conditions") merged[field] = mergeConditions(conditionsOf(before), conditionsOf(value), now);
    else if (shared !== undefined)
      merged[field] = mergeSharedList(statusEntriesOf(before), statusEntriesOf(value), {
        ...shared,
        controllerName,
        now,
      });
    else if (field === "listeners")
      merged[field] = mergeEntryConditions(statusEntriesOf(before), statusEntriesOf(value), "name", now);
    else merged[field] = value;
  }
  return merged;
}

/** Whether storing `after` would change nothing. */
export const sameStatus = (before: StoredStatus | undefined, after: StoredStatus): boolean =>
  deepEqual(before ?? {}, after);

/** Removes our entries from the status of an object that no longer refers to us. */
export function withoutEntriesOf(controllerName: string, status: StoredStatus): StoredStatus {
  const rest: Record<string, unknown> = { ...status };
  for (const field of sharedLists.keys())
    if (Array.isArray(status[field]))
      rest[field] = statusEntriesOf(status[field]).filter((entry) => entry.controllerName !== controllerName);
  return rest;
}

/** The highest `observedGeneration` of our own conditions. */
export function observedGenerationOf(status: StoredStatus | undefined, controllerName: string): number {
  const generations = ownConditionsIn(status, controllerName).map(({ condition }) => condition.observedGeneration ?? 0);
  return Math.max(0, ...generations);
}

/**
 * A condition of ours and its subject: the reference of an entry, the name of a listener, or undefined for the object
 * itself.
 */
export type SubjectCondition = { readonly subject: unknown; readonly condition: StoredCondition };

export function ownConditionsIn(status: StoredStatus | undefined, controllerName: string): readonly SubjectCondition[] {
  if (status === undefined) return [];
  const withSubject = (subject: unknown, value: unknown): readonly SubjectCondition[] =>
    conditionsOf(value)
      .filter(({ type }) => ownConditionTypes.has(type))
      .map((condition) => ({ subject, condition }));
  return [
    ...withSubject(undefined, status["conditions"]),
    ...statusEntriesOf(status["listeners"]).flatMap((entry) => withSubject(entry["name"], entry["conditions"])),
    ...[...sharedLists].flatMap(([field, { key }]) =>
      statusEntriesOf(status[field])
        .filter((entry) => entry.controllerName === controllerName)
        .flatMap((entry) => withSubject(entry[key], entry["conditions"])),
    ),
  ];
}

/** How many of our entries are missing because others have filled the list. */
export function countOmittedEntries(
  desired: DesiredStatus["status"],
  merged: StoredStatus,
  controllerName: string,
): number {
  const ours = (value: unknown) =>
    statusEntriesOf(value).filter((entry) => entry.controllerName === controllerName).length;
  const fields = [...sharedLists.keys()].filter((field) => field in desired);
  return sumOf(fields, (field) => ours(desired[field]) - ours(merged[field]));
}

function mergeConditions(
  before: readonly StoredCondition[],
  desired: readonly StoredCondition[],
  now: string,
): readonly StoredCondition[] {
  const desiredByType = new Map(desired.map((condition) => [condition.type, condition]));
  const isForeign = ({ type }: StoredCondition) => !ownConditionTypes.has(type) && !desiredByType.has(type);
  const freeSlots = maxConditions - before.filter(isForeign).length;
  const kept = new Set(desired.slice(0, Math.max(0, freeSlots)).map(({ type }) => type));
  const withTransitionTime = (condition: StoredCondition, last?: StoredCondition): StoredCondition => ({
    ...condition,
    lastTransitionTime: (last?.status === condition.status ? last.lastTransitionTime : undefined) ?? now,
  });
  const merged: StoredCondition[] = [];
  for (const last of before) {
    const condition = desiredByType.get(last.type);
    if (isForeign(last)) merged.push(last);
    else if (condition !== undefined && kept.delete(last.type)) merged.push(withTransitionTime(condition, last));
  }
  return [...merged, ...desired.filter(({ type }) => kept.has(type)).map((condition) => withTransitionTime(condition))];
}

type SharedListOptions = {
  readonly key: string;
  readonly max: number;
  readonly controllerName: string;
  readonly now: string;
};

function mergeSharedList(
  before: readonly StatusEntry[],
  desired: readonly StatusEntry[],
  { key, max, controllerName, now }: SharedListOptions,
): readonly StatusEntry[] {
  const isForeign = (entry: StatusEntry) => entry.controllerName !== controllerName;
  const freeSlots = max - before.filter(isForeign).length;
  const ours = before.filter((entry) => !isForeign(entry));
  const unplacedEntries = mergeEntryConditions(ours, desired.slice(0, Math.max(0, freeSlots)), key, now).slice();
  const merged: StatusEntry[] = [];
  for (const entry of before) {
    if (isForeign(entry)) {
      merged.push(entry);
      continue;
    }
    const at = unplacedEntries.findIndex((candidate) => deepEqual(candidate[key], entry[key]));
    if (at !== -1) merged.push(...unplacedEntries.splice(at, 1));
  }
  return [...merged, ...unplacedEntries];
}

/** Merges the conditions of entries, which are matched by the value at `key`. */
function mergeEntryConditions(
  before: readonly StatusEntry[],
  desired: readonly StatusEntry[],
  key: string,
  now: string,
): readonly StatusEntry[] {
  return desired.map((entry) => {
    const last = before.find((candidate) => deepEqual(candidate[key], entry[key]));
    return {
      ...entry,
      conditions: mergeConditions(conditionsOf(last?.["conditions"]), conditionsOf(entry["conditions"]), now),
    };
  });
}

// Any client may have written the stored status, so malformed entries and conditions are dropped.

function conditionsOf(value: unknown): readonly StoredCondition[] {
  return statusEntriesOf(value).filter(
    (entry): entry is StatusEntry & StoredCondition =>
      typeof entry["type"] === "string" && typeof entry["status"] === "string",
  );
}

function statusEntriesOf(value: unknown): readonly StatusEntry[] {
  return Array.isArray(value)
    ? value.filter((entry): entry is StatusEntry => typeof entry === "object" && entry !== null)
    : [];
}
