// Rolls out new revisions of Wasm and dynamic modules. It runs trials (test loads in a separate Envoy), watches the
// canaries (first Envoys), and withdraws a revision that fails or crashes. The leader decides; other replicas follow.
import { compareText, sleep, systemClock } from "../../core/lib/index.ts";
import type { ModuleState, ReadyModule, WantedModule } from "../../modules/index.ts";
import { usableOf } from "../relay/index.ts";
import { chooseCanaries, type PodsByConfiguration, watchCanaries } from "./canaries.ts";
import { configuredBuilds, type FileStates, moduleStateOf, type StatusNotes } from "./module-state.ts";
import {
  createLifecycle,
  endOfWait,
  isRecordCurrent,
  isWantedServed,
  lastGoodOf,
  type LifecycleEvent,
  type ModuleLifecycle,
  needsRetrial,
  nextLifecycle,
  repeatId,
  retrialId,
  revisionId,
  revisionOf,
  revisionToBlame,
  withdrawalEvent,
  withdrawalOf,
} from "./lifecycle.ts";
import type { Assignments, LastGoodRevisions } from "./assignments.ts";
import { pairsOf, tryOverrides, untriedPairs, verdictsFor } from "./override-trials.ts";
import { digestOfParts, type ServedRevision, type TrialRecord, type Withdrawal } from "./trial-record.ts";
import type { TrialsOptions } from "./trials-options.ts";
import { type BuildsOf, type LoadBuilds, tryBuilds, verdictBy } from "./try-builds.ts";
import { type Crash, CrashAttribution, type EnvoyRuntime, isSameRuntime } from "./crash-attribution.ts";

/**
 * Work that an extension's state requires, such as a trial. It yields its results as events, and is aborted when the
 * state no longer requires it.
 */
type TrialJob = (signal: AbortSignal) => AsyncIterable<LifecycleEvent>;

type TrialEntry = StatusNotes & {
  readonly key: string;
  life: ModuleLifecycle;
  readonly jobs: Map<string, AbortController>;
  /** The last record that this replica has taken over. */
  followed?: TrialRecord | undefined;
};

const tickMs = 1_000;
const watchMs = 2_000;
/**
 * How long a replica waits for the leader's result before it runs a job itself: `trying` if the leader's record shows a
 * trial, and `silent` otherwise.
 */
const leaderTimeoutMs = { silent: 30_000, trying: 900_000 };
/**
 * How many rounds of trials a new build's overrides get, since more may arrive during each round. The limit keeps a
 * team that changes its overrides all the time from holding back the build.
 */
const maxOverrideRounds = 3;

/** The delays before a trial that has timed out is repeated. We cannot tell a module that hangs from a busy machine. */
const repeatDelaysMs = [5_000, 20_000, 80_000, 320_000];

const candidateKey = (key: string): string => `candidate ${key}`;
const isTrying = ({ jobs }: TrialEntry): boolean => jobs.keys().some((id) => !id.startsWith("watch"));

/** Feeds events into each module's state machine, and turns its states into jobs and the files that Envoys get. */
export class Trials {
  readonly attribution: CrashAttribution;
  readonly #options: TrialsOptions;
  readonly #assignments: Assignments;
  readonly #fileOf: (sha256: string) => string | undefined;
  readonly #onChange: () => void;
  readonly #nowMs: () => number;
  #wanted: ReadonlyMap<string, WantedModule> = new Map();
  readonly #entries = new Map<string, TrialEntry>();
  /**
   * The keys that have ever had an entry. If such an extension is deleted and created again, it starts without the old
   * one's record.
   */
  readonly #seen = new Set<string>();
  #records: ReadonlyMap<string, TrialRecord> = new Map();
  readonly #byReplica = new Map<string, readonly Withdrawal[]>();

