// Decides which Wasm and dynamic modules one Envoy gets. An assignment is a module revision that it must keep ready,
// and a stage is an ECDS resource with extensions.
//
// Envoy rejects a whole route table or stage because of one module that it lacks or cannot load, and does not say which
// part is bad. So each Envoy first gets a probe: a listener with the module, followed by a deliberate mistake. Envoy's
// error then tells whether the file is missing, broken or good. A probe initializes the module one extra time, works
// with any image's libraries.
//
// While a file is missing, the relay holds back listeners, filters and routes together, for at most 2 s, or 10 s at
// startup. If only the stage waited, a removed module would keep running without its routes' settings. Waiting for all
// Envoys would let one full disk delay a guard everywhere. The xDS server knows nothing of modules: `module-order.ts`
// gives it the order. A relay in an agent gets only encoded resources, so it reads their protobuf fields.
import type { DeltaDiscoveryRequest } from "@gatewright/crd-types/proto/envoy/service/discovery/v3/discovery_pb";
import { backoffDelay, type Clock, sleep } from "../../core/lib/index.ts";
import {
  isModuleNotFoundError,
  missingLibraryMessage,
  pendingModuleHashes,
  rejectionMessage,
} from "../../core/envoy-facts/index.ts";
import type { ModuleFailure } from "../../modules/index.ts";
import { type NativeBuild, nativeBuildOf } from "./build.ts";
import type { Assignment, AssignmentFailure } from "./assignment.ts";
import type { Probes } from "./probes.ts";
import type { ModuleReference } from "./reference.ts";
import type { ModuleResolution, ReadyFile } from "./resolution.ts";
import { typeUrls } from "./response.ts";
import { rewrittenFilter } from "./rewrite.ts";

/** The modules that the operator or an agent can offer one Envoy. */
export type ModuleSupply = {
  /** The assignments, by id. The later builds of an extension come first. */
  readonly orders: () => ReadonlyMap<string, Assignment>;
  readonly resolve: (id: string) => ModuleResolution;
  /** A file that this process has lost, and that Envoy may still have. */
  readonly lost: (id: string) => ReadyFile | undefined;
  /** A failure that only an agent sees, and must report to the operator. */
  readonly failure?: (id: string) => ModuleFailure | undefined;
  /**
   * Called once Envoy has waited half of its time limit for the file. An agent then switches to the operator's copy.
   */
  readonly hurry?: (id: string) => void;
};

/** The result of probing a build on this Envoy. Envoy never gets a build that has a `failure`. */
type BuildProbe = {
  readonly build: NativeBuild;
  /** Whether the file had been deleted from the disk that Envoy reads. */
  readonly wasDeleted: boolean;
  readonly isMissing: boolean;
  readonly failure: ModuleFailure | undefined;
};

type ModuleWait = { state: "holding" | "late" | "overdue"; readonly hold: Promise<void>; wake: () => void };

/**
 * How long a serving Envoy waits for a module's file. It is short, since that Envoy gets no listeners, filters or
 * routes meanwhile. A starting Envoy loses nothing by waiting, and waits for `overdueMs`.
 */
const lateMs = 2_000;
const overdueMs = 10_000;

const downloadFailure: ModuleFailure = {
  reason: "FetchFailed",
  message: "Envoy is still waiting for the module's file; check the log of its pod, and the free space in /tmp",
};

/**
 * Envoy gets a dynamic module only after a probe has loaded it, which also starts its download. If a module is late or
 * fails, Envoy gets the last good revision that it can load, or else a filter that allows or denies everything, as the
 * extension's fail strategy says. operator/src/serve/delivery/README.md
 */
export class EnvoyModules {
  readonly #supply: ModuleSupply;
  readonly #probes: Pick<Probes, "load">;
  readonly #clock: Clock;
  readonly #onChange: () => void;
  readonly #openedMs: number;
  /** This map and the next are keyed by the id of an assignment. */
  readonly #probeResults = new Map<string, BuildProbe>();
  readonly #waits = new Map<string, ModuleWait>();
  /** The assignments that existed when this Envoy started. Empty if it has only reconnected. */
  #assignmentsAtStart: ReadonlyMap<string, Assignment> = new Map();
  /** Extensions whose code or fail strategy Envoy may be running, or that a new listener must not open without. */
  readonly #expectedExtensions = new Set<string>();
  /** The assignments for which this Envoy has got an earlier revision, because it is not a canary. */
  readonly #awaitingCanary = new Set<string>();
  #reloadCounter = 0;
  #isStarting = true;
  #isClosed = false;

