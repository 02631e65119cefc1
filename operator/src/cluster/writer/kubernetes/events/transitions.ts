// Derives Kubernetes Events from the difference between an object's old and new status conditions.
import { deepEqual } from "../../../../core/lib/index.ts";
import { describeProblem, type Problem } from "../../../../gatewayapi/index.ts";
import { ownConditionsIn, type StoredCondition, type StoredStatus, type SubjectCondition } from "../../merge.ts";
import { negativePolarityTypes } from "../../own-conditions.ts";

/** A change of a status that deserves an event. */
export type EventContent = {
  readonly type: "Warning" | "Normal";
  /** What was attempted, in one machine-readable word. */
  readonly action: string;
  readonly reason: string;
  /** At most `maxNoteBytes`. */
  readonly note: string;
};

/** The API's limit for the note of an event. */
const maxNoteBytes = 1_024;

const canaryReason = "OnFirstEnvoy";

/** Reasons that only mean that something is not finished yet. */
const inProgressReasons: ReadonlySet<string> = new Set([
  "Pending",
  "AddressNotAssigned",
  "Waiting",
  "Leaving",
  canaryReason,
]);

const actionByConditionType: ReadonlyMap<string, string> = new Map([
  ["Accepted", "Accept"],
  ["AddressesAssigned", "AssignAddresses"],
  ["EnvoysBehind", "Program"],
  ["Programmed", "Program"],
  ["ResolvedRefs", "ResolveReferences"],
  ["RolloutStuck", "Deploy"],
]);

/** The event reasons for the end of a fault, in the cases where the fault's own reason would mislead. */
const recoveryReasons: ReadonlyMap<string, string> = new Map([
  ["EnvoysBehind", "EnvoysCurrent"],
  ["RolloutStuck", "RolloutResumed"],
]);

/**
 * A Warning for each new or changed problem, a Normal event for each recovery and each step of a module's rollout.
 * Similar events are combined.
 */
export function eventsForStatusChange(
  before: StoredStatus | undefined,
  after: StoredStatus | undefined,
  controllerName: string,
  problems: readonly Problem[] = [],
): readonly EventContent[] {
  const oldConditions = ownConditionsIn(before, controllerName);
  const newConditions = ownConditionsIn(after, controllerName);
  const previousOf = (now: SubjectCondition) => oldConditions.find((old) => isSameCondition(now, old))?.condition;
  const newFailureEvents = newConditions.flatMap((now) => {
    const old = previousOf(now);
    const isNew = !isFailure(old) || old.reason !== now.condition.reason || old.message !== now.condition.message;
    return isFailure(now.condition) && isNew ? [warningEvent(now)] : [];
  });
  const recoveryEvents = oldConditions.flatMap((old) => {
    if (!isFailure(old.condition)) return [];
    const now = newConditions.find((candidate) => isSameCondition(candidate, old));
    if (now !== undefined) return isUnhealthy(now.condition) ? [] : [recoveryEvent(old, now.condition.reason)];
    // A condition that reports a fault is removed when the fault ends. That counts as a recovery only if the listener
    // or parent that had the condition is still in the status.
    const subjectStillExists = newConditions.some(({ subject }) => deepEqual(subject, old.subject));
    return negativePolarityTypes.has(old.condition.type) && subjectStillExists
      ? [recoveryEvent(old, recoveryReasons.get(old.condition.type) ?? old.condition.reason)]
      : [];
  });
  const reported = [...oldConditions, ...newConditions.filter(({ condition }) => isUnhealthy(condition))];
  const warnings = problems.filter(
    ({ isWarning, message }) => isWarning && !reported.some(({ condition }) => condition.message?.includes(message)),
  );
  const steps = newConditions.flatMap((now) => rolloutEvents(previousOf(now), now.condition));
  return combineSimilar([...newFailureEvents, ...warnings.map(problemEvent), ...recoveryEvents, ...steps]);
}

