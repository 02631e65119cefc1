// The rollout of a TrafficExtension's module, as a pure function of state and event. Each revision (file and settings)
// goes through these steps:
// - It is fetched.
// - It is test-loaded in a separate Envoy (its trial).
// - It runs on canary Envoys (`first` in stored records).
// - It is promoted to all Envoys, or rolled back (a `Withdrawal`).
//
// See operator/src/serve/delivery/README.md
import {
  effectiveSettings,
  hasAllValues,
  type ModuleFailure,
  redactModuleFailure,
  type WantedModule,
  withEarlierValues,
} from "../../modules/index.ts";
import { classArchitectureOf } from "./builds.ts";
import { type BuildIdentity, overridePairsOf, type TrialVerdicts } from "./override-trials.ts";
import {
  digestOfParts,
  type Revision,
  type ServedRevision,
  type TrialRecord,
  type TrialVerdict,
  type Withdrawal,
} from "./trial-record.ts";

export type ModuleLifecycle = {
  readonly wanted: WantedModule;
  /** An id that changes with each edit of the extension, and with each change of how its class runs Envoy. */
  readonly edit: string;
  /** The id of the class's image and environment. */
  readonly envoy: string;
  /** The last good revisions, the latest first. That one serves. */
  readonly served: readonly ServedRevision[];
  readonly withdrawal: Withdrawal | undefined;
  readonly verdicts: TrialVerdicts;
};

export type LifecycleEvent =
  | { readonly kind: "edited"; readonly key: string; readonly wanted: WantedModule; readonly envoy: string }
  /**
   * The trial of the wanted revision has ended. `first` are the Envoys that could be its canaries. `isStuck` is true if
   * some Envoy still runs an earlier revision.
   */
  | {
      readonly kind: "tried";
      readonly verdict: TrialVerdict;
      readonly file: string;
      readonly first: readonly string[];
      readonly isStuck: boolean;
      /** The verdict for each CPU architecture whose build was tried. */
      readonly processors: TrialVerdicts;
    }
  /** A serving revision has had its trial on another CPU architecture. A failure concerns only that one. */
  | { readonly kind: "ported"; readonly revision: Revision; readonly processors: TrialVerdicts }
  /** The serving revision has had another trial, because the class has a new Envoy image or environment. */
  | { readonly kind: "retried"; readonly verdict: TrialVerdict }
  | { readonly kind: "judged"; readonly verdicts: TrialVerdicts }
  /**
   * Drops the verdicts that are no longer needed. Those for `builds` and for the wanted and served revisions stay, as
   * do those that the leader has `recorded`.
   */
  | { readonly kind: "pruned"; readonly builds: readonly BuildIdentity[]; readonly recorded: TrialVerdicts }
  | { readonly kind: "failed"; readonly revision: Revision; readonly failure: ModuleFailure }
  /**
   * The canaries are gone, and these take their place for the rest of the wait. If the list is empty, all Envoys get
   * the revision.
   */
  | { readonly kind: "moved"; readonly first: readonly string[] }
  /** The canaries have had no failure so far. */
  | { readonly kind: "watched" }
  | { readonly kind: "heard"; readonly withdrawal: Withdrawal | undefined }
  /** What the leader or an earlier operator has decided. */
  | { readonly kind: "recorded"; readonly record: TrialRecord };

/** A crash counts against a revision for this long after all Envoys got it. */
export const crashBlameWindowMs = 600_000;
const maxKeptRevisions = { usual: 3, stuck: 9 };

export const revisionId = ({ url, sha256, pull, use, settings }: Revision): string =>
  digestOfParts(sha256 || [url, pull], use, settings);

export function revisionOf({ request, settings = "{}" }: WantedModule): Revision {
  const { kind, url, sha256 = "", revision: pull, use, builtForEnvoy } = request;
  const wasmFields = kind === "wasm" && { kind, ...(pull !== undefined && { pull }) };
  return { url, sha256, use, settings, ...(builtForEnvoy !== undefined && { builtForEnvoy }), ...wasmFields };
}

/**
 * The wanted module with the build and settings of a revision. Everything else, such as `failOpen` and the credentials,
 * keeps its current value.
 */
function withRevision(wanted: WantedModule, revision: Revision): WantedModule {
  const { url, sha256, pull, settings, builtForEnvoy } = revision;
  const build = sha256 === "" ? { revision: pull ?? "" } : { sha256 };
  // The fields must keep their order, or the store would treat this as a different request, and verify the file again.
  const request = { ...wanted.request, url, ...build, ...(builtForEnvoy && { builtForEnvoy }) };
  for (const [name, value] of Object.entries({ sha256, builtForEnvoy }))
    if (!value) Reflect.deleteProperty(request, name);
  return { ...wanted, settings, request, isFallback: true };
}

