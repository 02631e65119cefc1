// Rolls out new revisions of Wasm and dynamic modules. It runs trials (test loads in a separate Envoy), watches the
// canary Envoys (`first` in records), and rolls back (withdraws) a revision that fails or crashes. The leader decides;
// other replicas follow.
import { compareText, sleep, systemClock } from "../../core/lib/index.ts";
import type { ModuleState, ReadyModule, WantedModule } from "../../modules/index.ts";
import { servingModuleOf } from "../relay/index.ts";
import { chooseCanaries, createCanaryHealthCheck, type PodsByConfiguration } from "./canaries.ts";
import { buildsWithRouteConfig, type FileStates, moduleStateOf, type StatusNotes } from "./module-state.ts";
import {
  canaryDeadlineMs,
  createLifecycle,
  isDesiredRevisionServed,
  isRecordCurrent,
  lastGoodModulesOf,
  type LifecycleEvent,
  type ModuleLifecycle,
  needsRetrial,
  nextLifecycle,
  retrialVerdictId,
  revisionId,
  revisionOf,
  revisionToBlame,
  rollbackEvent,
  rollbackOfDesired,
  timeoutVerdictId,
} from "./lifecycle.ts";
import type { Assignments, LastGoodRevisions } from "./assignments.ts";
import { overridePairsOf, sameVerdictForPairs, tryOverrides, untriedOverridePairs } from "./override-trials.ts";
import { digestOfParts, type ServedRevision, type TrialRecord, type Withdrawal } from "./trial-record.ts";
import type { TrialsOptions } from "./trials-options.ts";
import { type GetRequiredBuilds, type TestLoadBuilds, toOverridesLoader, tryBuilds } from "./try-builds.ts";
import { type Crash, CrashAttribution, type EnvoyRuntime, isSameRuntime } from "./crash-attribution.ts";

/**
 * Work that an extension's state requires, such as a trial. It yields its results as events, and is aborted when the
 * state no longer requires it.
 */
type TrialJob = (signal: AbortSignal) => AsyncIterable<LifecycleEvent>;

type ExtensionRollout = StatusNotes & {
  readonly key: string;
  life: ModuleLifecycle;
  readonly jobs: Map<string, AbortController>;
  /** The last record that this replica has taken over. */
  followed?: TrialRecord | undefined;
};

const leaderPollMs = 1_000;
const canaryPollMs = 2_000;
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
const hasTrialJob = ({ jobs }: ExtensionRollout): boolean => jobs.keys().some((id) => !id.startsWith("watch"));

