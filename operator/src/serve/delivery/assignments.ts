// Decides which Wasm and dynamic module files the Envoys of each configuration (`proxy`) must keep ready.
// - An `Assignment` tells Envoys to keep one revision (file and settings) of a TrafficExtension's module.
// - An `AssignmentSlot` has one extension's current assignment, and earlier ones to fall back on.
// - During a canary rollout, the new assignment has `held`: only the canary Envoys `held.first` run it, and the others
//   stay on the assignment `held.instead`.
import type { Clock } from "../../core/lib/index.ts";
import type {
  ModuleState,
  ProxyCompatibility,
  ReadyModule,
  RunningModuleStore,
  WantedModule,
} from "../../modules/index.ts";
import {
  type Assignment,
  fetchingAssignmentOf,
  formatReference,
  mirrorCluster,
  servingModuleOf,
} from "../relay/index.ts";
import {
  architectureOfPlatform,
  type BuildForArchitecture,
  classArchitectureOf,
  type EnvoyPlatform,
  ModuleBuilds,
  type ModuleRecord,
  moduleRecordId,
  oneBuildPerArchitecture,
  requiredPlatformOf,
  type WantedBuild,
  withClassArchitecture,
} from "./builds.ts";
import type { EnvoyReport, EnvoyReports } from "./envoy-reports.ts";
import {
  assignmentIdOfFile,
  assignmentIdWithSettings,
  assignmentsInSlot,
  type AssignmentSlot,
  distinctAssignments,
  isInCanaryPhase,
  isSameModuleKind,
  withSignaturePolicy,
} from "./slot.ts";

/**
 * An extension's last known good revisions, the latest first. That one serves, but only on the canary Envoys in `first`
 * if that is set.
 */
export type LastGoodRevisions = {
  readonly revisions: readonly WantedModule[];
  readonly first: readonly string[] | undefined;
};

/**
 * Returns a configuration's assignments as one of its Envoys gets them. A canary gets them without `held`. For any
 * other Envoy `held` stays, and the earlier assignment that it still runs does not count as replaced.
 */
export function assignmentsForEnvoy(
  assignments: ReadonlyMap<string, Assignment>,
  envoy: string,
): ReadonlyMap<string, Assignment> {
  const isHeldBackHere = ({ held }: Assignment) => held?.first.includes(envoy) === false;
  const stillRunningIds = new Set(
    [...assignments.values()].flatMap((assignment) => (isHeldBackHere(assignment) ? [assignment.held?.instead] : [])),
  );
  return new Map(
    [...assignments].map(([id, assignment]) => [
      id,
      {
        ...assignment,
        held: assignment.held && isHeldBackHere(assignment) ? { ...assignment.held, first: [] } : undefined,
        ...(stillRunningIds.has(id) && { isReplaced: false }),
      },
    ]),
  );
}

/** How long replaced builds stay assigned, so that Envoys have time to switch to the new one. */
const switchGraceMs = 60_000;
/**
 * How many replaced builds are kept: normally, and while an Envoy is stuck on one of them. A route table with overrides
 * keeps each of them loaded.
 */
const maxReplacedBuilds = { usual: 2, stuck: 8 };

export class Assignments {
  readonly builds: ModuleBuilds;
  readonly #envoyReports: EnvoyReports;
  readonly #after: Clock["after"];
  #slots = new Map<string, AssignmentSlot>();
  /**
   * The slots of extensions that were deleted, or have moved to other Gateways. They are kept for `switchGraceMs`,
   * because Envoys still run such an extension for a moment: operator/src/gatewayapi/extensions/stages.md#edits
   */
  readonly #drainingSlots = new Set<AssignmentSlot>();
  #assignmentsByProxy = new Map<string, Map<string, Assignment>>();
  #proxies = new Map<string, { readonly hasNative: boolean }>();

  /** `after` must run an action after a delay, and then call `sync`. */
  constructor(store: RunningModuleStore, envoys: EnvoyReports, after: Clock["after"]) {
    this.#after = after;
    this.builds = new ModuleBuilds(store);
    this.#envoyReports = envoys;
  }