const isDesiredRevision = ({ wanted }: ModuleLifecycle, revision: Revision | undefined): boolean =>
  revision !== undefined && revisionId(revision) === revisionId(revisionOf(wanted));

export const isDesiredRevisionServed = (lifecycle: ModuleLifecycle): boolean =>
  isDesiredRevision(lifecycle, lifecycle.served[0]);

/**
 * The last good revisions, the latest first. Every fallback takes its code from this list: after a failed trial or a
 * rollback, on the other Envoys during the canary phase, and when an Envoy cannot load the latest.
 */
export function lastGoodModulesOf(lifecycle: ModuleLifecycle): readonly WantedModule[] {
  const { overrides: _, ...wanted } = lifecycle.wanted;
  return lifecycle.served.map(({ processors: verdictsByArch, ...each }) => ({
    ...(isDesiredRevision(lifecycle, each) ? wanted : withRevision(wanted, each)),
    ...(verdictsByArch && { processors: verdictsByArch }),
  }));
}

/**
 * Returns the rollback of the desired revision, if any. One of earlier revisions does not count against a later edit.
 */
export const rollbackOfDesired = ({ wanted, withdrawal }: ModuleLifecycle): Withdrawal | undefined =>
  withdrawal?.revisions.includes(revisionId(revisionOf(wanted))) ? withdrawal : undefined;

/** Whether the serving revision has not passed a trial in the class's image and environment. */
export const needsRetrial = ({ served: [latest], envoy }: ModuleLifecycle): boolean =>
  (latest?.envoy ?? envoy) !== envoy;

export const retrialVerdictId = ({ edit, envoy, served: [latest] }: ModuleLifecycle): string =>
  digestOfParts(edit, envoy, latest && revisionId(latest));

/** The id of the verdict on a wanted revision whose trial has timed out, and will be repeated. */
export const timeoutVerdictId = ({ edit, envoy }: ModuleLifecycle): string => digestOfParts("repeat", edit, envoy);

export const canaryDeadlineMs = ({ wanted, served: [latest] }: ModuleLifecycle): number =>
  (latest?.sinceMs ?? 0) + (wanted.firstEnvoyMs ?? 0);

/**
 * The revision to blame if this Envoy crashes at this time, if any. A wasm plugin is blamed only for a hang, since any
 * other failure ends only its own VM.
 */
export function revisionToBlame(
  { served: [latest, earlier] }: ModuleLifecycle,
  envoy: string,
  atMs: number,
  mayBeHang = false,
): ServedRevision | undefined {
  const own = latest?.first?.includes(envoy) === false ? earlier : latest;
  if (own === undefined || (own.kind === "wasm" && !mayBeHang) || atMs < own.sinceMs) return undefined;
  return own.first !== undefined || atMs - (own.everywhereMs ?? own.sinceMs) < crashBlameWindowMs ? own : undefined;
}

/** Returns the event that rolls back a revision which has failed in traffic. */
export function rollbackEvent(revision: ServedRevision, { reason, message: cause }: ModuleFailure): LifecycleEvent {
  const message = `the build ${(revision.file ?? revision.sha256).slice(0, 12)} or its configuration is withdrawn until the next edit: ${cause}`;
  return { kind: "failed", revision, failure: { reason, message } };
}

export const createLifecycle = (wanted: WantedModule): ModuleLifecycle => ({
  wanted,
  edit: "",
  envoy: "",
  served: [],
  withdrawal: undefined,
  verdicts: {},
});

export function nextLifecycle(before: ModuleLifecycle, event: LifecycleEvent, nowMs: number): ModuleLifecycle {
  const lifecycle = applyEvent(before, event, nowMs);
  const { kind, use } = revisionOf(lifecycle.wanted);
  const { values } = lifecycle.wanted;
  // Drop withdrawn revisions, and those that cannot serve as a fallback: they are for another kind of filter, they lack
  // a value, or the only values that this process has for them are withdrawn.
  const served = lifecycle.served.filter(
    (each) =>
      each.kind === kind &&
      each.use === use &&
      hasAllValues(each.settings, values) &&
      ![each.settings, effectiveSettings(each.settings, values)].some((settings) =>
        lifecycle.withdrawal?.revisions.includes(revisionId({ ...each, settings })),
      ),
  );
  const next = served.length === lifecycle.served.length ? lifecycle : { ...lifecycle, served };
  return served[0]?.first === undefined || allowsCanaryPhase(next) ? next : promoteToAllEnvoys(next, nowMs);
}

