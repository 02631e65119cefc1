// Decides whether an object's status must be written, and computes the merge patch.
import { createHash } from "node:crypto";
import { deepEqual, listOf } from "../../../../core/lib/index.ts";
import type { DesiredStatus } from "../../../../gatewayapi/index.ts";
import { mergeStatus, observedGenerationOf, type StoredStatus, withoutEntriesOf } from "../../merge.ts";
import { type StatusPatch, statusPatch } from "../../status-patch.ts";

/** The state of an object, as far as its status depends on it. */
export type ObservedStatus = {
  readonly resourceVersion: string;
  readonly uid: string;
  readonly generation: number;
  readonly status: StoredStatus | undefined;
};

export type StatusPlan =
  /**
   * The cluster has the desired status, except for entries that do not fit into lists that other controllers have
   * filled.
   */
  | { readonly kind: "unchanged"; readonly status: StoredStatus }
  /** The desired status was computed from an older version of the object; the next round brings a newer one. */
  | { readonly kind: "outdated" }
  | {
      readonly kind: "write";
      readonly base: ObservedStatus;
      readonly status: StoredStatus;
      readonly patch: StatusPatch;
    };

export type StatusPlanOptions = {
  /** The object in the store, which translation has processed or is about to. */
  readonly seen: ObservedStatus;
  /** The newest known state, which the write is based on. */
  readonly base: ObservedStatus;
  readonly controllerName: string;
  /** The current time, in RFC 3339. */
  readonly now: string;
  /** For a Gateway or ListenerSet that is no longer ours: the last status that we wanted. */
  readonly former?: DesiredStatus | undefined;
};

export function planStatus(desired: DesiredStatus | undefined, options: StatusPlanOptions): StatusPlan {
  const { seen, base, controllerName } = options;
  if (desired !== undefined && isOutdated(desired, seen, base, controllerName)) return { kind: "outdated" };
  const status = desired === undefined ? statusWithoutOurs(options) : statusToStore(desired, options);
  const patch = statusPatch(base.status, status);
  return patch === undefined ? { kind: "unchanged", status } : { kind: "write", base, status, patch };
}

/** Leaves out an empty list of addresses, as Go does: `kubectl wait` for `.status.addresses[0]` fails on one. */
function statusToStore(desired: DesiredStatus, { base, controllerName, now }: StatusPlanOptions): StoredStatus {
  const status = mergeStatus(base.status, desired.status, controllerName, now);
  const { addresses, ...rest } = status;
  return listOf(addresses).length === 0 ? rest : status;
}

/**
 * The status of an object that is no longer ours. A route or policy loses our entries. The conditions of a Gateway or
 * ListenerSet do not name their controller, so we reset them only if no other controller can have written them.
 */
function statusWithoutOurs(options: StatusPlanOptions): StoredStatus {
  const { base, former, controllerName, now } = options;
  const { status = {}, generation } = base;
  if (former === undefined) return withoutEntriesOf(controllerName, status);
  const lastDesiredStatus = statusToStore(former, options);
  const pendingPatch = statusPatch(status, lastDesiredStatus);
  // Route counts are written at most once a second, so the stored status may be ours and still lack the latest counts.
  const matchesLastDesired =
    pendingPatch === undefined ||
    changesOnlyRouteCounts({ kind: "write", base, status: lastDesiredStatus, patch: pendingPatch });
  const isOurs =
    observedGenerationOf(status, controllerName) <= former.generation &&
    (former.generation < generation || matchesLastDesired);
  if (!isOurs) return status;
  // The conditions go back to the default that the CRDs give a new object.
  const waiting = { status: "Unknown", reason: "Pending", message: "Waiting for controller" };
  const conditions = ["Accepted", "Programmed"].map((type) => ({ type, ...waiting }));
  const { conditions: merged } = mergeStatus(status, { conditions }, controllerName, now);
  return {
    ...Object.fromEntries(Object.entries(status).filter(([field]) => !(field in former.status))),
    conditions: merged,
  };
}

function isOutdated(
  { generation }: DesiredStatus,
  seen: ObservedStatus,
  base: ObservedStatus,
  controllerName: string,
): boolean {
  if (seen.generation > generation) return true;
  const observedGeneration = observedGenerationOf(base.status, controllerName);
  // A generation above the object's own is invalid, perhaps from a backup, and must not block writing forever.
  return observedGeneration > generation && observedGeneration <= base.generation;
}

/** Whether a write changes only the route counts of listeners, as each new route does. */
export const changesOnlyRouteCounts = ({ base, status, patch }: Extract<StatusPlan, { kind: "write" }>): boolean =>
  Object.keys(patch).join() === "listeners" && deepEqual(withoutRouteCounts(base.status), withoutRouteCounts(status));

const withoutRouteCounts = (status: StoredStatus | undefined) =>
  listOf(status?.["listeners"]).map((listener) => Object.assign(recordOf(listener), { attachedRoutes: undefined }));

/** A hash of a patch without its times: equal for patches that do the same. */
export const patchHash = (patch: StatusPatch): string =>
  createHash("sha256")
    .update(JSON.stringify(patch, (key, value: unknown) => (key === "lastTransitionTime" ? undefined : value)))
    .digest("base64url")
    .slice(0, 16);

/**
 * Whether a resourceVersion is newer than another. They are increasing numbers; if one is not a number, any difference
 * counts as newer. https://kubernetes.io/docs/reference/using-api/api-concepts/#resource-versions
 */
export function isNewerVersion(left: string, right: string): boolean {
  if (!isNumber(left) || !isNumber(right)) return left !== right;
  return left.length === right.length ? left > right : left.length > right.length;
}

const isNumber = (text: string): boolean => /^(0|[1-9]\d*)$/.test(text);

/** Reads the state of an object from the store or the API server. */
export function readObservedStatus(object: unknown): ObservedStatus {
  const { metadata, status } = recordOf(object);
  const { resourceVersion, uid, generation } = recordOf(metadata);
  return {
    resourceVersion: typeof resourceVersion === "string" ? resourceVersion : "",
    uid: typeof uid === "string" ? uid : "",
    generation: typeof generation === "number" ? generation : 0,
    status: typeof status === "object" && status !== null ? { ...status } : undefined,
  };
}

const recordOf = (value: unknown): { readonly [name: string]: unknown } =>
  typeof value === "object" && value !== null ? { ...value } : {};