  /** Sets the wanted modules. The caller must then call `sync`. */
  want(modules: ReadonlyMap<string, WantedModule>, lastGood?: ReadonlyMap<string, LastGoodRevisions>): void {
    const before = this.#slots;
    // An extension that is recreated must not inherit what the store has verified for the deleted one.
    const createdFileIds = new Set(
      [...modules].flatMap(([key, wanted]) => (before.has(key) ? [] : [assignmentIdOfFile(key, wanted)])),
    );
    const recreatedSlots = [...this.#drainingSlots].filter((slot) =>
      assignmentsInSlot(slot).some(({ id }) => createdFileIds.has(id)),
    );
    for (const slot of recreatedSlots) this.#drainingSlots.delete(slot);
    if (recreatedSlots.length > 0) this.sync();
    for (const [key, slot] of before) this.#drainSlot(slot, modules.get(key));
    this.#slots = new Map(
      [...modules].map(([key, wanted]) => [key, this.#updateSlot(key, wanted, lastGood?.get(key))]),
    );
  }

  /**
   * Moves an old slot to `#drainingSlots` for a while, unless the extension's `next` module replaces it in all of its
   * configurations.
   */
  #drainSlot(old: AssignmentSlot, next: WantedModule | undefined): void {
    const { wanted } = old.current;
    if (next && isSameModuleKind(wanted, next) && (wanted.proxies ?? []).every((each) => next.proxies?.includes(each)))
      return;
    const [current, ...replaced] = assignmentsInSlot(old).filter((assignment) => this.#usableModule(assignment, old));
    if (current === undefined || wanted.isCandidate) return;
    const slot = { current, replaced, platforms: old.platforms };
    this.#drainingSlots.add(slot);
    this.#after(switchGraceMs, () => this.#drainingSlots.delete(slot));
  }

  #updateSlot(key: string, wanted: WantedModule, lastGood: LastGoodRevisions | undefined): AssignmentSlot {
    const id = assignmentIdOfFile(key, wanted);
    const slot = this.#slots.get(key) ?? {
      current: { id, wanted },
      replaced: [],
      platforms: [requiredPlatformOf(wanted, wanted.policy)],
    };
    const { current: old, replaced } = slot;
    const { first: canaries, revisions = [] } = lastGood ?? {};
    const fileIds = revisions.map((each) => assignmentIdOfFile(key, each));
    const earlier = revisions.flatMap((each, at) => {
      const file = assignmentIdOfFile(key, each);
      if (fileIds.indexOf(file) === at) return at === 0 ? [] : [{ id: file, wanted: each }];
      // This earlier revision has the same file as a later one, with other settings. It gets an assignment of its own
      // only for a native module, since only those can run with different settings on single Envoys.
      return each.request.kind === "native" ? [{ id: assignmentIdWithSettings(file, each), wanted: each }] : [];
    });
    const nonCanaryAssignments = canaries ? earlier.slice(0, 1) : [];
    // After a canary's revision is rolled back, the published xDS resources still have its settings for a moment. So if
    // the desired settings are those that the other Envoys already run, keep the hold, and extend it to all Envoys
    // (`first: []`).
    const rollbackHold =
      old.held?.instead === assignmentIdWithSettings(id, wanted) ? { ...old.held, first: [] } : undefined;
    slot.current = {
      id,
      wanted,
      held: canaries ? { first: canaries, instead: nonCanaryAssignments[0]?.id ?? "" } : rollbackHold,
    };
    slot.lastGood = lastGood && earlier;
    // Keep earlier assignments as fallbacks only if they are for the same kind of filter.
    const isValidFallback = (assignment: Assignment) =>
      assignment.id !== id && isSameModuleKind(assignment.wanted, wanted);
    slot.replaced = distinctAssignments([
      ...nonCanaryAssignments,
      ...(this.#usableModule(old, slot) ? [old] : []),
      ...replaced,
    ]).filter(isValidFallback);
    if (id === old.id && !canaries) return slot;
    slot.cancelExpiry?.();
    slot.cancelExpiry = undefined;
    return slot;
  }