function applyEvent(lifecycle: ModuleLifecycle, event: LifecycleEvent, nowMs: number): ModuleLifecycle {
  const [latest, ...earlier] = lifecycle.served;
  switch (event.kind) {
    case "edited":
      return applyEdit(lifecycle, event);
    case "tried": {
      const { failure } = event.verdict;
      const { [timeoutVerdictId(lifecycle)]: _, ...verdicts } = lifecycle.verdicts;
      const ended = { ...lifecycle, verdicts };
      return failure
        ? applyFailure(ended, revisionOf(lifecycle.wanted), failure)
        : applyPassedTrial(ended, event, nowMs);
    }
    case "retried": {
      if (latest === undefined) return lifecycle;
      if (event.verdict.failure)
        return { ...lifecycle, verdicts: { ...lifecycle.verdicts, [retrialVerdictId(lifecycle)]: event.verdict } };
      const { untried: _, everywhereMs: _everywhereMs, ...rest } = latest;
      const served = [{ ...rest, ...event.verdict, sinceMs: nowMs }, ...earlier];
      return { ...lifecycle, served: served.map((each) => ({ ...each, envoy: lifecycle.envoy })) };
    }
    case "ported":
      return withArchitectureVerdicts(lifecycle, (each) =>
        revisionId(each) === revisionId(event.revision) ? { ...each.processors, ...event.processors } : each.processors,
      );
    case "judged":
      return { ...lifecycle, verdicts: { ...lifecycle.verdicts, ...event.verdicts } };
    case "pruned": {
      const builds = [...event.builds, ...lifecycle.served, revisionOf(lifecycle.wanted)];
      const ids = new Set([
        retrialVerdictId(lifecycle),
        timeoutVerdictId(lifecycle),
        ...builds.flatMap((build) => overridePairsOf(lifecycle, build).map(({ id }) => id)),
      ]);
      const own = Object.entries(lifecycle.verdicts).filter(([id]) => ids.has(id));
      return { ...lifecycle, verdicts: { ...Object.fromEntries(own), ...event.recorded } };
    }
    case "failed":
      return applyFailure(lifecycle, event.revision, redactModuleFailure(event.failure, lifecycle.wanted));
    case "moved":
      return latest?.first ? { ...lifecycle, served: [{ ...latest, first: event.first }, ...earlier] } : lifecycle;
    case "watched":
      return nowMs >= canaryDeadlineMs(lifecycle) ? promoteToAllEnvoys(lifecycle, nowMs) : lifecycle;
    case "heard":
      return mergeRollback(lifecycle, event.withdrawal);
    default:
      return applyRecord(lifecycle, event.record);
  }
}

function applyEdit(
  before: ModuleLifecycle,
  { key, wanted: editedModule, envoy }: LifecycleEvent & { readonly kind: "edited" },
): ModuleLifecycle {
  const servedSettings = before.served.map(({ settings }) => settings);
  const wanted = editedModule.values
    ? { ...editedModule, values: withEarlierValues(editedModule.values, before.wanted.values, servedSettings) }
    : editedModule;
  const revision = revisionOf(wanted);
  const edit = digestOfParts(key, revision, wanted.edition, wanted.envoy);
  const lifecycle = {
    ...before,
    wanted,
    envoy,
    edit,
    withdrawal: edit === before.edit ? before.withdrawal : undefined,
  };
  // A revision that only canaries have run is not known to be good, so it is dropped when the next one comes.
  const served = lifecycle.served.filter((each) => each.first === undefined || isDesiredRevision(lifecycle, each));
  // The serving file may have moved to another URL, so update its revision from the wanted one.
  const next = {
    ...lifecycle,
    served: served.map((each) => (isDesiredRevision(lifecycle, each) ? { ...each, ...revision } : each)),
  };
  // A build that has failed on its architecture gets another trial after an edit, like a withdrawn revision.
  return edit === before.edit
    ? next
    : withArchitectureVerdicts(
        next,
        ({ processors: verdictsByArch }) => verdictsByArch && withoutFailedVerdicts(verdictsByArch),
      );
}

const withoutFailedVerdicts = (verdicts: TrialVerdicts): TrialVerdicts =>
  Object.fromEntries(Object.entries(verdicts).filter(([, { failure }]) => failure === undefined));