/** The events for a module that has reached its canary Envoys, or has gone on from them to all others. */
function rolloutEvents(old: StoredCondition | undefined, now: StoredCondition): readonly EventContent[] {
  const step = { type: "Normal", action: actionOf(now), note: now.message ?? "" } as const;
  const wasOnCanary = old?.reason === canaryReason;
  if (now.reason !== canaryReason) return wasOnCanary && !isUnhealthy(now) ? [{ ...step, reason: "OnAllEnvoys" }] : [];
  return wasOnCanary && old.message === now.message ? [] : [{ ...step, reason: canaryReason }];
}

/** The Warning event for a problem. Its reason is converted to UpperCamelCase, as is usual for events. */
const problemEvent = (problem: Problem): EventContent => ({
  type: "Warning",
  action: "Translate",
  reason: problem.reason.replaceAll(/(?:^|-)(\w)/g, (_, letter: string) => letter.toUpperCase()),
  note: describeProblem(problem),
});

const isSameCondition = (left: SubjectCondition, right: SubjectCondition): boolean =>
  left.condition.type === right.condition.type && deepEqual(left.subject, right.subject);

const isUnhealthy = ({ type, status }: StoredCondition): boolean =>
  status === (negativePolarityTypes.has(type) ? "True" : "False");

const isFailure = (condition: StoredCondition | undefined): condition is StoredCondition =>
  condition !== undefined && isUnhealthy(condition) && !inProgressReasons.has(condition.reason ?? "");

function warningEvent({ subject, condition }: SubjectCondition): EventContent {
  const { type, status, reason = type, message = "" } = condition;
  const note = `${describeSubject(subject)}${type} is ${status}${message === "" ? "" : `: ${message}`}`;
  return { type: "Warning", action: actionOf(condition), reason, note };
}

function recoveryEvent({ subject, condition }: SubjectCondition, reason = condition.type): EventContent {
  const { type } = condition;
  const note = `${describeSubject(subject)}${type} is ${negativePolarityTypes.has(type) ? "no longer True" : "no longer False"}`;
  return { type: "Normal", action: actionOf(condition), reason, note };
}

const actionOf = ({ type }: StoredCondition): string => actionByConditionType.get(type) ?? "Translate";

function describeSubject(subject: unknown): string {
  if (typeof subject === "string") return `listener ${subject}: `;
  if (typeof subject !== "object" || subject === null) return "";
  const { namespace, name, sectionName, port } = { ...subject } as Readonly<Record<string, unknown>>;
  const parts = [namespace, name, sectionName, port].filter(
    (part) => typeof part === "string" || typeof part === "number",
  );
  return `${parts.join("/")}: `;
}

function combineSimilar(events: readonly EventContent[]): readonly EventContent[] {
  const groups = Map.groupBy(events, ({ type, action, reason }) => `${type} ${action} ${reason}`);
  return [...groups.values()].flatMap(([first, ...others]) =>
    first === undefined ? [] : [{ ...first, note: combinedNote(first, others) }],
  );
}

/** As many of the notes as fit, since a later one may be the gravest, and a count of the rest. */
function combinedNote(first: EventContent, others: readonly EventContent[]): string {
  const andSimilar = (count: number) => (count === 0 ? "" : ` (and ${count} similar)`);
  let text = first.note;
  let left = others.length;
  for (const { note } of others) {
    if (Buffer.byteLength(`${text}; ${note}${andSimilar(left - 1)}`) > maxNoteBytes) break;
    text += `; ${note}`;
    left--;
  }
  return truncateNote(text, andSimilar(left));
}

function truncateNote(text: string, end: string): string {
  const room = maxNoteBytes - Buffer.byteLength(end);
  if (Buffer.byteLength(text) <= room) return `${text}${end}`;
  // Remove a character that was split at the end.
  const short = Buffer.from(text)
    .subarray(0, room - 3)
    .toString("utf8")
    .replace(/\uFFFD+$/, "");
  return `${short}…${end}`;
}