/** Feeds events into each module's state machine, and turns its states into jobs and the files that Envoys get. */
export class Trials {
  readonly attribution: CrashAttribution;
  readonly #options: TrialsOptions;
  readonly #assignments: Assignments;
  readonly #fileOf: (sha256: string) => string | undefined;
  readonly #onChange: () => void;
  readonly #nowMs: () => number;
  #desiredModules: ReadonlyMap<string, WantedModule> = new Map();
  readonly #entries = new Map<string, ExtensionRollout>();
  /**
   * The keys that have ever had an entry. If such an extension is deleted and created again, it starts without the old
   * one's record.
   */
  readonly #everSeenKeys = new Set<string>();
  #records: ReadonlyMap<string, TrialRecord> = new Map();
  readonly #rollbacksByReplica = new Map<string, readonly Withdrawal[]>();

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
    const hasSameUid = ([key, { uid }]: readonly [string, WantedModule]) =>
      (this.#desiredModules.get(key) ?? { uid }).uid === uid;
    if (!modules.entries().every(hasSameUid)) this.want(new Map(modules.entries().filter(hasSameUid)));
    this.#desiredModules = modules;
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
      this.#applyEvent(entry, edit);
      const record = this.#everSeenKeys.has(key) ? undefined : this.#inheritedRecord(entry);
      for (const event of record ? [{ kind: "recorded", record } as const, edit] : []) this.#applyEvent(entry, event);
      this.#entries.set(key, entry);
      this.#everSeenKeys.add(key);
    }
    this.#updateAssignments();
  }

  #inheritedRecord({ key, life: lifecycle }: ExtensionRollout): TrialRecord | undefined {
    const record = this.#records.get(key);
    if (record?.uid !== undefined && record.uid !== lifecycle.wanted.uid) return undefined;
    if (record?.withdrawal?.edit === "")
      return { ...record, withdrawal: { ...record.withdrawal, edit: lifecycle.edit } };
    if (record !== undefined || !this.#assignments.wasServed(key, lifecycle.wanted)) return record;
    // Only the hash is saved, but Envoys have run the module, so it counts as having passed.
    const served = { ...revisionOf(lifecycle.wanted), sinceMs: 0 };
    return { served: [served], verdicts: sameVerdictForPairs(overridePairsOf(lifecycle, served), {}) };
  }

  #applyEvent(entry: ExtensionRollout, event: LifecycleEvent): void {
    const before = entry.life;
    const { withdrawal, wanted, served } = (entry.life = nextLifecycle(before, event, this.#nowMs()));
    const { logger } = this.#options;
    const extension = wanted.request.requester;
    if (served[0]?.first && !before.served[0]?.first)
      logger.info({ extension, envoys: served[0].first }, "the module runs on one Envoy first");
    const newRollback = withdrawal === before.withdrawal ? undefined : withdrawal;
    const isCanaryAbandoned = before.served[0]?.first && served.length < before.served.length;
    if (isCanaryAbandoned || newRollback?.reason.endsWith("InTraffic"))
      this.attribution.withdrawn(wanted.proxies ?? []);
    if (newRollback)
      logger.warn({ extension, reason: newRollback.reason, problem: newRollback.message }, "the module is withdrawn");
  }

  #applyAndReassign(entry: ExtensionRollout, event: LifecycleEvent): void {
    const before = entry.life;
    this.#applyEvent(entry, event);
    if (entry.life !== before) this.#updateAssignments();
  }

  #updateAssignments(): void {
    const assigned = new Map(this.#options.tryModule ? [] : this.#desiredModules);
    const lastGood = new Map<string, LastGoodRevisions>();
    for (const [key, entry] of this.#entries) {
      this.#followOtherReplicas(entry);
      const { life: lifecycle } = entry;
      const revisions = lastGoodModulesOf(lifecycle);
      if (revisions[0]) assigned.set(key, revisions[0]);
      lastGood.set(key, { revisions, first: lifecycle.served[0]?.first });
      if (!isDesiredRevisionServed(lifecycle) && !rollbackOfDesired(lifecycle))
        assigned.set(candidateKey(key), { ...lifecycle.wanted, isCandidate: true });
    }
    this.#assignments.want(assigned, lastGood);
    this.#onChange();
  }

  /**
   * Takes over the leader's decision on what serves. Withdrawals count from every replica, since each sees only the
   * crashes of the Envoys that are connected to it.
   */
  #followOtherReplicas(entry: ExtensionRollout): void {
    const record = this.#leadersRecord(entry);
    if (record && record !== entry.followed) this.#applyEvent(entry, { kind: "recorded", record });
    entry.followed = record;
    for (const withdrawal of [
      this.#records.get(entry.key)?.withdrawal,
      ...[...this.#rollbacksByReplica.values()].flat(),
    ])
      if (withdrawal?.edit === entry.life.edit) this.#applyEvent(entry, { kind: "heard", withdrawal });
  }

  #leadersRecord({ key, life: lifecycle }: ExtensionRollout): TrialRecord | undefined {
    const record = this.#isLeader ? undefined : this.#records.get(key);
    return record && isRecordCurrent(lifecycle, record) ? record : undefined;
  }

  get #isLeader(): boolean {
    return this.#options.cluster?.isLeader() ?? true;
  }

  /** Starts the jobs that are due, and ends the others. */
  sync(): void {
    for (const entry of this.#entries.values()) {
      const files = this.#fileStatesOf(entry);
      const builds = [...buildsWithRouteConfig(files), servingModuleOf(files.candidate) ?? []].flat();
      this.#applyEvent(entry, { kind: "pruned", builds, recorded: this.#leadersRecord(entry)?.verdicts ?? {} });
      const dueJobs = this.#dueJobs(entry, files);
      for (const [id, job] of entry.jobs) if (!dueJobs.has(id) && entry.jobs.delete(id)) job.abort();
      for (const [id, job] of dueJobs) if (!entry.jobs.has(id)) void this.#runJob(entry, id, job);
    }
  }

  async #runJob(entry: ExtensionRollout, id: string, job: TrialJob): Promise<void> {
    const controller = new AbortController();
    const { signal } = controller;
    entry.jobs.set(id, controller);
    const dueMs = id.startsWith("watch") ? canaryDeadlineMs(entry.life) : this.#nowMs();
    const waitsForLeader = () =>
      !this.#isLeader &&
      this.#nowMs() < dueMs + leaderTimeoutMs[this.#leadersRecord(entry)?.isTrying ? "trying" : "silent"];
    const events = job(signal)[Symbol.asyncIterator]();
    // The loop begins with an `await`, so that the job cannot call back into `sync`, which is still running.
    for (await Promise.resolve(); !signal.aborted;) {
      const next = await (waitsForLeader() ? this.#sleep(leaderPollMs, signal) : events.next());
      if (signal.aborted || next?.done) break;
      if (next) this.#applyAndReassign(entry, next.value);
    }
    if (!signal.aborted) entry.jobs.delete(id);
    this.#onChange();
  }

  #dueJobs(entry: ExtensionRollout, files: FileStates): ReadonlyMap<string, TrialJob> {
    const { life: lifecycle } = entry;
    const dueJobs = new Map<string, TrialJob>();
    const addTrialJob = (
      id: string,
      key: string,
      build: ReadyModule,
      trial: (load: TestLoadBuilds, signal: AbortSignal) => AsyncIterable<LifecycleEvent>,
    ) => {
      const buildsOf = () => this.#assignments.buildsBeside(key, build.sha256);
      if (this.#fileOf(build.sha256))
        dueJobs.set(id, (signal) => trial(this.#createTestLoader(entry, build, buildsOf, signal), signal));
    };
    const [candidate, candidateJob] = [candidateKey(entry.key), `candidate ${lifecycle.edit} ${lifecycle.envoy}`];
    // A trial begins when the builds for all architectures have arrived, so that none serves unless all pass.
    if (
      files.candidate?.kind === "ready" &&
      (entry.jobs.has(candidateJob) || !this.#assignments.isFetching(candidate))
    ) {
      const build = { ...files.candidate, settings: revisionOf(lifecycle.wanted).settings };
      addTrialJob(candidateJob, candidate, build, (load, signal) => this.#tryCandidate(entry, build, load, signal));
    }
    for (const build of buildsWithRouteConfig(files))
      if (untriedOverridePairs(lifecycle, build).length > 0)
        addTrialJob(`overrides ${build.sha256}`, entry.key, build, (load) =>
          tryOverrides(untriedOverridePairs(entry.life, build), toOverridesLoader(load)),
        );
    const serving = servingModuleOf(files.serving);
    if (serving && needsRetrial(lifecycle) && lifecycle.verdicts[retrialVerdictId(lifecycle)] === undefined)
      addTrialJob(`retrial ${retrialVerdictId(lifecycle)}`, entry.key, serving, async function* (load) {
        yield { kind: "retried", verdict: (await load()).verdict };
      });
    for (const { wanted, ...build } of this.#assignments.untriedBuilds(entry.key)) {
      const revision = revisionOf(wanted);
      const loader = (signal: AbortSignal) => this.#createTestLoader(entry, revision, () => [build], signal);
      if (this.#fileOf(build.module.sha256))
        dueJobs.set(`port ${revisionId(revision)} ${build.architecture}`, async function* (signal) {
          yield { kind: "ported", revision, processors: (await loader(signal)()).processors };
        });
    }
    const [latest] = lifecycle.served;
    if (latest?.first)
      dueJobs.set(`watch ${digestOfParts(revisionId(latest), latest.first)}`, (signal) =>
        this.#watchCanaryPhase(entry, latest, signal),
      );
    return dueJobs;
  }

  #createTestLoader(
    entry: ExtensionRollout,
    { settings }: Pick<ReadyModule, "settings">,
    buildsOf: GetRequiredBuilds,
    signal: AbortSignal,
  ): TestLoadBuilds {
    const onWait = (what: string): void => {
      if ((entry.awaits ?? "") === what) return;
      entry.awaits = what;
      this.#onChange();
    };
    const trial = { ...this.#options, fileOf: this.#fileOf, settings, buildsOf, signal, onWait };
    return (overrides, repeats) => tryBuilds(entry.life.wanted, overrides, { ...trial, repeats });
  }

  async *#tryCandidate(
    entry: ExtensionRollout,
    build: ReadyModule,
    load: TestLoadBuilds,
    signal: AbortSignal,
  ): AsyncIterable<LifecycleEvent> {
    let result = await load();
    for (const [index, delayMs] of repeatDelaysMs.entries()) {
      const { reason, message: cause } = result.verdict.failure ?? {};
      if (reason !== "TimedOut" || signal.aborted) break;
      const message = `${cause}; the trial is repeated after ${delayMs / 1000} s, or at once by an edit`;
      this.#options.logger.warn({ extension: entry.life.wanted.request.requester }, message);
      yield { kind: "judged", verdicts: { [timeoutVerdictId(entry.life)]: { failure: { reason, message } } } };
      await this.#sleep(delayMs, signal);
      result = await load(undefined, index + 1);
    }
    // Overrides can arrive during a trial.
    for (let round = 0; round < maxOverrideRounds && !result.verdict.failure && build.acceptsRouteConfig; round++)
      yield* tryOverrides(untriedOverridePairs(entry.life, build), toOverridesLoader(load));
    const isStuck = this.#proxiesLackingLatest(entry).length > 0;
    yield { kind: "tried", ...result, file: build.sha256, first: this.#chooseCanaries(entry.life), isStuck };
  }

  async *#watchCanaryPhase(
    entry: ExtensionRollout,
    latest: ServedRevision,
    signal: AbortSignal,
  ): AsyncIterable<LifecycleEvent> {
    const { first: canaries = [] } = latest;
    const checkCanaries = createCanaryHealthCheck(canaries);
    const hasCanary = (proxy: string) =>
      this.#options.cluster?.podsOf(proxy).some(({ envoy }) => canaries.includes(envoy));
    for (; !signal.aborted; await this.#sleep(canaryPollMs, signal)) {
      const canaryHealth = await checkCanaries(this.#podsOf(entry.life), this.#nowMs());
      if (canaryHealth.kind === "failed") yield rollbackEvent(latest, canaryHealth.failure);
      if (canaryHealth.kind === "gone") yield { kind: "moved", first: this.#chooseCanaries(entry.life) };
      // If a canary could not load this revision by the end of the canary phase, the revision has not proved itself,
      // and is rolled back.
      const { failure } = this.#proxiesLackingLatest(entry).find(({ proxy }) => hasCanary(proxy)) ?? {};
      if (failure && this.#nowMs() >= canaryDeadlineMs(entry.life)) yield rollbackEvent(latest, failure);
      if (canaryHealth.kind === "well" && !failure) yield { kind: "watched" };
    }
  }

  /** The configurations in which some Envoy cannot get or load the latest revision. */
  #proxiesLackingLatest({ key }: ExtensionRollout) {
    return this.#assignments.state(key)?.proxies?.filter(({ failure }) => failure?.keepsPrevious !== undefined) ?? [];
  }

  async #sleep(delayMs: number, signal: AbortSignal): Promise<undefined> {
    await sleep(delayMs, signal, this.#options.clock ?? systemClock);
  }

  #podsOf({ wanted: { proxies = [] } }: ModuleLifecycle): PodsByConfiguration {
    return proxies.map((proxy) => this.#options.cluster?.podsOf(proxy) ?? []);
  }

  #chooseCanaries(lifecycle: ModuleLifecycle): readonly string[] {
    return chooseCanaries(this.#podsOf(lifecycle), this.#runtimeOf(lifecycle.wanted));
  }

  #runtimeOf({ envoy }: WantedModule): EnvoyRuntime {
    return { image: envoy?.image ?? this.#options.cluster?.defaultImage ?? "", env: envoy?.env ?? {} };
  }

  #fileStatesOf({ key }: ExtensionRollout): FileStates {
    const untried = this.#assignments.untriedBuilds(key).map(({ architecture }) => architecture);
    return { serving: this.#assignments.state(key), candidate: this.#assignments.state(candidateKey(key)), untried };
  }

  /** Rolls back the revision that this Envoy got last, if that was recent. A crash may be reported many times. */
  crashed(crash: Crash): void {
    const { proxy, atMs, pod } = crash;
    const [blamed] = [...this.#entries.values()]
      .flatMap((entry) => {
        const { proxies = [] } = entry.life.wanted;
        const suspectRevision = proxies.includes(proxy)
          ? revisionToBlame(entry.life, pod?.envoy ?? "", atMs, crash.mayBeHang)
          : undefined;
        return suspectRevision
          ? [{ ...suspectRevision, entry, proxies, runtime: this.#runtimeOf(entry.life.wanted) }]
          : [];
      })
      .toSorted((left, right) => right.sinceMs - left.sinceMs);
    const isBlamed = this.attribution.countsAgainst(crash, blamed);
    if (blamed === undefined) return;
    const { entry } = blamed;
    const message = `an Envoy of ${proxy} ${blamed.kind === "wasm" ? "hung, and was ended" : "crashed"} ${Math.ceil((atMs - blamed.sinceMs) / 1000)} s after it arrived: ${crash.message}`;
    if (isBlamed) return this.#applyAndReassign(entry, rollbackEvent(blamed, { reason: "CrashedInTraffic", message }));
    const isPodModified = pod !== undefined && pod.runtime === undefined && blamed.proxies.length > 1;
    if (!isPodModified || blamed.first || entry.ignoredCrash?.sinceMs === blamed.sinceMs) return;
    entry.ignoredCrash = { proxy, sinceMs: blamed.sinceMs };
    this.#onChange();
  }

  keys(): readonly string[] {
    return [...this.#desiredModules.keys()];
  }

  state(key: string): ModuleState | undefined {
    const entry = this.#entries.get(key);
    return entry ? moduleStateOf(entry.life, this.#fileStatesOf(entry), entry) : this.#assignments.state(key);
  }

  /** Whether some module awaits the result of a trial. One that has timed out has a result, though it is repeated. */
  get isTrying(): boolean {
    return this.#entries
      .values()
      .some((entry) => hasTrialJob(entry) && !entry.life.verdicts[timeoutVerdictId(entry.life)]);
  }

  /**
   * Returns the configurations that must not get the image and environment of their class yet, because a module has not
   * passed a trial there.
   */
  heldBack(): readonly { readonly proxy: string; readonly isHeld: (runtime: EnvoyRuntime) => boolean }[] {
    return this.lives().flatMap((lifecycle) => {
      const isHeld = (runtime: EnvoyRuntime) => isSameRuntime(this.#runtimeOf(lifecycle.wanted), runtime);
      return needsRetrial(lifecycle) ? (lifecycle.wanted.proxies ?? []).map((proxy) => ({ proxy, isHeld })) : [];
    });
  }

  records(): ReadonlyMap<string, TrialRecord> {
    return new Map(
      this.#entries.values().map((entry) => {
        const { edit, served, withdrawal, verdicts } = entry.life;
        const { uid } = entry.life.wanted;
        return [entry.key, { edit, ...(uid && { uid }), served, withdrawal, verdicts, isTrying: hasTrialJob(entry) }];
      }),
    );
  }

  /** Takes the `records` of an earlier operator before the first `want`, and later those of the leader. */
  restore(records: ReadonlyMap<string, TrialRecord>): void {
    this.#records = records;
    if (this.#entries.size > 0) this.#updateAssignments();
  }

  withdrawals(): readonly (Withdrawal & { readonly requester: string })[] {
    return this.lives().flatMap(({ withdrawal, wanted }) =>
      withdrawal ? [{ ...withdrawal, requester: wanted.request.requester }] : [],
    );
  }

  lives(): readonly ModuleLifecycle[] {
    return [...this.#entries.values()].map(({ life: lifecycle }) => lifecycle);
  }

  /** Replaces the `withdrawals` of another replica. */
  adopt(replica: string, withdrawals: readonly Withdrawal[]): void {
    if (withdrawals.length === 0) return void this.#rollbacksByReplica.delete(replica);
    this.#rollbacksByReplica.set(replica, withdrawals);
    this.#updateAssignments();
  }

  close(): void {
    for (const { jobs } of this.#entries.values()) for (const job of jobs.values()) job.abort();
  }
}