  /** Tells the module store which builds to fetch, and recomputes the assignments of each configuration. */
  sync(): void {
    // Draining slots come first, so that a wanted assignment with the same id overwrites theirs below.
    const slots = [...this.#drainingSlots, ...this.#slots.values()];
    this.builds.want(slots.flatMap((slot) => this.#desiredBuildsOf(slot)));
    this.#assignmentsByProxy = new Map();
    this.#proxies = new Map();
    for (const slot of slots) {
      const { proxies = [], isCandidate, policy, request } = slot.current.wanted;
      for (const proxy of proxies)
        if (!this.#proxies.get(proxy)?.hasNative) this.#proxies.set(proxy, { hasNative: request.kind === "native" });
      const isSwitching = slot.replaced.length > 0 && !isInCanaryPhase(slot) && this.#usableModule(slot.current, slot);
      if (isSwitching && !slot.cancelExpiry) this.#scheduleReplacedExpiry(slot);
      const serving = this.#drainingSlots.has(slot) ? [] : [slot.current.id, this.#servingAssignment(slot)?.id];
      for (const assignment of isCandidate ? [] : assignmentsInSlot(slot)) {
        const held = this.#canStayOnEarlierBuild(assignment, slot) ? assignment.held : undefined;
        const flaggedAssignment = {
          ...assignment,
          wanted: withSignaturePolicy(assignment.wanted, policy),
          isReplaced: !serving.includes(assignment.id),
          held,
          published: this.#usableModule(assignment, slot)?.sha256,
        };
        for (const proxy of proxies) {
          const own = this.#assignmentsByProxy.get(proxy) ?? new Map<string, Assignment>();
          own.delete(assignment.id);
          this.#assignmentsByProxy.set(proxy, own.set(assignment.id, flaggedAssignment));
        }
      }
    }
  }

  #desiredBuildsOf(slot: AssignmentSlot): readonly WantedBuild[] {
    const { wanted: current } = slot.current;
    const kinds = (current.proxies ?? []).flatMap((proxy) => this.#envoyReports.kinds(proxy));
    const reportedPlatforms = withClassArchitecture(
      current,
      kinds.map((kind) => requiredPlatformOf(current, kind)),
    );
    // Old platforms stay until the new ones are checked, so that a ready module does not become pending in between.
    const isChecked = reportedPlatforms.length > 0 && !this.#isPending(slot.current, reportedPlatforms);
    slot.platforms = isChecked
      ? reportedPlatforms
      : withClassArchitecture(current, [...reportedPlatforms, ...slot.platforms]);
    return assignmentsInSlot(slot)
      .filter(({ id }) => id === fetchingAssignmentOf(id))
      .flatMap(({ id, wanted }) =>
        slot.platforms.map((platform) => ({ id, platform, wanted: withSignaturePolicy(wanted, current.policy) })),
      );
  }

  /**
   * The latest assignment whose file is usable. One that was rolled back (`isWithdrawn`) serves only while the current
   * one is pending.
   */
  #servingAssignment(slot: AssignmentSlot): Assignment | undefined {
    const isCurrentPending = this.#isPending(slot.current, slot.platforms);
    return assignmentsInSlot(slot).find(
      (assignment) => (isCurrentPending || !assignment.isWithdrawn) && this.#usableModule(assignment, slot),
    );
  }

  /**
   * Whether the Envoys that are not canaries can stay on the earlier build. If its file is no longer available, they
   * get the new build, which is better than failing open or closed.
   */
  #canStayOnEarlierBuild({ held }: Assignment, slot: AssignmentSlot): boolean {
    const earlier = assignmentsInSlot(slot).find(({ id }) => id === held?.instead);
    if (earlier === undefined) return held?.instead === "";
    return this.#usableModule(earlier, slot) !== undefined || this.#isPending(earlier, slot.platforms);
  }

  #scheduleReplacedExpiry(slot: AssignmentSlot, wasStuck = false): void {
    slot.replaced = slot.replaced.slice(
      0,
      wasStuck || this.#hasStuckEnvoy(slot) ? maxReplacedBuilds.stuck : maxReplacedBuilds.usual,
    );
    slot.cancelExpiry = this.#after(switchGraceMs, () => {
      // Keep the replaced assignments for one more period after the last report of a stuck Envoy: while an Envoy moves
      // to another replica, nobody reports it for some seconds.
      const isStuck = this.#hasStuckEnvoy(slot) && this.#slots.values().some((each) => each === slot);
      if (isStuck || wasStuck) return this.#scheduleReplacedExpiry(slot, isStuck);
      slot.replaced = [];
      slot.current = { ...slot.current, held: undefined };
    });
  }

  /** Whether some Envoy runs a replaced build because it cannot get a later one. */
  #hasStuckEnvoy(slot: AssignmentSlot): boolean {
    const ids = new Set(assignmentsInSlot(slot).map(({ id }) => id));
    const reports = (slot.current.wanted.proxies ?? []).flatMap((proxy) => this.#envoyReports.all(proxy));
    return reports.some(({ failure }) => failure?.keepsPrevious === true && ids.has(failure.order));
  }

  /** The verified file of each assignment that Envoys are to run. */
  records(): ReadonlyMap<string, ModuleRecord> {
    const records = new Map<string, ModuleRecord>();
    for (const slot of this.#slots.values())
      for (const assignment of [slot.current, ...slot.replaced.slice(0, isInCanaryPhase(slot) ? 1 : 0)])
        for (const [architecture, platforms] of Map.groupBy(slot.platforms, architectureOfPlatform)) {
          const module = this.#usableModule(assignment, { platforms });
          if (module === undefined || assignment.wanted.isCandidate) continue;
          const { sha256, acceptsRouteConfig, startsThreads, verifiedUnder } = module;
          const optionalFields = { ...(startsThreads && { startsThreads }), ...(verifiedUnder && { verifiedUnder }) };
          records.set(moduleRecordId(assignment.id, architecture, assignment.wanted), {
            sha256,
            acceptsRouteConfig,
            ...optionalFields,
          });
        }
    return records;
  }

  /** Takes the `records` of an earlier operator. The caller then calls `sync`. */
  restore(records: ReadonlyMap<string, ModuleRecord>): void {
    this.builds.records = records;
  }

  wasServed(key: string, wanted: WantedModule): boolean {
    return this.builds.records.has(assignmentIdOfFile(key, wanted));
  }

  keys(): readonly string[] {
    return [...this.#slots.keys()];
  }

  /** The assignments of each configuration that has some, by id. */
  get byProxy(): ReadonlyMap<string, ReadonlyMap<string, Assignment>> {
    return this.#assignmentsByProxy;
  }

  /** The configurations that have a module or a candidate, and whether one of those is native code. */
  get proxies(): ReadonlyMap<string, { readonly hasNative: boolean }> {
    return this.#proxies;
  }

  /**
   * Whether an Envoy must wait for the check of a module for its platform. It must if the module has failed for other
   * platforms, and is usable for none. A starting Envoy also waits for the first test load (trial) on its CPU
   * architecture.
   */
  isUndecided({ proxy, ...kind }: EnvoyReport, isStarting: boolean): boolean {
    return this.#slots.values().some((slot) => {
      const { id, wanted } = slot.current;
      const own = requiredPlatformOf(wanted, kind);
      if (!this.#assignmentsByProxy.get(proxy)?.has(id) || this.builds.state(id, own).kind !== "pending") return false;
      if (isStarting && this.builds.isUntried(id, own)) return true;
      const hasFailed = slot.platforms.some((platform) => this.builds.state(id, platform).kind === "failed");
      return hasFailed && this.#usableModule(slot.current, slot) === undefined;
    });
  }

  /** Whether a build of this key's current assignment is still being fetched. */
  isFetching(key: string): boolean {
    const slot = this.#slots.get(key);
    return slot !== undefined && this.#isPending(slot.current, slot.platforms);
  }

  /** Returns the builds, one for each CPU architecture, of the assignment that has the file with this hash. */
  buildsBeside(key: string, sha256: string): readonly BuildForArchitecture[] {
    const slot = this.#slots.get(key);
    const all = (slot ? assignmentsInSlot(slot) : []).map(({ id }) =>
      this.#buildPerArchitecture(key, (platform) => servingModuleOf(this.builds.state(id, platform))),
    );
    return all.find((builds) => builds.some(({ module }) => module.sha256 === sha256)) ?? [];
  }

  /** Returns the builds of good revisions that have not been test-loaded on their CPU architecture yet. */
  untriedBuilds(key: string): readonly (BuildForArchitecture & { readonly wanted: WantedModule })[] {
    const slot = this.#slots.get(key);
    const goodAssignments = slot
      ? assignmentsInSlot(slot).filter(({ id, isWithdrawn }) => !isWithdrawn && id === fetchingAssignmentOf(id))
      : [];
    return goodAssignments.flatMap(({ id, wanted }) =>
      this.#buildPerArchitecture(key, (platform) =>
        this.builds.isUntried(id, platform) ? this.builds.fetched(id, platform) : undefined,
      ).map((build) => ({ ...build, wanted })),
    );
  }

  #buildPerArchitecture(
    key: string,
    moduleFor: (platform: EnvoyPlatform) => ReadyModule | undefined,
  ): readonly BuildForArchitecture[] {
    const builds = (this.#slots.get(key)?.platforms ?? []).flatMap((platform) => {
      const module = moduleFor(platform);
      return module ? [{ architecture: architectureOfPlatform(platform), module }] : [];
    });
    return oneBuildPerArchitecture(builds);
  }

  state(key: string): ModuleState | undefined {
    const slot = this.#slots.get(key);
    if (slot === undefined) return undefined;
    const { current } = slot;
    const proxies = this.#proxyCompatibilities(current);
    const builds = slot.platforms.map((platform) => this.builds.state(current.id, platform));
    const ready = builds.find((build) => build.kind === "ready");
    // All Envoys get the same settings, so if any architecture's build starts threads, no Envoy unloads the module.
    const threadsField = builds.some((build) => servingModuleOf(build)?.startsThreads) && { startsThreads: true };
    if (ready !== undefined && this.#usableModule(current, slot)?.isLost !== true)
      return { ...this.#withReplacedBuilds(withMirrorSource(current, ready), slot), ...threadsField, proxies };
    const assignment = this.#servingAssignment(slot);
    const serving = assignment && this.#usableModule(assignment, slot);
    const previous = serving && this.#withReplacedBuilds(serving, slot);
    const failures = builds.filter((build) => build.kind === "failed");
    // A missing build for another architecture is the least informative failure.
    const cause = failures.find(({ reason }) => reason !== "IncompatiblePlatform") ?? failures[0];
    const failed = builds.some((build) => build.kind === "pending") ? undefined : cause;
    return { ...(failed ?? { kind: "pending" }), ...(previous && { previous }), proxies };
  }

  #withReplacedBuilds(module: ReadyModule, slot: AssignmentSlot): ReadyModule {
    const builds = assignmentsInSlot(slot).flatMap((assignment) =>
      assignment === slot.current ? [] : (this.#usableModule(assignment, slot) ?? []),
    );
    const fileIds = builds.map(({ sha256 }) => sha256);
    const replaced = builds.filter(({ sha256 }, at) => sha256 !== module.sha256 && fileIds.indexOf(sha256) === at);
    return replaced.length === 0 ? module : { ...module, replaced };
  }

  #isPending({ id }: Assignment, platforms: readonly EnvoyPlatform[]): boolean {
    return platforms.some((platform) => this.builds.state(id, platform).kind === "pending");
  }

  #usableModule(assignment: Assignment, { platforms }: Pick<AssignmentSlot, "platforms">): ReadyModule | undefined {
    const { id, wanted } = assignment;
    // Try the builds and records of one architecture before those of the next, so that the same file is named whether
    // or not the download for another architecture has finished.
    for (const own of Map.groupBy(platforms, architectureOfPlatform).values()) {
      const [module] = own.flatMap((platform) => servingModuleOf(this.builds.state(id, platform)) ?? []);
      if (module !== undefined) return withMirrorSource(assignment, module);
      const [record] = own.flatMap((platform) => this.builds.recorded(id, platform) ?? []);
      const settings = wanted.settings && { settings: wanted.settings };
      if (record !== undefined)
        return withMirrorSource(assignment, { kind: "ready", ...record, isLost: true, ...settings });
    }
    return undefined;
  }

  #proxyCompatibilities({ id, wanted }: Assignment): readonly ProxyCompatibility[] {
    return (wanted.proxies ?? []).flatMap((proxy) =>
      [...Map.groupBy(this.#envoyReports.kinds(proxy), (kind) => requiredPlatformOf(wanted, kind))].flatMap(
        ([platform, kinds]) => {
          const build = this.builds.state(id, platform);
          if (build.kind === "pending" && build.previous === undefined) return [];
          const agentReport = this.#envoyReports
            .all(proxy)
            .find((report) => requiredPlatformOf(wanted, report) === platform && report.failure?.order === id);
          const failure =
            build.kind === "failed" ? { reason: build.reason, message: build.message } : agentReport?.failure;
          const [architecture, envoyVersion = ""] = [architectureOfPlatform(platform), kinds[0]?.envoyVersion];
          const architectureField = architecture !== classArchitectureOf(wanted) && { architecture };
          return { proxy, envoyVersion, ...architectureField, ...(failure && { failure }) };
        },
      ),
    );
  }
}

const withMirrorSource = ({ id }: Assignment, module: Omit<ReadyModule, "source">): ReadyModule => ({
  ...module,
  source: { kind: "http", cluster: mirrorCluster, url: formatReference({ order: id, sha256: module.sha256 }) },
});