  constructor(
    options: TrialsOptions,
    assignments: Assignments,
    fileOf: (sha256: string) => string | undefined,
    onChange: () => void,
  ) {
    this.#options = options;
    this.#assignments = assignments;
    this.#fileOf = fileOf;
    this.#onChange = onChange;
    this.#nowMs = options.nowMs ?? Date.now;
    this.attribution = new CrashAttribution(this.#nowMs);
  }

  want(modules: ReadonlyMap<string, WantedModule>): void {
    // If an extension is recreated at once, we may never see its deletion, but its old code must still be removed.
    const isSame = ([key, { uid }]: readonly [string, WantedModule]) => (this.#wanted.get(key) ?? { uid }).uid === uid;
    if (!modules.entries().every(isSame)) this.want(new Map(modules.entries().filter(isSame)));
    this.#wanted = modules;
    for (const [key, { jobs }] of this.#entries) {
      if (modules.has(key)) continue;
      for (const job of jobs.values()) job.abort();
      this.#entries.delete(key);
    }
    for (const [key, wanted] of this.#options.tryModule ? modules : []) {
      const entry = this.#entries.get(key) ?? { key, life: createLifecycle(wanted), jobs: new Map() };
      const { image, env } = this.#runtimeOf(wanted);
      const variables = Object.entries(env).toSorted(([left], [right]) => compareText(left, right));
      const edit = {
        kind: "edited",
        key,
        wanted,
        envoy: this.#options.cluster ? digestOfParts(image, variables) : "",
      } as const;
      this.#step(entry, edit);
      const record = this.#seen.has(key) ? undefined : this.#inherited(entry);
      for (const event of record ? [{ kind: "recorded", record } as const, edit] : []) this.#step(entry, event);
      this.#entries.set(key, entry);
      this.#seen.add(key);
    }
    this.#assign();
  }

  #inherited({ key, life }: TrialEntry): TrialRecord | undefined {
    const record = this.#records.get(key);
    if (record?.uid !== undefined && record.uid !== life.wanted.uid) return undefined;
    if (record?.withdrawal?.edit === "") return { ...record, withdrawal: { ...record.withdrawal, edit: life.edit } };
    if (record !== undefined || !this.#assignments.wasServed(key, life.wanted)) return record;
    // Earlier releases stored no trial records, only the hashes of what they served. Treat such a module as having
    // passed.
    const served = { ...revisionOf(life.wanted), sinceMs: 0 };
    return { served: [served], verdicts: verdictsFor(pairsOf(life, served), {}) };
  }

  #step(entry: TrialEntry, event: LifecycleEvent): void {
    const before = entry.life;
    const { withdrawal, wanted, served } = (entry.life = nextLifecycle(before, event, this.#nowMs()));
    const { logger } = this.#options;
    const extension = wanted.request.requester;
    if (served[0]?.first && !before.served[0]?.first)
      logger.info({ extension, envoys: served[0].first }, "the module runs on one Envoy first");
    const newWithdrawal = withdrawal === before.withdrawal ? undefined : withdrawal;
    const isAbandoned = before.served[0]?.first && served.length < before.served.length;
    if (isAbandoned || newWithdrawal?.reason.endsWith("InTraffic")) this.attribution.withdrawn(wanted.proxies ?? []);
    if (newWithdrawal)
      logger.warn(
        { extension, reason: newWithdrawal.reason, problem: newWithdrawal.message },
        "the module is withdrawn",
      );
  }

  #dispatch(entry: TrialEntry, event: LifecycleEvent): void {
    const before = entry.life;
    this.#step(entry, event);
    if (entry.life !== before) this.#assign();
  }

  #assign(): void {
    const assigned = new Map(this.#options.tryModule ? [] : this.#wanted);
    const lastGood = new Map<string, LastGoodRevisions>();
    for (const [key, entry] of this.#entries) {
      this.#follow(entry);
      const { life } = entry;
      const revisions = lastGoodOf(life);
      if (revisions[0]) assigned.set(key, revisions[0]);
      lastGood.set(key, { revisions, first: life.served[0]?.first });
      if (!isWantedServed(life) && !withdrawalOf(life))
        assigned.set(candidateKey(key), { ...life.wanted, isCandidate: true });
    }
    this.#assignments.want(assigned, lastGood);
    this.#onChange();
  }

  /**
   * Takes over the leader's decision on what serves. Withdrawals count from every replica, since each sees only the
   * crashes of the Envoys that are connected to it.
   */
  #follow(entry: TrialEntry): void {
    const record = this.#leadersRecord(entry);
    if (record && record !== entry.followed) this.#step(entry, { kind: "recorded", record });
    entry.followed = record;
    for (const withdrawal of [this.#records.get(entry.key)?.withdrawal, ...[...this.#byReplica.values()].flat()])
      if (withdrawal?.edit === entry.life.edit) this.#step(entry, { kind: "heard", withdrawal });
  }

  #leadersRecord({ key, life }: TrialEntry): TrialRecord | undefined {
    const record = this.#isLeader ? undefined : this.#records.get(key);
    return record && isRecordCurrent(life, record) ? record : undefined;
  }

  get #isLeader(): boolean {
    return this.#options.cluster?.isLeader() ?? true;
  }

  /** Starts the jobs that are due, and ends the others. */
  sync(): void {
    for (const entry of this.#entries.values()) {
      const files = this.#filesOf(entry);
      const builds = [...configuredBuilds(files), usableOf(files.candidate) ?? []].flat();
      this.#step(entry, { kind: "pruned", builds, recorded: this.#leadersRecord(entry)?.verdicts ?? {} });
      const due = this.#dueJobs(entry, files);
      for (const [id, job] of entry.jobs) if (!due.has(id) && entry.jobs.delete(id)) job.abort();
      for (const [id, job] of due) if (!entry.jobs.has(id)) void this.#run(entry, id, job);
    }
  }

  async #run(entry: TrialEntry, id: string, job: TrialJob): Promise<void> {
    const controller = new AbortController();
    const { signal } = controller;
    entry.jobs.set(id, controller);
    const dueMs = id.startsWith("watch") ? endOfWait(entry.life) : this.#nowMs();
    const waitsForLeader = () =>
      !this.#isLeader &&
      this.#nowMs() < dueMs + leaderTimeoutMs[this.#leadersRecord(entry)?.isTrying ? "trying" : "silent"];
    const events = job(signal)[Symbol.asyncIterator]();
    // The loop begins with an `await`, so that the job cannot call back into `sync`, which is still running.
    for (await Promise.resolve(); !signal.aborted; ) {
      const next = await (waitsForLeader() ? this.#sleep(tickMs, signal) : events.next());
      if (signal.aborted || next?.done) break;
      if (next) this.#dispatch(entry, next.value);
    }
    if (!signal.aborted) entry.jobs.delete(id);
    this.#onChange();
  }

  #dueJobs(entry: TrialEntry, files: FileStates): ReadonlyMap<string, TrialJob> {
    const { life } = entry;
    const due = new Map<string, TrialJob>();
    const add = (
      id: string,
      key: string,
      build: ReadyModule,
      trial: (load: LoadBuilds, signal: AbortSignal) => AsyncIterable<LifecycleEvent>,
    ) => {
      const buildsOf = () => this.#assignments.buildsBeside(key, build.sha256);
      if (this.#fileOf(build.sha256))
        due.set(id, (signal) => trial(this.#loader(entry, build, buildsOf, signal), signal));
    };
    const [candidate, candidateJob] = [candidateKey(entry.key), `candidate ${life.edit} ${life.envoy}`];
    // A trial begins when the builds for all architectures have arrived, so that none serves unless all pass.
    if (
      files.candidate?.kind === "ready" &&
      (entry.jobs.has(candidateJob) || !this.#assignments.isFetching(candidate))
    ) {
      const build = { ...files.candidate, settings: revisionOf(life.wanted).settings };
      add(candidateJob, candidate, build, (load, signal) => this.#tryCandidate(entry, build, load, signal));
    }
    for (const build of configuredBuilds(files))
      if (untriedPairs(life, build).length > 0)
        add(`overrides ${build.sha256}`, entry.key, build, (load) =>
          tryOverrides(untriedPairs(entry.life, build), verdictBy(load)),
        );
    const serving = usableOf(files.serving);
    if (serving && needsRetrial(life) && life.verdicts[retrialId(life)] === undefined)
      add(`retrial ${retrialId(life)}`, entry.key, serving, async function* (load) {
        yield { kind: "retried", verdict: (await load()).verdict };
      });
    for (const { wanted, ...build } of this.#assignments.untriedBuilds(entry.key)) {
      const revision = revisionOf(wanted);
      const loader = (signal: AbortSignal) => this.#loader(entry, revision, () => [build], signal);
      if (this.#fileOf(build.module.sha256))
        due.set(`port ${revisionId(revision)} ${build.architecture}`, async function* (signal) {
          yield { kind: "ported", revision, processors: (await loader(signal)()).processors };
        });
    }
    const [latest] = life.served;
    if (latest?.first)
      due.set(`watch ${digestOfParts(revisionId(latest), latest.first)}`, (signal) =>
        this.#watch(entry, latest, signal),
      );
    return due;
  }

  #loader(
    entry: TrialEntry,
    { settings }: Pick<ReadyModule, "settings">,
    buildsOf: BuildsOf,
    signal: AbortSignal,
  ): LoadBuilds {
    const onWait = (what: string): void => {
      if ((entry.awaits ?? "") === what) return;
      entry.awaits = what;
      this.#onChange();
    };
    const trial = { ...this.#options, fileOf: this.#fileOf, settings, buildsOf, signal, onWait };
    return (overrides, repeats) => tryBuilds(entry.life.wanted, overrides, { ...trial, repeats });
  }

  async *#tryCandidate(
    entry: TrialEntry,
    build: ReadyModule,
    load: LoadBuilds,
    signal: AbortSignal,
  ): AsyncIterable<LifecycleEvent> {
    let result = await load();
    for (const [index, delayMs] of repeatDelaysMs.entries()) {
      const { reason, message: cause } = result.verdict.failure ?? {};
      if (reason !== "TimedOut" || signal.aborted) break;
      const message = `${cause}; the trial is repeated after ${delayMs / 1000} s, or at once by an edit`;
      this.#options.logger.warn({ extension: entry.life.wanted.request.requester }, message);
      yield { kind: "judged", verdicts: { [repeatId(entry.life)]: { failure: { reason, message } } } };
      await this.#sleep(delayMs, signal);
      result = await load(undefined, index + 1);
    }
    // Overrides can arrive during a trial.
    for (let round = 0; round < maxOverrideRounds && !result.verdict.failure && build.acceptsRouteConfig; round++)
      yield* tryOverrides(untriedPairs(entry.life, build), verdictBy(load));
    const isStuck = this.#lacking(entry).length > 0;
    yield { kind: "tried", ...result, file: build.sha256, first: this.#chooseFirst(entry.life), isStuck };
  }

  async *#watch(entry: TrialEntry, latest: ServedRevision, signal: AbortSignal): AsyncIterable<LifecycleEvent> {
    const { first = [] } = latest;
    const observe = watchCanaries(first);
    const hasFirst = (proxy: string) => this.#options.cluster?.podsOf(proxy).some(({ envoy }) => first.includes(envoy));
    for (; !signal.aborted; await this.#sleep(watchMs, signal)) {
      const seen = await observe(this.#fleetOf(entry.life), this.#nowMs());
      if (seen.kind === "failed") yield withdrawalEvent(latest, seen.failure);
      if (seen.kind === "gone") yield { kind: "moved", first: this.#chooseFirst(entry.life) };
      // If a first Envoy could not load this revision by the end of the wait, the revision has not proved itself, and
      // is withdrawn.
      const { failure } = this.#lacking(entry).find(({ proxy }) => hasFirst(proxy)) ?? {};
      if (failure && this.#nowMs() >= endOfWait(entry.life)) yield withdrawalEvent(latest, failure);
      if (seen.kind === "well" && !failure) yield { kind: "watched" };
    }
  }

  /** The configurations in which some Envoy cannot get or load the latest revision. */
  #lacking({ key }: TrialEntry) {
    return this.#assignments.state(key)?.proxies?.filter(({ failure }) => failure?.keepsPrevious !== undefined) ?? [];
  }

  async #sleep(delayMs: number, signal: AbortSignal): Promise<undefined> {
    await sleep(delayMs, signal, this.#options.clock ?? systemClock);
  }

  #fleetOf({ wanted: { proxies = [] } }: ModuleLifecycle): PodsByConfiguration {
    return proxies.map((proxy) => this.#options.cluster?.podsOf(proxy) ?? []);
  }

  #chooseFirst(life: ModuleLifecycle): readonly string[] {
    return chooseCanaries(this.#fleetOf(life), this.#runtimeOf(life.wanted));
  }

  #runtimeOf({ envoy }: WantedModule): EnvoyRuntime {
    return { image: envoy?.image ?? this.#options.cluster?.defaultImage ?? "", env: envoy?.env ?? {} };
  }

  #filesOf({ key }: TrialEntry): FileStates {
    const untried = this.#assignments.untriedBuilds(key).map(({ architecture }) => architecture);
    return { serving: this.#assignments.state(key), candidate: this.#assignments.state(candidateKey(key)), untried };
  }

  /** Withdraws the revision that this Envoy got last, if that was recent. A crash may be reported many times. */
  crashed(crash: Crash): void {
    const { proxy, atMs, pod } = crash;
    const [blamed] = [...this.#entries.values()]
      .flatMap((entry) => {
        const { proxies = [] } = entry.life.wanted;
        const own = proxies.includes(proxy)
          ? revisionToBlame(entry.life, pod?.envoy ?? "", atMs, crash.mayBeHang)
          : undefined;
        return own ? [{ ...own, entry, proxies, runtime: this.#runtimeOf(entry.life.wanted) }] : [];
      })
      .toSorted((left, right) => right.sinceMs - left.sinceMs);
    const counts = this.attribution.countsAgainst(crash, blamed);
    if (blamed === undefined) return;
    const { entry } = blamed;
    const message = `an Envoy of ${proxy} ${blamed.kind === "wasm" ? "hung, and was ended" : "crashed"} ${Math.ceil((atMs - blamed.sinceMs) / 1000)} s after it arrived: ${crash.message}`;
    if (counts) return this.#dispatch(entry, withdrawalEvent(blamed, { reason: "CrashedInTraffic", message }));
    const isChanged = pod !== undefined && pod.runtime === undefined && blamed.proxies.length > 1;
    if (!isChanged || blamed.first || entry.ignoredCrash?.sinceMs === blamed.sinceMs) return;
    entry.ignoredCrash = { proxy, sinceMs: blamed.sinceMs };
    this.#onChange();
  }

  keys(): readonly string[] {
    return [...this.#wanted.keys()];
  }

  state(key: string): ModuleState | undefined {
    const entry = this.#entries.get(key);
    return entry ? moduleStateOf(entry.life, this.#filesOf(entry), entry) : this.#assignments.state(key);
  }

  /** Whether some module awaits the result of a trial. One that has timed out has a result, though it is repeated. */
  get isTrying(): boolean {
    return this.#entries.values().some((entry) => isTrying(entry) && !entry.life.verdicts[repeatId(entry.life)]);
  }

  /** The configurations that must not get the image and environment of their class yet, because a module has not passed a trial there. */
  heldBack(): readonly { readonly proxy: string; readonly isHeld: (runtime: EnvoyRuntime) => boolean }[] {
    return this.lives().flatMap((life) => {
      const isHeld = (runtime: EnvoyRuntime) => isSameRuntime(this.#runtimeOf(life.wanted), runtime);
      return needsRetrial(life) ? (life.wanted.proxies ?? []).map((proxy) => ({ proxy, isHeld })) : [];
    });
  }

  records(): ReadonlyMap<string, TrialRecord> {
    return new Map(
      this.#entries.values().map((entry) => {
        const { edit, served, withdrawal, verdicts } = entry.life;
        const { uid } = entry.life.wanted;
        return [entry.key, { edit, ...(uid && { uid }), served, withdrawal, verdicts, isTrying: isTrying(entry) }];
      }),
    );
  }

  /** Takes the `records` of an earlier operator before the first `want`, and later those of the leader. */
  restore(records: ReadonlyMap<string, TrialRecord>): void {
    this.#records = records;
    if (this.#entries.size > 0) this.#assign();
  }

  withdrawals(): readonly (Withdrawal & { readonly requester: string })[] {
    return this.lives().flatMap(({ withdrawal, wanted }) =>
      withdrawal ? [{ ...withdrawal, requester: wanted.request.requester }] : [],
    );
  }

  lives(): readonly ModuleLifecycle[] {
    return [...this.#entries.values()].map(({ life }) => life);
  }

  /** Replaces the `withdrawals` of another replica. */
  adopt(replica: string, withdrawals: readonly Withdrawal[]): void {
    if (withdrawals.length === 0) return void this.#byReplica.delete(replica);
    this.#byReplica.set(replica, withdrawals);
    this.#assign();
  }

  close(): void {
    for (const { jobs } of this.#entries.values()) for (const job of jobs.values()) job.abort();
  }
}
