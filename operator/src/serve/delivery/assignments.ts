// Decides which Wasm and dynamic module files the Envoys of each configuration keep ready. An assignment is one
// revision (file and settings) of a TrafficExtension's module, and a slot has all assignments of one extension. During
// a canary rollout, only the `first` Envoys get the new revision, and the others are `held` on the old one.
import type { Clock } from "../../core/lib/index.ts";
import type {
  ModuleState,
  ProxyCompatibility,
  ReadyModule,
  RunningModuleStore,
  WantedModule,
} from "../../modules/index.ts";
import { type Assignment, fetchingAssignmentOf, formatReference, mirrorCluster, usableOf } from "../relay/index.ts";
import {
  architectureOf,
  type BuildForArchitecture,
  classArchitectureOf,
  type EnvoyPlatform,
  ModuleBuilds,
  type ModuleRecord,
  onePerArchitecture,
  platformOf,
  recordId,
  type WantedBuild,
  withClassArchitecture,
} from "./builds.ts";
import type { EnvoyReport, EnvoyReports } from "./envoy-reports.ts";
import {
  type AssignmentSlot,
  assignmentsOf,
  distinctAssignments,
  fileId,
  isOnCanaries,
  isSameKind,
  settingsId,
  withSignaturePolicy,
} from "./slot.ts";

/** The last known good `revisions`. The first of them serves, but only on the canaries `first` if that is set. */
export type LastGoodRevisions = {
  readonly revisions: readonly WantedModule[];
  readonly first: readonly string[] | undefined;
};

/** The assignments of a configuration as one of its Envoys gets them. */
export function assignmentsFor(
  assignments: ReadonlyMap<string, Assignment>,
  envoy: string,
): ReadonlyMap<string, Assignment> {
  const isHeld = ({ held }: Assignment) => held?.first.includes(envoy) === false;
  const running = new Set(
    [...assignments.values()].flatMap((assignment) => (isHeld(assignment) ? [assignment.held?.instead] : [])),
  );
  return new Map(
    [...assignments].map(([id, assignment]) => [
      id,
      {
        ...assignment,
        held: assignment.held && isHeld(assignment) ? { ...assignment.held, first: [] } : undefined,
        ...(running.has(id) && { isReplaced: false }),
      },
    ]),
  );
}

/** How long Envoys may take to switch to a new build. */
const switchMs = 60_000;
/**
 * How many replaced builds are kept: normally, and while an Envoy is stuck on one of them. A route table with overrides
 * keeps each of them loaded.
 */
const maxReplaced = { usual: 2, stuck: 8 };

export class Assignments {
  readonly builds: ModuleBuilds;
  readonly #envoys: EnvoyReports;
  readonly #after: Clock["after"];
  #slots = new Map<string, AssignmentSlot>();
  /**
   * The slots of extensions that were deleted, or have moved to other Gateways. Envoys still run such an extension for
   * a moment: docs/adr/0020-extensions-run-in-fixed-stages.md#edits
   */
  readonly #leaving = new Set<AssignmentSlot>();
  #byProxy = new Map<string, Map<string, Assignment>>();
  #proxies = new Map<string, { readonly hasNative: boolean }>();

  /** `after` must run an action after a delay, and then call `sync`. */
  constructor(store: RunningModuleStore, envoys: EnvoyReports, after: Clock["after"]) {
    this.#after = after;
    this.builds = new ModuleBuilds(store);
    this.#envoys = envoys;
  }