function withArchitectureVerdicts(
  lifecycle: ModuleLifecycle,
  verdictsOf: (revision: ServedRevision) => TrialVerdicts | undefined,
): ModuleLifecycle {
  const served = lifecycle.served.map((each) => {
    const verdictsByArch = verdictsOf(each);
    return verdictsByArch ? { ...each, processors: verdictsByArch } : each;
  });
  return { ...lifecycle, served };
}

function applyPassedTrial(
  lifecycle: ModuleLifecycle,
  event: LifecycleEvent & { readonly kind: "tried" },
  nowMs: number,
): ModuleLifecycle {
  const { verdict, file, first: canaries, isStuck, processors: verdictsByArch } = event;
  const revision = revisionOf(lifecycle.wanted);
  const latest = {
    ...revision,
    ...(revision.sha256 === "" && { file }),
    ...verdict,
    ...(revision.kind !== "wasm" && { processors: verdictsByArch }),
    sinceMs: nowMs,
    envoy: lifecycle.envoy,
    first: canaries,
  };
  const earlier = lifecycle.served.filter((each) => !isDesiredRevision(lifecycle, each));
  const recent = earlier.slice(0, maxKeptRevisions[isStuck ? "stuck" : "usual"] - 2);
  // Besides the recent revisions, keep one as a safe fallback: the latest that began to serve at least
  // `crashBlameWindowMs` ago, or else the oldest.
  const safeFallback = earlier.find(({ sinceMs }) => nowMs - sinceMs >= crashBlameWindowMs) ?? earlier.at(-1);
  return { ...lifecycle, served: [...new Set([latest, ...recent, ...(safeFallback ? [safeFallback] : [])])] };
}

/**
 * Whether the other Envoys can do without the latest revision while the canaries run it. They can if they have an
 * earlier revision, or if the extension is not a guard and fails open. Wasm plugins go to all Envoys at once.
 */
function allowsCanaryPhase({ wanted, served: [latest, earlier] }: ModuleLifecycle): boolean {
  if (!latest?.first?.length || latest.kind === "wasm" || !wanted.firstEnvoyMs) return false;
  return earlier ? earlier.envoy === latest.envoy : wanted.isGuard !== true && wanted.request.failOpen === true;
}

function promoteToAllEnvoys(lifecycle: ModuleLifecycle, nowMs: number): ModuleLifecycle {
  const [latest, ...earlier] = lifecycle.served;
  if (latest?.first === undefined) return lifecycle;
  const { first: _, ...rest } = latest;
  return { ...lifecycle, served: [{ ...rest, everywhereMs: nowMs }, ...earlier] };
}

const applyFailure = (
  lifecycle: ModuleLifecycle,
  revision: Revision,
  { reason, message }: ModuleFailure,
): ModuleLifecycle =>
  mergeRollback(lifecycle, { reason, message, edit: lifecycle.edit, revisions: [revisionId(revision)] });

/**
 * Adds a withdrawal that a replica has reported. The result is the same in whichever order the withdrawals of one edit
 * arrive.
 */
function mergeRollback(lifecycle: ModuleLifecycle, reported: Withdrawal | undefined): ModuleLifecycle {
  const { withdrawal: own } = lifecycle;
  if (reported?.edit !== lifecycle.edit || reported.revisions.every((id) => own?.revisions.includes(id)))
    return lifecycle;
  const revisions = [...new Set([...(own?.revisions ?? []), ...reported.revisions])];
  return { ...lifecycle, withdrawal: { ...reported, revisions } };
}

function applyRecord(lifecycle: ModuleLifecycle, record: TrialRecord): ModuleLifecycle {
  const isKnown = (revision: Revision) => lifecycle.served.some((each) => revisionId(each) === revisionId(revision));
  const served = record.served.map((each) => ({
    // A stored record may lack the image and the CPU architecture.
    envoy: lifecycle.envoy,
    ...(each.kind !== "wasm" && { processors: { [classArchitectureOf(lifecycle.wanted)]: {} } }),
    ...each,
    // After a withdrawal, pin an earlier revision to the hash of its file: its tag may by now name the failed build.
    ...(record.withdrawal && !isKnown(each) && { sha256: each.file ?? each.sha256 }),
  }));
  return mergeRollback(
    { ...lifecycle, served, verdicts: { ...lifecycle.verdicts, ...record.verdicts } },
    record.withdrawal,
  );
}

/**
 * Whether the replica that wrote a record knew the current edit. If the record does not say, its revision is compared
 * instead.
 */
export const isRecordCurrent = (lifecycle: ModuleLifecycle, { edit, served }: TrialRecord): boolean =>
  edit === undefined ? isDesiredRevision(lifecycle, served[0]) : edit === lifecycle.edit;
