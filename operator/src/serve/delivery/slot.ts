// An assignment is a revision (file and settings) of a TrafficExtension's module that Envoys must keep ready.
import type { WantedModule } from "../../modules/index.ts";
import type { Assignment } from "../relay/index.ts";
import type { EnvoyPlatform } from "./builds.ts";
import { digestOfParts } from "./trial-record.ts";

/** The assignments of one extension: the current one, and earlier ones to fall back to. */
export type AssignmentSlot = {
  current: Assignment;
  /**
   * The last good revisions before the current one. Undefined if the caller does not track them: any replaced
   * assignment may then serve as a fallback.
   */
  lastGood?: readonly Assignment[] | undefined;
  /** The assignments that served until a short while ago, the latest first. Some Envoys may still run them. */
  replaced: readonly Assignment[];
  /**
   * Cancels the timer that drops the `replaced` assignments. That timer starts when Envoys can switch to the current
   * assignment.
   */
  cancelExpiry?: (() => void) | undefined;
  /** The platforms that the module is checked for. The list is kept while no Envoy is connected. */
  platforms: readonly EnvoyPlatform[];
};

/** All assignments of a slot: the current one, last good ones whose files Envoys may have, and replaced ones. */
export function assignmentsInSlot({ current, lastGood, replaced }: AssignmentSlot): readonly Assignment[] {
  const fileHashes = new Set([current, ...replaced].map(({ wanted }) => wanted.request.sha256));
  const availableLastGood = lastGood?.filter(({ wanted }) => fileHashes.has(wanted.request.sha256)) ?? [];
  return distinctAssignments([
    current,
    ...availableLastGood,
    ...replaced.map((assignment) => ({ ...assignment, isWithdrawn: lastGood !== undefined })),
  ]);
}

export const isInCanaryPhase = ({ current }: AssignmentSlot): boolean => (current.held?.first.length ?? 0) > 0;

export const distinctAssignments = (assignments: readonly Assignment[]): readonly Assignment[] =>
  assignments.filter((assignment, at) => assignments.findIndex(({ id }) => id === assignment.id) === at);

export const isSameModuleKind = ({ request: left }: WantedModule, { request: right }: WantedModule): boolean =>
  left.kind === right.kind && left.use === right.use;

/** Returns an earlier build with the current signature policy, which it must pass too. */
export const withSignaturePolicy = (wanted: WantedModule, { signatures }: WantedModule["policy"]): WantedModule => ({
  ...wanted,
  policy: { ...wanted.policy, signatures },
});

export const assignmentIdWithSettings = (file: string, { settings }: WantedModule): string =>
  `${file}+${digestOfParts(settings)}`;

export const assignmentIdOfFile = (
  key: string,
  { request: { kind, use, url, sha256, failOpen = false } }: WantedModule,
): string => digestOfParts(key, kind, use, url, sha256, failOpen);
