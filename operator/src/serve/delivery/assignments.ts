import { type Clock, compareText } from "../../core/lib/index.ts";
import type {
  ModuleState,
  ProxyCompatibility,
  ReadyModule,
  RunningModuleStore,
  WantedModule,
} from "../../modules/index.ts";
import { formatReference, mirrorCluster, type Assignment, ownerOf, usableOf } from "../relay/index.ts";
import type { ConnectedEnvoys } from "./connected-envoys.ts";
import { idOf } from "./trial-record.ts";

/**
 * What the life cycle has decided. `revisions` are the last good ones, of which the first serves. If `first` is set,
 * only these Envoys get that revision so far.
 */
export type LastGood = { readonly revisions: readonly WantedModule[]; readonly first: readonly string[] | undefined };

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

type Slot = {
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
  /** The versions of Envoy that the module is checked for. The list is kept while no Envoy is connected. */
  versions: readonly string[];
};

/** What translation needs to know of a verified file. */
export type ModuleRecord = Pick<ReadyModule, "sha256" | "acceptsRouteConfig" | "startsThreads" | "verifiedUnder">;

/**
 * All assignments of a slot: the current one, the last good revisions whose files Envoys may still have, and the
 * replaced ones.
 */
function assignmentsOf({ current, lastGood, replaced }: Slot): readonly Assignment[] {
  const files = new Set([current, ...replaced].map(({ wanted }) => wanted.request.sha256));
  const good = lastGood?.filter(({ wanted }) => files.has(wanted.request.sha256)) ?? [];
  return distinct([
    current,
    ...good,
    ...replaced.map((assignment) => ({ ...assignment, isWithdrawn: lastGood !== undefined })),
  ]);
}

const isWaiting = ({ current }: Slot): boolean => (current.held?.first.length ?? 0) > 0;

const distinct = (assignments: readonly Assignment[]): readonly Assignment[] =>
  assignments.filter((assignment, at) => assignments.findIndex(({ id }) => id === assignment.id) === at);

const isSameKind = ({ request: left }: WantedModule, { request: right }: WantedModule): boolean =>
  left.kind === right.kind && left.use === right.use;

/** Gives an earlier build the current signature policy, which it must pass too. */
const signedAs = (wanted: WantedModule, { signatures }: WantedModule["policy"]): WantedModule => ({
  ...wanted,
  policy: { ...wanted.policy, signatures },
});

/** How long Envoys may take to switch to a new build. */
const switchMs = 60_000;
/**
 * How many replaced builds are kept: usually, and while an Envoy is stuck on one. A route table with overrides keeps
 * each of them loaded.
 */
const maxReplaced = { usual: 2, stuck: 8 };

/** Failures to download a module. They do not invalidate a file that was verified earlier. */
const sourceFailures = new Set(["FetchFailed", "Unauthorized", "NotFound"]);

/** The store's key for an assignment and a version of Envoy. */
export const buildKey = (id: string, envoyVersion: string): string => `${ownerOf(id)} ${envoyVersion}`;

/** Turns what extensions want into one build for each version of Envoy that their proxies report. */
export class Assignments {
  readonly #store: RunningModuleStore;
  readonly #envoys: ConnectedEnvoys;
  readonly #after: Clock["after"];
  #slots = new Map<string, Slot>();
  /**
   * The slots of extensions that were deleted, or have moved to other Gateways. Envoys still run such an extension for
   * a moment: docs/adr/0020-extensions-run-in-fixed-stages.md#edits
   */
  readonly #leaving = new Set<Slot>();
  #byProxy = new Map<string, Map<string, Assignment>>();
  #records: ReadonlyMap<string, ModuleRecord> = new Map();

  /** `after` must run an action after a delay, and then call `sync`. */
  constructor(store: RunningModuleStore, envoys: ConnectedEnvoys, after: Clock["after"]) {
    this.#after = after;
    this.#store = store;
    this.#envoys = envoys;
  }

