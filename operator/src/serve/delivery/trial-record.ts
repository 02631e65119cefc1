// Defines and parses the stored rollout state of a module. A trial is a test load in an Envoy without traffic, and a
// withdrawal is the rollback of a revision that has failed.
import { hash } from "node:crypto";
import { fieldsOf, listOf, textOf } from "../../core/lib/index.ts";
import { failureReasons, type ModuleFailure } from "../../modules/index.ts";

export const digestOfParts = (...parts: readonly unknown[]): string =>
  hash("sha256", JSON.stringify(parts)).slice(0, 16);

/** A build of a dynamic module or a wasm plugin with its settings. It has no credentials. */
export type Revision = {
  readonly kind?: "wasm";
  readonly url: string;
  /**
   * The hash of the module. Empty for a wasm plugin whose extension states none; `pull`, the `revision` of its request,
   * then identifies the build.
   */
  readonly sha256: string;
  readonly pull?: string;
  readonly use: "http" | "network";
  readonly settings: string;
  readonly builtForEnvoy?: string;
};

export type ServedRevision = Revision & {
  /** When the revision was given to Envoys, in milliseconds since 1970. */
  readonly sinceMs: number;
  /** Set while only these Envoys, the canaries, have the revision. */
  readonly first?: readonly string[];
  /** When all other Envoys got the revision. */
  readonly everywhereMs?: number;
  /** The id of the image and environment in which it was tried. */
  readonly envoy?: string;
  /** The hash of the file that had the trial. Only set if `sha256` is empty. */
  readonly file?: string;
  /** Why the revision serves without a trial. */
  readonly untried?: string;
  /** The trials of a dynamic module's builds, by CPU architecture. Without it, only the class's was tried. */
  readonly processors?: Readonly<Record<string, TrialVerdict>>;
};

/** A rollback: why Envoys do not get the revision that an extension asks for. */
export type Withdrawal = Pick<ModuleFailure, "reason" | "message"> & {
  /**
   * The withdrawal holds for this version of the extension, and ends with its next edit. Empty in a record of
   * standalone mode, where it holds for the version that the next run finds.
   */
  readonly edit: string;
  /** The ids of the wanted revision, and of earlier ones that have crashed in its place. */
  readonly revisions: readonly string[];
};

/**
 * How a trial has ended: with a `failure`, or `untried` with the reason why it could not run. Empty if it has passed.
 */
export type TrialVerdict = { readonly failure?: ModuleFailure; readonly untried?: string };

/** The state for one extension and GatewayClass, as it is stored for other replicas and for a restart. */
export type TrialRecord = {
  /** The edit of the extension that the writer of this record knew. */
  readonly edit?: string;
  /** The extension's uid. A record without it holds for any extension of its name. */
  readonly uid?: string;
  /** Whether the writer of this record runs a trial, or has queued one. */
  readonly isTrying?: boolean;
  /** The revisions that Envoys were given, the latest first. The first one serves now. */
  readonly served: readonly ServedRevision[];
  readonly withdrawal?: Withdrawal | undefined;
  /** The verdicts on overrides, keyed by the id of a pair of build and override. */
  readonly verdicts?: Readonly<Record<string, TrialVerdict>>;
};

export function readTrialRecord(value: unknown): TrialRecord {
  const { edit, uid, isTrying, served, withdrawal, verdicts } = fieldsOf(value);
  return {
    ...(typeof edit === "string" && { edit, isTrying: isTrying === true }),
    ...(typeof uid === "string" && { uid }),
    served: listOf(served).map(readServedRevision),
    withdrawal: readWithdrawal(withdrawal),
    verdicts: readVerdicts(verdicts),
  };
}

const readVerdicts = (value: unknown): Readonly<Record<string, TrialVerdict>> =>
  Object.fromEntries(Object.entries(fieldsOf(value)).map(([id, each]) => [id, readVerdict(each)]));

function readVerdict(value: unknown): TrialVerdict {
  const { failure: rawValue, untried } = fieldsOf(value);
  const failure = readModuleFailure(rawValue);
  return { ...(failure && { failure }), ...(typeof untried === "string" && { untried }) };
}

export function readModuleFailure(value: unknown): ModuleFailure | undefined {
  const { reason: rawValue, message } = fieldsOf(value);
  const reason = failureReasons.find((known) => known === rawValue);
  return reason && { reason, message: textOf(message) };
}

function readServedRevision(value: unknown): ServedRevision {
  const { kind, pull, file, url, sha256, use, settings, builtForEnvoy, sinceMs, untried } = fieldsOf(value);
  const { first: canaries, everywhereMs, envoy, processors: verdictsByArch } = fieldsOf(value);
  return {
    ...(canaries !== undefined && { first: listOf(canaries).map(textOf) }),
    ...(typeof everywhereMs === "number" && { everywhereMs }),
    ...(typeof envoy === "string" && { envoy }),
    ...(kind === "wasm" && { kind }),
    ...(typeof pull === "string" && { pull }),
    ...(typeof file === "string" && { file }),
    url: textOf(url),
    sha256: textOf(sha256),
    use: use === "network" ? use : "http",
    settings: textOf(settings),
    ...(typeof builtForEnvoy === "string" && { builtForEnvoy }),
    sinceMs: Number(sinceMs) || 0,
    ...(typeof untried === "string" && { untried }),
    ...(verdictsByArch !== undefined && { processors: readVerdicts(verdictsByArch) }),
  };
}

export function readWithdrawal(value: unknown): Withdrawal | undefined {
  const { edit, revisions } = fieldsOf(value);
  const failure = readModuleFailure(value);
  return failure && { ...failure, edit: textOf(edit), revisions: listOf(revisions).map(textOf) };
}
