// The rollout of a TrafficExtension's module, as a pure function of state and event. Each revision (file and settings)
// is fetched, test-loaded in a separate Envoy (its trial), run on canaries (the first Envoys), and then served by all
// or withdrawn (rolled back): docs/adr/0086-one-life-cycle-of-modules.md
import {
  effectiveSettings,
  hasAllValues,
  type ModuleFailure,
  redactModuleFailure,
  type WantedModule,
  withEarlierValues,
} from "../../modules/index.ts";
import { classArchitectureOf } from "./builds.ts";
import { type BuildIdentity, pairsOf, type TrialVerdicts } from "./override-trials.ts";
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
   * The trial of the wanted revision has ended. `first` are the Envoys that could get it before the others. `isStuck`
   * is true if some Envoy still runs an earlier revision.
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
   * The first Envoys are gone, and these take their place for the rest of the wait. If the list is empty, all Envoys
   * get the revision.
   */
  | { readonly kind: "moved"; readonly first: readonly string[] }
  /** The first Envoys have had no failure so far. */
  | { readonly kind: "watched" }
  | { readonly kind: "heard"; readonly withdrawal: Withdrawal | undefined }
  /** What the leader or an earlier operator has decided. */
  | { readonly kind: "recorded"; readonly record: TrialRecord };

/** A crash counts against a revision for this long after all Envoys got it. */
export const probationMs = 600_000;
const maxServed = { usual: 3, stuck: 9 };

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

const isWanted = ({ wanted }: ModuleLifecycle, revision: Revision | undefined): boolean =>
  revision !== undefined && revisionId(revision) === revisionId(revisionOf(wanted));

export const isWantedServed = (lifecycle: ModuleLifecycle): boolean => isWanted(lifecycle, lifecycle.served[0]);

/**
 * The last good revisions, the latest first. Every fallback takes its code from this list: after a failed trial or a
 * withdrawal, while Envoys wait for the first ones, and when an Envoy cannot load the latest.
 */
export function lastGoodOf(lifecycle: ModuleLifecycle): readonly WantedModule[] {
  const { overrides: _, ...wanted } = lifecycle.wanted;
  return lifecycle.served.map(({ processors, ...each }) => ({
    ...(isWanted(lifecycle, each) ? wanted : withRevision(wanted, each)),
    ...(processors && { processors }),
  }));
}

/** The withdrawal of the wanted revision, if any. One of earlier revisions does not count against a later edit. */
export const withdrawalOf = ({ wanted, withdrawal }: ModuleLifecycle): Withdrawal | undefined =>
  withdrawal?.revisions.includes(revisionId(revisionOf(wanted))) ? withdrawal : undefined;

/** Whether the serving revision has not passed a trial in the class's image and environment. */
export const needsRetrial = ({ served: [latest], envoy }: ModuleLifecycle): boolean =>
  (latest?.envoy ?? envoy) !== envoy;

export const retrialId = ({ edit, envoy, served: [latest] }: ModuleLifecycle): string =>
  digestOfParts(edit, envoy, latest && revisionId(latest));

/** The id of the verdict on a wanted revision whose trial has timed out, and will be repeated. */
export const repeatId = ({ edit, envoy }: ModuleLifecycle): string => digestOfParts("repeat", edit, envoy);

export const endOfWait = ({ wanted, served: [latest] }: ModuleLifecycle): number =>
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
  return own.first !== undefined || atMs - (own.everywhereMs ?? own.sinceMs) < probationMs ? own : undefined;
}

/** The event that withdraws a revision which has failed in traffic. */
export function withdrawalEvent(revision: ServedRevision, { reason, message: cause }: ModuleFailure): LifecycleEvent {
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
  const lifecycle = apply(before, event, nowMs);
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
  return served[0]?.first === undefined || canWait(next) ? next : promoted(next, nowMs);
}

function apply(lifecycle: ModuleLifecycle, event: LifecycleEvent, nowMs: number): ModuleLifecycle {
  const [latest, ...earlier] = lifecycle.served;
  switch (event.kind) {
    case "edited":
      return edited(lifecycle, event);
    case "tried": {
      const { failure } = event.verdict;
      const { [repeatId(lifecycle)]: _, ...verdicts } = lifecycle.verdicts;
      const ended = { ...lifecycle, verdicts };
      return failure ? failed(ended, revisionOf(lifecycle.wanted), failure) : passed(ended, event, nowMs);
    }
    case "retried": {
      if (latest === undefined) return lifecycle;
      if (event.verdict.failure)
        return { ...lifecycle, verdicts: { ...lifecycle.verdicts, [retrialId(lifecycle)]: event.verdict } };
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
        retrialId(lifecycle),
        repeatId(lifecycle),
        ...builds.flatMap((build) => pairsOf(lifecycle, build).map(({ id }) => id)),
      ]);
      const own = Object.entries(lifecycle.verdicts).filter(([id]) => ids.has(id));
      return { ...lifecycle, verdicts: { ...Object.fromEntries(own), ...event.recorded } };
    }
    case "failed":
      return failed(lifecycle, event.revision, redactModuleFailure(event.failure, lifecycle.wanted));
    case "moved":
      return latest?.first ? { ...lifecycle, served: [{ ...latest, first: event.first }, ...earlier] } : lifecycle;
    case "watched":
      return nowMs >= endOfWait(lifecycle) ? promoted(lifecycle, nowMs) : lifecycle;
    case "heard":
      return withReportedWithdrawal(lifecycle, event.withdrawal);
    default:
      return recorded(lifecycle, event.record);
  }
}