  /** Sets the wanted modules. The caller must then call `sync`. */
  want(modules: ReadonlyMap<string, WantedModule>, lastGood?: ReadonlyMap<string, LastGood>): void {
    const before = this.#slots;
    // An extension that is created again must not inherit what the store has verified for the deleted one.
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
  #keepLeaving(old: Slot, next: WantedModule | undefined): void {
    const { wanted } = old.current;
    if (next && isSameKind(wanted, next) && (wanted.proxies ?? []).every((each) => next.proxies?.includes(each)))
      return;
    const [current, ...replaced] = assignmentsOf(old).filter((assignment) => this.#usable(assignment, old));
    if (current === undefined || wanted.isCandidate) return;
    const slot = { current, replaced, versions: old.versions };
    this.#leaving.add(slot);
    this.#after(switchMs, () => this.#leaving.delete(slot));
  }

  #edited(key: string, wanted: WantedModule, lastGood: LastGood | undefined): Slot {
    const id = fileId(key, wanted);
    const slot = this.#slots.get(key) ?? {
      current: { id, wanted },
      replaced: [],
      versions: [wanted.policy.envoyVersion],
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
    slot.replaced = distinct([...instead, ...(this.#usable(old, slot) ? [old] : []), ...replaced]).filter(fits);
    if (id === old.id && !first) return slot;
    slot.cancelExpiry?.();
    slot.cancelExpiry = undefined;
    return slot;
  }

  /** Tells the store what is needed now. */
  sync(): void {
    // Leaving slots come first, so that a wanted assignment with the same id overwrites theirs below.
    const slots = [...this.#leaving, ...this.#slots.values()];
    this.#store.want(new Map(slots.flatMap((slot) => this.#buildsOf(slot))));
    this.#byProxy = new Map();
    for (const slot of slots) {
      const { proxies = [], isCandidate, policy } = slot.current.wanted;
      const isSwitching = slot.replaced.length > 0 && !isWaiting(slot) && this.#usable(slot.current, slot);
      if (isSwitching && !slot.cancelExpiry) this.#expire(slot);
      const serving = this.#leaving.has(slot) ? [] : [slot.current.id, this.#serving(slot)?.id];
      for (const assignment of isCandidate ? [] : assignmentsOf(slot)) {
        const held = this.#canHold(assignment, slot) ? assignment.held : undefined;
        const marked = {
          ...assignment,
          wanted: signedAs(assignment.wanted, policy),
          isReplaced: !serving.includes(assignment.id),
          held,
        };
        for (const proxy of proxies) {
          const own = this.#byProxy.get(proxy) ?? new Map<string, Assignment>();
          own.delete(assignment.id);
          this.#byProxy.set(proxy, own.set(assignment.id, marked));
        }
      }
    }
  }

  #buildsOf(slot: Slot): readonly (readonly [string, WantedModule])[] {
    const { proxies = [], policy } = slot.current.wanted;
    const reported = new Set(proxies.flatMap((proxy) => this.#envoys.versions(proxy)));
    // Old versions stay until the new ones are checked, so that a ready module does not become pending in between.
    const isChecked = reported.size > 0 && !this.#isPending(slot.current, [...reported]);
    slot.versions = [...(isChecked ? reported : reported.union(new Set(slot.versions)))].toSorted(compareText);
    return assignmentsOf(slot)
      .filter(({ id }) => id === ownerOf(id))
      .flatMap(({ id, wanted }) =>
        slot.versions.map((envoyVersion) => {
          const own = { ...wanted, policy: { ...wanted.policy, envoyVersion } };
          return [buildKey(id, envoyVersion), signedAs(own, policy)] as const;
        }),
      );
  }

  /**
   * The assignment that serves: the latest one whose file is usable. A withdrawn one serves only until we know whether
   * the current one can.
   */
  #serving(slot: Slot): Assignment | undefined {
    const isOpen = this.#isPending(slot.current, slot.versions);
    return assignmentsOf(slot).find(
      (assignment) => (isOpen || !assignment.isWithdrawn) && this.#usable(assignment, slot),
    );
  }

  /**
   * Whether Envoys can be held back on the earlier build. If its file is no longer available, they get the new build,
   * which is better than failing open or closed.
   */
  #canHold({ held }: Assignment, slot: Slot): boolean {
    const earlier = assignmentsOf(slot).find(({ id }) => id === held?.instead);
    if (earlier === undefined) return held?.instead === "";
    return this.#usable(earlier, slot) !== undefined || this.#isPending(earlier, slot.versions);
  }

  #expire(slot: Slot, wasStuck = false): void {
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
  #isStuck(slot: Slot): boolean {
    const ids = new Set(assignmentsOf(slot).map(({ id }) => id));
    const reports = (slot.current.wanted.proxies ?? []).flatMap((proxy) => this.#envoys.all(proxy));
    return reports.some(({ failure }) => failure?.keepsPrevious === true && ids.has(failure.order));
  }

  /** The verified file of each assignment that Envoys are to run. */
  records(): ReadonlyMap<string, ModuleRecord> {
    const records = new Map<string, ModuleRecord>();
    for (const slot of this.#slots.values())
      for (const assignment of [slot.current, ...slot.replaced.slice(0, isWaiting(slot) ? 1 : 0)]) {
        const module = this.#usable(assignment, slot);
        if (module === undefined || assignment.wanted.isCandidate) continue;
        const { sha256, acceptsRouteConfig, startsThreads, verifiedUnder } = module;
        const marks = { ...(startsThreads && { startsThreads }), ...(verifiedUnder && { verifiedUnder }) };
        records.set(ownerOf(assignment.id), { sha256, acceptsRouteConfig, ...marks });
      }
    return records;
  }

  /** Takes the `records` of an earlier operator. The caller then calls `sync`. */
  restore(records: ReadonlyMap<string, ModuleRecord>): void {
    this.#records = records;
  }

  wasServed(key: string, wanted: WantedModule): boolean {
    return this.#records.has(fileId(key, wanted));
  }

  /**
   * The file that an earlier operator has verified for this assignment. Undefined unless our own download is pending or
   * has failed.
   */
  recorded(id: string, envoyVersion: string): ModuleRecord | undefined {
    const build = this.#build({ id }, envoyVersion);
    const isMissing = build.kind === "pending" || (build.kind === "failed" && sourceFailures.has(build.reason));
    const record = isMissing ? this.#records.get(ownerOf(id)) : undefined;
    return record && this.#store.trusts(buildKey(id, envoyVersion), record) ? record : undefined;
  }

  keys(): readonly string[] {
    return [...this.#slots.keys()];
  }

  /** The assignments of each configuration that has some, by id. */
  get byProxy(): ReadonlyMap<string, ReadonlyMap<string, Assignment>> {
    return this.#byProxy;
  }

  /**
   * Whether an Envoy of this version must wait for a check: one of its configuration's modules has failed for other
   * Envoy versions, is usable for none, and is still being checked for this one.
   */
  isUndecided(proxy: string, envoyVersion: string): boolean {
    return this.#slots
      .values()
      .some(
        (slot) =>
          this.#byProxy.get(proxy)?.has(slot.current.id) === true &&
          this.#build(slot.current, envoyVersion).kind === "pending" &&
          slot.versions.some((version) => this.#build(slot.current, version).kind === "failed") &&
          this.#usable(slot.current, slot) === undefined,
      );
  }

  state(key: string): ModuleState | undefined {
    const slot = this.#slots.get(key);
    if (slot === undefined) return undefined;
    const { current } = slot;
    const proxies = this.#compatibility(current);
    const builds = slot.versions.map((version) => this.#build(current, version));
    const ready = builds.find((build) => build.kind === "ready");
    if (ready !== undefined) return { ...this.#withReplaced(mirrored(current, ready), slot), proxies };
    const assignment = this.#serving(slot);
    const serving = assignment && this.#usable(assignment, slot);
    const previous = serving && this.#withReplaced(serving, slot);
    const failed = builds.every((build) => build.kind === "failed") ? builds[0] : undefined;
    return { ...(failed ?? { kind: "pending" }), ...(previous && { previous }), proxies };
  }

  #withReplaced(module: ReadyModule, slot: Slot): ReadyModule {
    const builds = assignmentsOf(slot).flatMap((assignment) =>
      assignment === slot.current ? [] : (this.#usable(assignment, slot) ?? []),
    );
    const files = builds.map(({ sha256 }) => sha256);
    const replaced = builds.filter(({ sha256 }, at) => sha256 !== module.sha256 && files.indexOf(sha256) === at);
    return replaced.length === 0 ? module : { ...module, replaced };
  }

  #build({ id }: Pick<Assignment, "id">, envoyVersion: string): ModuleState {
    return this.#store.state(buildKey(id, envoyVersion)) ?? { kind: "pending" };
  }

  #isPending(assignment: Assignment, versions: readonly string[]): boolean {
    return versions.some((version) => this.#build(assignment, version).kind === "pending");
  }

  #usable(assignment: Assignment, { versions }: Slot): ReadyModule | undefined {
    const [module] = versions.flatMap((version) => usableOf(this.#build(assignment, version)) ?? []);
    if (module !== undefined) return mirrored(assignment, module);
    const [record] = versions.flatMap((version) => this.recorded(assignment.id, version) ?? []);
    const { settings } = assignment.wanted;
    return record && mirrored(assignment, { kind: "ready", ...record, isLost: true, ...(settings && { settings }) });
  }

  #compatibility(assignment: Assignment): readonly ProxyCompatibility[] {
    return (assignment.wanted.proxies ?? []).flatMap((proxy) =>
      this.#envoys.versions(proxy).flatMap((envoyVersion) => {
        const build = this.#build(assignment, envoyVersion);
        if (build.kind === "pending" && build.previous === undefined) return [];
        const ofAgent = this.#envoys
          .all(proxy)
          .find((seen) => seen.envoyVersion === envoyVersion && seen.failure?.order === assignment.id);
        const failure = build.kind === "failed" ? { reason: build.reason, message: build.message } : ofAgent?.failure;
        return { proxy, envoyVersion, ...(failure && { failure }) };
      }),
    );
  }
}

const mirrored = ({ id }: Assignment, module: Omit<ReadyModule, "source">): ReadyModule => ({
  ...module,
  source: { kind: "http", cluster: mirrorCluster, url: formatReference({ order: id, sha256: module.sha256 }) },
});

const settingsId = (file: string, { settings }: WantedModule): string => `${file}+${idOf(settings)}`;

const fileId = (key: string, { request: { kind, use, url, sha256, failOpen = false } }: WantedModule): string =>
  idOf(key, kind, use, url, sha256, failOpen);