  constructor(supply: ModuleSupply, probes: Pick<Probes, "load">, clock: Clock, onChange: () => void) {
    this.#supply = supply;
    this.#probes = probes;
    this.#clock = clock;
    this.#onChange = onChange;
    this.#openedMs = this.#now();
  }

  /** Call it once the supply has its initial assignments. */
  start(): void {
    if (this.#isStarting) this.#assignmentsAtStart = this.#supply.orders();
    this.#expectAllExtensions();
  }

  observe({ typeUrl, errorDetail, initialResourceVersions, resourceNamesSubscribe }: DeltaDiscoveryRequest): void {
    if (this.#isStarting && Object.keys(initialResourceVersions).length > 0) {
      this.#isStarting = false;
      this.#assignmentsAtStart = new Map();
    }
    const isFilter = typeUrl === typeUrls.extension;
    if (isFilter && resourceNamesSubscribe.length > 0) this.#expectAllExtensions();
    const deleted = typeUrl === typeUrls.listener ? [] : pendingModuleHashes(errorDetail?.message ?? "", isFilter);
    if (deleted.length > 0) this.#reloadCounter++;
    for (const [id, { build }] of this.#probeResults) if (deleted.includes(build.sha256)) this.#probeResults.delete(id);
  }

  /** Resolves when Envoy has these modules, or they are late. Undefined if there is nothing to wait for. */
  prepare(references: readonly ModuleReference[]): Promise<unknown> | undefined {
    const pendingHolds = references.flatMap(({ order: assignment }) => {
      const id = this.#nonCanaryAssignmentOf(assignment) ?? assignment;
      const wait =
        this.#waits.get(id) ?? (this.#isUnprobed(id) || this.#isModuleMissing(id) ? this.#startWait(id) : undefined);
      return wait?.state === "holding" ? [wait.hold] : [];
    });
    // Check again after the wait, since the settings may have changed meanwhile.
    return pendingHolds.length === 0 ? undefined : Promise.all(pendingHolds).then(() => this.prepare(references));
  }

  readonly resolve = ({ order: id }: Pick<ModuleReference, "order">): ModuleResolution => {
    const substitute = this.#nonCanaryAssignmentOf(id);
    if (substitute === undefined) return this.#resolveWithFallback(id);
    this.#awaitingCanary.add(id);
    return substitute === ""
      ? { kind: "failed", failOpen: true }
      : (this.#resolveAsFallback(substitute) ?? this.#resolveWithFallback(substitute));
  };

  #nonCanaryAssignmentOf(id: string): string | undefined {
    return this.#supply.orders().get(id)?.held?.instead;
  }

  #resolveAsFallback(id: string): ModuleResolution | undefined {
    const [file, build] = [this.#resolveExact(id), this.#buildOf(id)];
    return file.kind === "ready" && build ? { kind: "previous", build, file } : undefined;
  }

  #resolveWithFallback(id: string): ModuleResolution {
    const exact = this.#resolveExact(id);
    const { wanted: desiredModule } = this.#supply.orders().get(id) ?? {};
    const { state = "holding" } = this.#waits.get(id) ?? {};
    if (desiredModule !== undefined && exact.kind === "ready")
      this.#expectedExtensions.add(desiredModule.request.requester);
    // During an edit, a stage may still name a replaced (`obsolete`) build for a moment. If this Envoy has probed that
    // build and could not load it, it still needs the substitute.
    const needsSubstitute =
      exact.kind === "obsolete"
        ? this.#probeResults.has(id)
        : state !== "holding" && (exact.kind === "pending" || (exact.kind === "failed" && exact.isPassing));
    if (desiredModule === undefined || !needsSubstitute) return exact;
    const [previous] = this.#lastGoodRevisions(id).flatMap((each) => this.#resolveAsFallback(each) ?? []);
    if (previous !== undefined) return previous;
    // While a new module that is not a guard is merely late, let requests pass without it: that is no worse than before
    // the edit.
    const mayWait =
      state !== "overdue" && !desiredModule.isGuard && !this.#expectedExtensions.has(desiredModule.request.requester);
    return { kind: "failed", failOpen: mayWait || desiredModule.request.failOpen === true };
  }

  /** For the status: what Envoy does not get, and what it runs instead. */
  failures(): readonly AssignmentFailure[] {
    return [...this.#supply.orders().values()].flatMap(({ id, isReplaced, held }): readonly AssignmentFailure[] => {
      const isStuck =
        (this.#waits.get(id)?.state ?? "holding") !== "holding" && this.#resolveExact(id).kind === "pending";
      const failure =
        this.#currentProbeResult(id)?.failure ?? this.#supply.failure?.(id) ?? (isStuck ? downloadFailure : undefined);
      if (failure === undefined || isReplaced || held) return [];
      const substitute = this.#resolveWithFallback(id);
      const isLeftOut = substitute.kind === "failed" && substitute.failOpen;
      const keepsPrevious = substitute.kind === "previous" || substitute.kind === "ready";
      return [{ order: id, ...failure, keepsPrevious, ...(isLeftOut && { isLeftOut }) }];
    });
  }

  /** Call it when the supply has changed. */
  refresh(): void {
    for (const id of this.#probeResults.keys()) if (!this.#supply.orders().has(id)) this.#probeResults.delete(id);
    for (const id of this.#awaitingCanary) {
      // Start the probe here: nothing new is published when the wait ends or the earlier revision changes, so no
      // response would start it.
      if (this.#supply.orders().has(id)) void this.prepare([{ order: id, sha256: "" }]);
      if (this.#nonCanaryAssignmentOf(id) === undefined) this.#awaitingCanary.delete(id);
    }
    for (const [id, { wake }] of this.#waits) if (this.#currentProbeResult(id) === undefined) wake();
    for (const [id, { wanted: desiredModule }] of this.#supply.orders()) {
      const { requester } = desiredModule.request;
      if (!this.#expectedExtensions.has(requester) && this.#supply.resolve(id).kind === "failed")
        this.#expectedExtensions.add(requester);
    }
  }

  close(): void {
    this.#isClosed = true;
    for (const { wake } of this.#waits.values()) wake();
  }

  /** Resolves the module itself, and never another build in its place. */
  #resolveExact(id: string): ModuleResolution {
    const assignment = this.#supply.orders().get(id);
    const supplied = this.#supply.resolve(id);
    if (assignment?.wanted.request.kind !== "native") return supplied;
    const [file, probe] = [this.#fileOf(id), this.#currentProbeResult(id)];
    const isLoaded = probe !== undefined && !probe.isMissing && !probe.failure;
    if (file && isLoaded) return { ...file, ...(this.#reloadCounter > 0 && { variant: this.#reloadCounter }) };
    if (assignment.isReplaced) return { kind: "obsolete" };
    if (probe?.failure)
      return { kind: "failed", failOpen: assignment.wanted.request.failOpen === true, isPassing: true };
    return supplied.kind === "failed" ? supplied : { kind: "pending" };
  }

  #startWait(id: string): ModuleWait {
    const { promise: hold, resolve: release } = Promise.withResolvers<void>();
    const wait: ModuleWait = { state: "holding", hold, wake: () => undefined };
    this.#waits.set(id, wait);
    void this.#probeUntilLoaded(id, wait, release);
    return wait;
  }

  /** Probes until Envoy has the file, or no longer needs it. Never ends if the stream ends during a probe. */
  async #probeUntilLoaded(id: string, wait: ModuleWait, release: () => void): Promise<void> {
    const startMs = this.#now();
    const isServing = !this.#assignmentsAtStart.has(id) || startMs - this.#openedMs >= overdueMs;
    for (let attempt = 0; ; attempt++) {
      if (this.#currentProbeResult(id)?.failure === undefined) await this.#probe(id);
      if (this.#isClosed) return;
      if (!this.#isModuleMissing(id)) break;
      const waitedMs = this.#now() - startMs;
      if (waitedMs >= (isServing ? lateMs : overdueMs) / 2) this.#supply.hurry?.(id);
      const isOverdue = waitedMs >= overdueMs || this.#resolveExact(id).kind === "failed";
      if (isOverdue || (isServing && waitedMs >= lateMs)) {
        await Promise.all(
          this.#lastGoodRevisions(id).flatMap((each) => (this.#isUnprobed(each) ? [this.#probe(each)] : [])),
        );
        if (wait.state !== "overdue") wait.state = isOverdue ? "overdue" : "late";
        this.#onChange();
        release();
      }
      const woken = new AbortController();
      wait.wake = () => woken.abort();
      const maxMs = wait.state === "overdue" ? 5_000 : 400;
      await sleep(backoffDelay(attempt, { firstMs: 25, maxMs }), woken.signal, this.#clock);
    }
    this.#waits.delete(id);
    this.#onChange();
    release();
  }

  async #probe(id: string): Promise<void> {
    const [file, build] = [this.#fileOf(id), this.#buildOf(id)];
    if (file === undefined || build === undefined || this.#isClosed) return;
    const wasDeleted = this.#isDeleted(id);
    const error = await this.#probes.load(rewrittenFilter(build, () => file));
    const isMissing =
      pendingModuleHashes(error ?? "", true).length > 0 ||
      (wasDeleted && isModuleNotFoundError(error ?? "", file.path));
    const failure = error === undefined || isMissing ? undefined : probeFailureOf(error);
    this.#probeResults.set(id, { build, wasDeleted, isMissing, failure });
  }

  #isModuleMissing(id: string): boolean {
    const { kind } = this.#resolveExact(id);
    return this.#supply.orders().has(id) && (kind === "pending" || kind === "failed");
  }

  #isUnprobed(id: string): boolean {
    return this.#buildOf(id) !== undefined && this.#currentProbeResult(id) === undefined;
  }

  #currentProbeResult(id: string): BuildProbe | undefined {
    const [probe, build] = [this.#probeResults.get(id), this.#buildOf(id)];
    // Discard a probe from before the file was deleted. Envoy can load a deleted file only while it still runs that
    // code, which only a new probe can show.
    if (probe?.wasDeleted === false && this.#isDeleted(id)) return undefined;
    return probe?.build.sha256 === build?.sha256 && probe?.build.settings === build?.settings ? probe : undefined;
  }

  #isDeleted(id: string): boolean {
    const lost = this.#supply.resolve(id).kind === "ready" ? undefined : this.#supply.lost(id);
    return lost !== undefined && lost.downloadFolder === undefined;
  }

  #fileOf(id: string): ReadyFile | undefined {
    const supplied = this.#supply.resolve(id);
    return supplied.kind === "ready" ? supplied : this.#supply.lost(id);
  }

  /**
   * The build that an assignment names; undefined for wasm. It is also undefined for a build that was already replaced
   * when this Envoy started: that build may have crashed the previous Envoy.
   */
  #buildOf(id: string): NativeBuild | undefined {
    const [assignment, file] = [this.#supply.orders().get(id), this.#fileOf(id)];
    if (file === undefined || assignment?.wanted.request.kind !== "native") return undefined;
    if (assignment.isReplaced && this.#assignmentsAtStart.get(id)?.isReplaced) return undefined;
    return {
      ...nativeBuildOf({ order: id, sha256: file.sha256 }, assignment.wanted),
      startsThreads: file.startsThreads === true,
      published: assignment.published,
    };
  }

  /** The last good revisions before this assignment, the latest first. */
  #lastGoodRevisions(id: string): readonly string[] {
    const assignments = [...this.#supply.orders().values()];
    const at = assignments.findIndex((assignment) => assignment.id === id);
    const { requester } = assignments[at]?.wanted.request ?? {};
    return assignments
      .slice(at + 1)
      .flatMap((assignment) =>
        assignment.wanted.request.requester === requester && !assignment.isWithdrawn ? [assignment.id] : [],
      );
  }

  #now(): number {
    return this.#clock.now?.() ?? 0;
  }

  #expectAllExtensions(): void {
    for (const { wanted: desiredModule } of this.#supply.orders().values())
      this.#expectedExtensions.add(desiredModule.request.requester);
  }
}

function probeFailureOf(error: string): ModuleFailure {
  const message = missingLibraryMessage(error);
  if (message !== undefined) return { reason: "MissingLibrary", message };
  return { reason: "Rejected", message: `Envoy rejected it: ${rejectionMessage(error)}` };
}