function edited(
  before: ModuleLifecycle,
  { key, wanted: stated, envoy }: LifecycleEvent & { readonly kind: "edited" },
): ModuleLifecycle {
  const inUse = before.served.map(({ settings }) => settings);
  const wanted = stated.values
    ? { ...stated, values: withEarlierValues(stated.values, before.wanted.values, inUse) }
    : stated;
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
  const served = lifecycle.served.filter((each) => each.first === undefined || isWanted(lifecycle, each));
  // The serving file may have moved to another URL, so update its revision from the wanted one.
  const next = {
    ...lifecycle,
    served: served.map((each) => (isWanted(lifecycle, each) ? { ...each, ...revision } : each)),
  };
  // A build that has failed on its architecture gets another trial after an edit, like a withdrawn revision.
  return edit === before.edit
    ? next
    : withArchitectureVerdicts(next, ({ processors }) => processors && withoutFailed(processors));
}

const withoutFailed = (verdicts: TrialVerdicts): TrialVerdicts =>
  Object.fromEntries(Object.entries(verdicts).filter(([, { failure }]) => failure === undefined));

function withArchitectureVerdicts(
  lifecycle: ModuleLifecycle,
  processorsOf: (revision: ServedRevision) => TrialVerdicts | undefined,
): ModuleLifecycle {
  const served = lifecycle.served.map((each) => {
    const processors = processorsOf(each);
    return processors ? { ...each, processors } : each;
  });
  return { ...lifecycle, served };
}

function passed(
  lifecycle: ModuleLifecycle,
  event: LifecycleEvent & { readonly kind: "tried" },
  nowMs: number,
): ModuleLifecycle {
  const { verdict, file, first, isStuck, processors } = event;
  const revision = revisionOf(lifecycle.wanted);
  const latest = {
    ...revision,
    ...(revision.sha256 === "" && { file }),
    ...verdict,
    ...(revision.kind !== "wasm" && { processors }),
    sinceMs: nowMs,
    envoy: lifecycle.envoy,
    first,
  };
  const earlier = lifecycle.served.filter((each) => !isWanted(lifecycle, each));
  const recent = earlier.slice(0, maxServed[isStuck ? "stuck" : "usual"] - 2);
  // Besides the recent revisions, keep one as a safe fallback: the latest that began to serve at least `probationMs`
  // ago, or else the oldest.
  const proven = earlier.find(({ sinceMs }) => nowMs - sinceMs >= probationMs) ?? earlier.at(-1);
  return { ...lifecycle, served: [...new Set([latest, ...recent, ...(proven ? [proven] : [])])] };
}

/**
 * Whether the other Envoys can do without the latest revision while the first ones run it. They can if they have an
 * earlier revision, or if the extension is not a guard and fails open. Wasm plugins go to all Envoys at once.
 */
function canWait({ wanted, served: [latest, earlier] }: ModuleLifecycle): boolean {
  if (!latest?.first?.length || latest.kind === "wasm" || !wanted.firstEnvoyMs) return false;
  return earlier ? earlier.envoy === latest.envoy : wanted.isGuard !== true && wanted.request.failOpen === true;
}

function promoted(lifecycle: ModuleLifecycle, nowMs: number): ModuleLifecycle {
  const [latest, ...earlier] = lifecycle.served;
  if (latest?.first === undefined) return lifecycle;
  const { first: _, ...rest } = latest;
  return { ...lifecycle, served: [{ ...rest, everywhereMs: nowMs }, ...earlier] };
}

const failed = (lifecycle: ModuleLifecycle, revision: Revision, { reason, message }: ModuleFailure): ModuleLifecycle =>
  withReportedWithdrawal(lifecycle, { reason, message, edit: lifecycle.edit, revisions: [revisionId(revision)] });

/**
 * Adds a withdrawal that a replica has reported. The result is the same in whichever order the withdrawals of one edit
 * arrive.
 */
function withReportedWithdrawal(lifecycle: ModuleLifecycle, news: Withdrawal | undefined): ModuleLifecycle {
  const { withdrawal: own } = lifecycle;
  if (news?.edit !== lifecycle.edit || news.revisions.every((id) => own?.revisions.includes(id))) return lifecycle;
  const revisions = [...new Set([...(own?.revisions ?? []), ...news.revisions])];
  return { ...lifecycle, withdrawal: { ...news, revisions } };
}

function recorded(lifecycle: ModuleLifecycle, record: TrialRecord): ModuleLifecycle {
  const isKnown = (revision: Revision) => lifecycle.served.some((each) => revisionId(each) === revisionId(revision));
  const served = record.served.map((each) => ({
    // Earlier releases recorded neither the image nor the CPU architecture.
    envoy: lifecycle.envoy,
    ...(each.kind !== "wasm" && { processors: { [classArchitectureOf(lifecycle.wanted)]: {} } }),
    ...each,
    // After a withdrawal, pin an earlier revision to the hash of its file: its tag may by now name the failed build.
    ...(record.withdrawal && !isKnown(each) && { sha256: each.file ?? each.sha256 }),
  }));
  return withReportedWithdrawal(
    { ...lifecycle, served, verdicts: { ...lifecycle.verdicts, ...record.verdicts } },
    record.withdrawal,
  );
}

/**
 * Whether the replica that wrote a record knew the current edit. Records of earlier releases do not say, so their
 * revision is compared instead.
 */
export const isRecordCurrent = (lifecycle: ModuleLifecycle, { edit, served }: TrialRecord): boolean =>
  edit === undefined ? isWanted(lifecycle, served[0]) : edit === lifecycle.edit;
