// The life cycle of one extension's code, as a pure function of state and event. Each revision is fetched, tried, run
// on the first Envoys, and then either served by all or withdrawn. docs/adr/0086-one-life-cycle-of-modules.md
import {
  effectiveSettings,
  hasAllValues,
  type ModuleFailure,
  redactModuleFailure,
  type WantedModule,
  withEarlierValues,
} from "../../modules/index.ts";
import { usualArchitecture } from "./builds.ts";
import { type Build, pairsOf, type Verdicts } from "./override-trials.ts";
import { idOf, type Revision, type Served, type TrialRecord, type Verdict, type Withdrawal } from "./trial-record.ts";

export type Life = {
  readonly wanted: WantedModule;
  /** An id that changes with each edit of the extension, and with each change of how its class runs Envoy. */
  readonly edit: string;
  /** The id of the class's image and environment. */
  readonly envoy: string;
  /** The last good revisions, the latest first. That one serves. */
  readonly served: readonly Served[];
  readonly withdrawal: Withdrawal | undefined;
  readonly verdicts: Verdicts;
};

export type LifeEvent =
  | { readonly kind: "edited"; readonly key: string; readonly wanted: WantedModule; readonly envoy: string }
  /**
   * The trial of the wanted revision has ended. `first` are the Envoys that could get it before the others. `isStuck`
   * is true if some Envoy still runs an earlier revision.
   */
  | {
      readonly kind: "tried";
      readonly verdict: Verdict;
      readonly file: string;
      readonly first: readonly string[];
      readonly isStuck: boolean;
      /** The verdict for each CPU architecture whose build was tried. */
      readonly processors: Verdicts;
    }
  /** A serving revision has had its trial on another CPU architecture. A failure concerns only that architecture. */
  | { readonly kind: "ported"; readonly revision: Revision; readonly processors: Verdicts }
  /** The serving revision has had another trial, because the class has a new Envoy image or environment. */
  | { readonly kind: "retried"; readonly verdict: Verdict }
  | { readonly kind: "judged"; readonly verdicts: Verdicts }
  /**
   * Drops the verdicts that are no longer needed. Those for `builds` and for the wanted and served revisions stay, as
   * do those that the leader has `recorded`.
   */
  | { readonly kind: "pruned"; readonly builds: readonly Build[]; readonly recorded: Verdicts }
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
  idOf(sha256 || [url, pull], use, settings);