  /** Sets the wanted modules. The caller must then call `sync`. */
  want(modules: ReadonlyMap<string, WantedModule>, lastGood?: ReadonlyMap<string, LastGoodRevisions>): void {
    const before = this.#slots;
    // An extension that is recreated must not inherit what the store has verified for the deleted one.
    const created = new Set([...modules].flatMap(([key, wanted]) => (before.has(key) ? [] : [fileId(key, wanted)])));
    const revived = [...this.#leaving].filter((slot) => assignmentsOf(slot).some(({ id }) => created.has(id)));
    for (const slot of revived) this.#leaving.delete(slot);
    if (revived.length > 0) this.sync();
    for (const [key, slot] of before) this.#keepLeaving(slot, modules.get(key));
    this.#slots = new Map([...modules].map(([key, wanted]) => [key, this.#edited(key, wanted, lastGood?.get(key))]));
  }

  /**
   * Moves an old slot to `#leaving` for a while, unless the extension's `next` module replaces it in all of its
   * configurations.
   */
  #keepLeaving(old: AssignmentSlot, next: WantedModule | undefined): void {
    const { wanted } = old.current;
    if (next && isSameKind(wanted, next) && (wanted.proxies ?? []).every((each) => next.proxies?.includes(each)))
      return;
    const [current, ...replaced] = assignmentsOf(old).filter((assignment) => this.#usable(assignment, old));
    if (current === undefined || wanted.isCandidate) return;
    const slot = { current, replaced, platforms: old.platforms };
    this.#leaving.add(slot);
    this.#after(switchMs, () => this.#leaving.delete(slot));
  }

  #edited(key: string, wanted: WantedModule, lastGood: LastGoodRevisions | undefined): AssignmentSlot {
    const id = fileId(key, wanted);
    const slot = this.#slots.get(key) ?? {
      current: { id, wanted },
      replaced: [],
      platforms: [platformOf(wanted, wanted.policy)],
    };
    const { current: old, replaced } = slot;
    const { first, revisions = [] } = lastGood ?? {};
    const files = revisions.map((each) => fileId(key, each));
    const earlier = revisions.flatMap((each, at) => {
      const file = fileId(key, each);
      if (files.indexOf(file) === at) return at === 0 ? [] : [{ id: file, wanted: each }];
      // This earlier revision has the same file as a later one, with other settings. It gets an assignment of its own
      // only for a native module, since only those can run with different settings on single Envoys.
      return each.request.kind === "native" ? [{ id: settingsId(file, each), wanted: each }] : [];
    });
    const instead = first ? earlier.slice(0, 1) : [];
    // After a withdrawal, the published resources still have the failed settings for a moment. So if the wanted
    // settings are those that the waiting Envoys already run, keep the hold, and extend it to all Envoys (`first: []`).
    const lingering = old.held?.instead === settingsId(id, wanted) ? { ...old.held, first: [] } : undefined;
    slot.current = { id, wanted, held: first ? { first, instead: instead[0]?.id ?? "" } : lingering };
    slot.lastGood = lastGood && earlier;
    // Keep earlier assignments as fallbacks only if they are for the same kind of filter.
    const fits = (assignment: Assignment) => assignment.id !== id && isSameKind(assignment.wanted, wanted);
    slot.replaced = distinctAssignments([...instead, ...(this.#usable(old, slot) ? [old] : []), ...replaced]).filter(
      fits,
    );
    if (id === old.id && !first) return slot;
    slot.cancelExpiry?.();
    slot.cancelExpiry = undefined;
    return slot;
  }

  /** Tells the store what is needed now. */
  sync(): void {
    // Leaving slots come first, so that a wanted assignment with the same id overwrites theirs below.
    const slots = [...this.#leaving, ...this.#slots.values()];
    this.builds.want(slots.flatMap((slot) => this.#buildsOf(slot)));
    this.#byProxy = new Map();
    this.#proxies = new Map();
    for (const slot of slots) {
      const { proxies = [], isCandidate, policy, request } = slot.current.wanted;
      for (const proxy of proxies)
        if (!this.#proxies.get(proxy)?.hasNative) this.#proxies.set(proxy, { hasNative: request.kind === "native" });
      const isSwitching = slot.replaced.length > 0 && !isOnCanaries(slot) && this.#usable(slot.current, slot);
      if (isSwitching && !slot.cancelExpiry) this.#expire(slot);
      const serving = this.#leaving.has(slot) ? [] : [slot.current.id, this.#serving(slot)?.id];
      for (const assignment of isCandidate ? [] : assignmentsOf(slot)) {
        const held = this.#canHold(assignment, slot) ? assignment.held : undefined;
        const marked = {
          ...assignment,
          wanted: withSignaturePolicy(assignment.wanted, policy),
          isReplaced: !serving.includes(assignment.id),
          held,
          published: this.#usable(assignment, slot)?.sha256,
        };
        for (const proxy of proxies) {
          const own = this.#byProxy.get(proxy) ?? new Map<string, Assignment>();
          own.delete(assignment.id);
          this.#byProxy.set(proxy, own.set(assignment.id, marked));
        }
      }
    }
  }

  #buildsOf(slot: AssignmentSlot): readonly WantedBuild[] {
    const { wanted: current } = slot.current;
    const kinds = (current.proxies ?? []).flatMap((proxy) => this.#envoys.kinds(proxy));
    const reported = withClassArchitecture(
      current,
      kinds.map((kind) => platformOf(current, kind)),
    );
    // Old platforms stay until the new ones are checked, so that a ready module does not become pending in between.
    const isChecked = reported.length > 0 && !this.#isPending(slot.current, reported);
    slot.platforms = isChecked ? reported : withClassArchitecture(current, [...reported, ...slot.platforms]);
    return assignmentsOf(slot)
      .filter(({ id }) => id === fetchingAssignmentOf(id))
      .flatMap(({ id, wanted }) =>
        slot.platforms.map((platform) => ({ id, platform, wanted: withSignaturePolicy(wanted, current.policy) })),
      );
  }

  /** The latest assignment whose file is usable. A withdrawn one serves only while the current one is pending. */
  #serving(slot: AssignmentSlot): Assignment | undefined {
    const isCurrentPending = this.#isPending(slot.current, slot.platforms);
    return assignmentsOf(slot).find(
      (assignment) => (isCurrentPending || !assignment.isWithdrawn) && this.#usable(assignment, slot),
    );
  }

  /**
   * Whether Envoys can be kept on the earlier build. If its file is no longer available, they get the new build, which
   * is better than failing open or closed.
   */
  #canHold({ held }: Assignment, slot: AssignmentSlot): boolean {
    const earlier = assignmentsOf(slot).find(({ id }) => id === held?.instead);
    if (earlier === undefined) return held?.instead === "";
    return this.#usable(earlier, slot) !== undefined || this.#isPending(earlier, slot.platforms);
  }

  #expire(slot: AssignmentSlot, wasStuck = false): void {
    slot.replaced = slot.replaced.slice(0, wasStuck || this.#isStuck(slot) ? maxReplaced.stuck : maxReplaced.usual);
    slot.cancelExpiry = this.#after(switchMs, () => {
      // Keep the replaced assignments for one more period after the last report of a stuck Envoy: while an Envoy moves
      // to another replica, nobody reports it for some seconds.
      const isStuck = this.#isStuck(slot) && this.#slots.values().some((each) => each === slot);
      if (isStuck || wasStuck) return this.#expire(slot, isStuck);
      slot.replaced = [];
      slot.current = { ...slot.current, held: undefined };
    });
  }

  /** Whether some Envoy runs a replaced build because it cannot get a later one. */
  #isStuck(slot: AssignmentSlot): boolean {
    const ids = new Set(assignmentsOf(slot).map(({ id }) => id));
    const reports = (slot.current.wanted.proxies ?? []).flatMap((proxy) => this.#envoys.all(proxy));
    return reports.some(({ failure }) => failure?.keepsPrevious === true && ids.has(failure.order));
  }

  /** The verified file of each assignment that Envoys are to run. */
  records(): ReadonlyMap<string, ModuleRecord> {
    const records = new Map<string, ModuleRecord>();
    for (const slot of this.#slots.values())
      for (const assignment of [slot.current, ...slot.replaced.slice(0, isOnCanaries(slot) ? 1 : 0)])
        for (const [architecture, platforms] of Map.groupBy(slot.platforms, architectureOf)) {
          const module = this.#usable(assignment, { platforms });
          if (module === undefined || assignment.wanted.isCandidate) continue;
          const { sha256, acceptsRouteConfig, startsThreads, verifiedUnder } = module;
          const marks = { ...(startsThreads && { startsThreads }), ...(verifiedUnder && { verifiedUnder }) };
          records.set(recordId(assignment.id, architecture, assignment.wanted), {
            sha256,
            acceptsRouteConfig,
            ...marks,
          });
        }
    return records;
  }

  /** Takes the `records` of an earlier operator. The caller then calls `sync`. */
  restore(records: ReadonlyMap<string, ModuleRecord>): void {
    this.builds.records = records;
  }

  wasServed(key: string, wanted: WantedModule): boolean {
    return this.builds.records.has(fileId(key, wanted));
  }

  keys(): readonly string[] {
    return [...this.#slots.keys()];
  }

  /** The assignments of each configuration that has some, by id. */
  get byProxy(): ReadonlyMap<string, ReadonlyMap<string, Assignment>> {
    return this.#byProxy;
  }

  /** The configurations that have a module or a candidate, and whether one of those is native code. */
  get proxies(): ReadonlyMap<string, { readonly hasNative: boolean }> {
    return this.#proxies;
  }

  /**
   * Whether an Envoy must wait for the check of a module for its platform. It must if the module has failed for other
   * platforms, and is usable for none. A starting Envoy also waits for the first trial on its CPU architecture.
   */
  isUndecided({ proxy, ...kind }: EnvoyReport, isStarting: boolean): boolean {
    return this.#slots.values().some((slot) => {
      const { id, wanted } = slot.current;
      const own = platformOf(wanted, kind);
      if (!this.#byProxy.get(proxy)?.has(id) || this.builds.state(id, own).kind !== "pending") return false;
      if (isStarting && this.builds.isUntried(id, own)) return true;
      const hasFailed = slot.platforms.some((platform) => this.builds.state(id, platform).kind === "failed");
      return hasFailed && this.#usable(slot.current, slot) === undefined;
    });
  }

  /** Whether a build of this key's current assignment is still being fetched. */
  isFetching(key: string): boolean {
    const slot = this.#slots.get(key);
    return slot !== undefined && this.#isPending(slot.current, slot.platforms);
  }

  /** The builds, for all CPU architectures, of the assignment that has this file. */
  buildsBeside(key: string, sha256: string): readonly BuildForArchitecture[] {
    const slot = this.#slots.get(key);
    const all = (slot ? assignmentsOf(slot) : []).map(({ id }) =>
      this.#perProcessor(key, (platform) => usableOf(this.builds.state(id, platform))),
    );
    return all.find((builds) => builds.some(({ module }) => module.sha256 === sha256)) ?? [];
  }

  /** The builds of good revisions that await the first trial on their CPU architecture. */
  untriedBuilds(key: string): readonly (BuildForArchitecture & { readonly wanted: WantedModule })[] {
    const slot = this.#slots.get(key);
    const good = slot
      ? assignmentsOf(slot).filter(({ id, isWithdrawn }) => !isWithdrawn && id === fetchingAssignmentOf(id))
      : [];
    return good.flatMap(({ id, wanted }) =>
      this.#perProcessor(key, (platform) =>
        this.builds.isUntried(id, platform) ? this.builds.fetched(id, platform) : undefined,
      ).map((build) => ({ ...build, wanted })),
    );
  }

  #perProcessor(
    key: string,
    moduleFor: (platform: EnvoyPlatform) => ReadyModule | undefined,
  ): readonly BuildForArchitecture[] {
    const builds = (this.#slots.get(key)?.platforms ?? []).flatMap((platform) => {
      const module = moduleFor(platform);
      return module ? [{ architecture: architectureOf(platform), module }] : [];
    });
    return onePerArchitecture(builds);
  }

  state(key: string): ModuleState | undefined {
    const slot = this.#slots.get(key);
    if (slot === undefined) return undefined;
    const { current } = slot;
    const proxies = this.#compatibility(current);
    const builds = slot.platforms.map((platform) => this.builds.state(current.id, platform));
    const ready = builds.find((build) => build.kind === "ready");
    // All Envoys get the same settings, so if any architecture's build starts threads, no Envoy unloads the module.
    const threads = builds.some((build) => usableOf(build)?.startsThreads) && { startsThreads: true };
    if (ready !== undefined && this.#usable(current, slot)?.isLost !== true)
      return { ...this.#withReplaced(mirrored(current, ready), slot), ...threads, proxies };
    const assignment = this.#serving(slot);
    const serving = assignment && this.#usable(assignment, slot);
    const previous = serving && this.#withReplaced(serving, slot);
    const failures = builds.filter((build) => build.kind === "failed");
    // A missing build for another architecture is the least informative failure.
    const cause = failures.find(({ reason }) => reason !== "IncompatiblePlatform") ?? failures[0];
    const failed = builds.some((build) => build.kind === "pending") ? undefined : cause;
    return { ...(failed ?? { kind: "pending" }), ...(previous && { previous }), proxies };
  }

  #withReplaced(module: ReadyModule, slot: AssignmentSlot): ReadyModule {
    const builds = assignmentsOf(slot).flatMap((assignment) =>
      assignment === slot.current ? [] : (this.#usable(assignment, slot) ?? []),
    );
    const files = builds.map(({ sha256 }) => sha256);
    const replaced = builds.filter(({ sha256 }, at) => sha256 !== module.sha256 && files.indexOf(sha256) === at);
    return replaced.length === 0 ? module : { ...module, replaced };
  }

  #isPending({ id }: Assignment, platforms: readonly EnvoyPlatform[]): boolean {
    return platforms.some((platform) => this.builds.state(id, platform).kind === "pending");
  }

  #usable(assignment: Assignment, { platforms }: Pick<AssignmentSlot, "platforms">): ReadyModule | undefined {
    const { id, wanted } = assignment;
    // Try the builds and records of one architecture before those of the next, so that the same file is named whether
    // or not the download for another architecture has finished.
    for (const own of Map.groupBy(platforms, architectureOf).values()) {
      const [module] = own.flatMap((platform) => usableOf(this.builds.state(id, platform)) ?? []);
      if (module !== undefined) return mirrored(assignment, module);
      const [record] = own.flatMap((platform) => this.builds.recorded(id, platform) ?? []);
      const settings = wanted.settings && { settings: wanted.settings };
      if (record !== undefined) return mirrored(assignment, { kind: "ready", ...record, isLost: true, ...settings });
    }
    return undefined;
  }

  #compatibility({ id, wanted }: Assignment): readonly ProxyCompatibility[] {
    return (wanted.proxies ?? []).flatMap((proxy) =>
      [...Map.groupBy(this.#envoys.kinds(proxy), (kind) => platformOf(wanted, kind))].flatMap(([platform, kinds]) => {
        const build = this.builds.state(id, platform);
        if (build.kind === "pending" && build.previous === undefined) return [];
        const agentReport = this.#envoys
          .all(proxy)
          .find((seen) => platformOf(wanted, seen) === platform && seen.failure?.order === id);
        const failure =
          build.kind === "failed" ? { reason: build.reason, message: build.message } : agentReport?.failure;
        const [architecture, envoyVersion = ""] = [architectureOf(platform), kinds[0]?.envoyVersion];
        const other = architecture !== classArchitectureOf(wanted) && { architecture };
        return { proxy, envoyVersion, ...other, ...(failure && { failure }) };
      }),
    );
  }
}

const mirrored = ({ id }: Assignment, module: Omit<ReadyModule, "source">): ReadyModule => ({
  ...module,
  source: { kind: "http", cluster: mirrorCluster, url: formatReference({ order: id, sha256: module.sha256 }) },
});