export function revisionOf({ request, settings = "{}" }: WantedModule): Revision {
  const { kind, url, sha256 = "", revision: pull, use, builtForEnvoy } = request;
  const ofPlugin = kind === "wasm" && { kind, ...(pull !== undefined && { pull }) };
  return { url, sha256, use, settings, ...(builtForEnvoy !== undefined && { builtForEnvoy }), ...ofPlugin };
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

const isWanted = ({ wanted }: Life, revision: Revision | undefined): boolean =>
  revision !== undefined && revisionId(revision) === revisionId(revisionOf(wanted));

export const isServed = (life: Life): boolean => isWanted(life, life.served[0]);

/**
 * The last good revisions, the latest first. Every fallback takes its code from this list: after a failed trial or a
 * withdrawal, while Envoys wait for the first ones, and when an Envoy cannot load the latest.
 */
export function lastGoodOf(life: Life): readonly WantedModule[] {
  const { overrides: _, ...wanted } = life.wanted;
  return life.served.map(({ processors, ...each }) => ({
    ...(isWanted(life, each) ? wanted : withRevision(wanted, each)),
    ...(processors && { processors }),
  }));
}

/**
 * The withdrawal of the wanted revision, if any. A withdrawal of earlier revisions does not count against a later edit.
 */
export const withdrawalOf = ({ wanted, withdrawal }: Life): Withdrawal | undefined =>
  withdrawal?.revisions.includes(revisionId(revisionOf(wanted))) ? withdrawal : undefined;

/** Whether the serving revision has not passed a trial in the class's image and environment. */
export const needsRetrial = ({ served: [latest], envoy }: Life): boolean => (latest?.envoy ?? envoy) !== envoy;

export const retrialId = ({ edit, envoy, served: [latest] }: Life): string =>
  idOf(edit, envoy, latest && revisionId(latest));

/** The id of the verdict on a wanted revision whose trial has timed out, and will be repeated. */
export const repeatId = ({ edit, envoy }: Life): string => idOf("repeat", edit, envoy);

export const endOfWait = ({ wanted, served: [latest] }: Life): number =>
  (latest?.sinceMs ?? 0) + (wanted.firstEnvoyMs ?? 0);

/**
 * The revision to blame if this Envoy crashes at this time, if any. A wasm plugin is blamed only for a hang, since any
 * other failure ends only its own VM.
 */
export function suspectOf(
  { served: [latest, earlier] }: Life,
  envoy: string,
  atMs: number,
  mayBeHang = false,
): Served | undefined {
  const own = latest?.first?.includes(envoy) === false ? earlier : latest;
  if (own === undefined || (own.kind === "wasm" && !mayBeHang) || atMs < own.sinceMs) return undefined;
  return own.first !== undefined || atMs - (own.everywhereMs ?? own.sinceMs) < probationMs ? own : undefined;
}

/** The event that withdraws a revision which has failed in traffic. */
export function blame(revision: Served, { reason, message: cause }: ModuleFailure): LifeEvent {
  const message = `the build ${(revision.file ?? revision.sha256).slice(0, 12)} or its configuration is withdrawn until the next edit: ${cause}`;
  return { kind: "failed", revision, failure: { reason, message } };
}

export const createLife = (wanted: WantedModule): Life => ({
  wanted,
  edit: "",
  envoy: "",
  served: [],
  withdrawal: undefined,
  verdicts: {},
});

export function step(before: Life, event: LifeEvent, nowMs: number): Life {
  const life = apply(before, event, nowMs);
  const { kind, use } = revisionOf(life.wanted);
  const { values } = life.wanted;
  // Drop withdrawn revisions, and those that cannot serve as a fallback: they are for another kind of filter, they lack
  // a value, or the only values that this process has for them are withdrawn.
  const served = life.served.filter(
    (each) =>
      each.kind === kind &&
      each.use === use &&
      hasAllValues(each.settings, values) &&
      ![each.settings, effectiveSettings(each.settings, values)].some((settings) =>
        life.withdrawal?.revisions.includes(revisionId({ ...each, settings })),
      ),
  );
  const next = served.length === life.served.length ? life : { ...life, served };
  return served[0]?.first === undefined || canWait(next) ? next : everywhere(next, nowMs);
}

function apply(life: Life, event: LifeEvent, nowMs: number): Life {
  const [latest, ...earlier] = life.served;
  switch (event.kind) {
    case "edited":
      return edited(life, event);
    case "tried": {
      const { failure } = event.verdict;
      const { [repeatId(life)]: _, ...verdicts } = life.verdicts;
      const ended = { ...life, verdicts };
      return failure ? failed(ended, revisionOf(life.wanted), failure) : passed(ended, event, nowMs);
    }
    case "retried": {
      if (latest === undefined) return life;
      if (event.verdict.failure) return { ...life, verdicts: { ...life.verdicts, [retrialId(life)]: event.verdict } };
      const { untried: _, everywhereMs: _everywhereMs, ...rest } = latest;
      const served = [{ ...rest, ...event.verdict, sinceMs: nowMs }, ...earlier];
      return { ...life, served: served.map((each) => ({ ...each, envoy: life.envoy })) };
    }
    case "ported":
      return withProcessors(life, (each) =>
        revisionId(each) === revisionId(event.revision) ? { ...each.processors, ...event.processors } : each.processors,
      );
    case "judged":
      return { ...life, verdicts: { ...life.verdicts, ...event.verdicts } };
    case "pruned": {
      const builds = [...event.builds, ...life.served, revisionOf(life.wanted)];
      const ids = new Set([
        retrialId(life),
        repeatId(life),
        ...builds.flatMap((build) => pairsOf(life, build).map(({ id }) => id)),
      ]);
      const own = Object.entries(life.verdicts).filter(([id]) => ids.has(id));
      return { ...life, verdicts: { ...Object.fromEntries(own), ...event.recorded } };
    }
    case "failed":
      return failed(life, event.revision, redactModuleFailure(event.failure, life.wanted));
    case "moved":
      return latest?.first ? { ...life, served: [{ ...latest, first: event.first }, ...earlier] } : life;
    case "watched":
      return nowMs >= endOfWait(life) ? everywhere(life, nowMs) : life;
    case "heard":
      return heard(life, event.withdrawal);
    default:
      return recorded(life, event.record);
  }
}

function edited(before: Life, { key, wanted: stated, envoy }: LifeEvent & { readonly kind: "edited" }): Life {
  const inUse = before.served.map(({ settings }) => settings);
  const wanted = stated.values
    ? { ...stated, values: withEarlierValues(stated.values, before.wanted.values, inUse) }
    : stated;
  const revision = revisionOf(wanted);
  const edit = idOf(key, revision, wanted.edition, wanted.envoy);
  const life = { ...before, wanted, envoy, edit, withdrawal: edit === before.edit ? before.withdrawal : undefined };
  // A revision that only the first Envoys have run is not known to be good, so it is dropped when the next one comes.
  const served = life.served.filter((each) => each.first === undefined || isWanted(life, each));
  // The serving file may have moved to another URL, so update its revision from the wanted one.
  const next = { ...life, served: served.map((each) => (isWanted(life, each) ? { ...each, ...revision } : each)) };
  // A build that has failed on its architecture gets another trial after an edit, like a withdrawn revision.
  return edit === before.edit
    ? next
    : withProcessors(next, ({ processors }) => processors && withoutFailed(processors));
}

const withoutFailed = (verdicts: Verdicts): Verdicts =>
  Object.fromEntries(Object.entries(verdicts).filter(([, { failure }]) => failure === undefined));

function withProcessors(life: Life, processorsOf: (revision: Served) => Verdicts | undefined): Life {
  const served = life.served.map((each) => {
    const processors = processorsOf(each);
    return processors ? { ...each, processors } : each;
  });
  return { ...life, served };
}

function passed(life: Life, event: LifeEvent & { readonly kind: "tried" }, nowMs: number): Life {
  const { verdict, file, first, isStuck, processors } = event;
  const revision = revisionOf(life.wanted);
  const latest = {
    ...revision,
    ...(revision.sha256 === "" && { file }),
    ...verdict,
    ...(revision.kind !== "wasm" && { processors }),
    sinceMs: nowMs,
    envoy: life.envoy,
    first,
  };
  const earlier = life.served.filter((each) => !isWanted(life, each));
  const recent = earlier.slice(0, maxServed[isStuck ? "stuck" : "usual"] - 2);
  // Besides the recent revisions, keep one as a safe fallback: the latest that began to serve at least `probationMs`
  // ago, or else the oldest.
  const proven = earlier.find(({ sinceMs }) => nowMs - sinceMs >= probationMs) ?? earlier.at(-1);
  return { ...life, served: [...new Set([latest, ...recent, ...(proven ? [proven] : [])])] };
}

/**
 * Whether the other Envoys can do without the latest revision while the first ones run it. They can if they have an
 * earlier revision, or if the extension is not a guard and fails open. Wasm plugins go to all Envoys at once.
 */
function canWait({ wanted, served: [latest, earlier] }: Life): boolean {
  if (!latest?.first?.length || latest.kind === "wasm" || !wanted.firstEnvoyMs) return false;
  return earlier ? earlier.envoy === latest.envoy : wanted.isGuard !== true && wanted.request.failOpen === true;
}

function everywhere(life: Life, nowMs: number): Life {
  const [latest, ...earlier] = life.served;
  if (latest?.first === undefined) return life;
  const { first: _, ...rest } = latest;
  return { ...life, served: [{ ...rest, everywhereMs: nowMs }, ...earlier] };
}

const failed = (life: Life, revision: Revision, { reason, message }: ModuleFailure): Life =>
  heard(life, { reason, message, edit: life.edit, revisions: [revisionId(revision)] });

/**
 * Adds a withdrawal that a replica has reported. The result is the same in whichever order the withdrawals of one edit
 * arrive.
 */
function heard(life: Life, news: Withdrawal | undefined): Life {
  const { withdrawal: own } = life;
  if (news?.edit !== life.edit || news.revisions.every((id) => own?.revisions.includes(id))) return life;
  const revisions = [...new Set([...(own?.revisions ?? []), ...news.revisions])];
  return { ...life, withdrawal: { ...news, revisions } };
}

function recorded(life: Life, record: TrialRecord): Life {
  const isKnown = (revision: Revision) => life.served.some((each) => revisionId(each) === revisionId(revision));
  const served = record.served.map((each) => ({
    // Earlier releases recorded neither the image nor the CPU architecture.
    envoy: life.envoy,
    ...(each.kind !== "wasm" && { processors: { [usualArchitecture(life.wanted)]: {} } }),
    ...each,
    // After a withdrawal, pin an earlier revision to the hash of its file: its tag may by now name the failed build.
    ...(record.withdrawal && !isKnown(each) && { sha256: each.file ?? each.sha256 }),
  }));
  return heard({ ...life, served, verdicts: { ...life.verdicts, ...record.verdicts } }, record.withdrawal);
}

/**
 * Whether the replica that wrote a record knew the current edit. Records of earlier releases do not say, so their
 * revision is compared instead.
 */
export const isCurrent = (life: Life, { edit, served }: TrialRecord): boolean =>
  edit === undefined ? isWanted(life, served[0]) : edit === life.edit;
