import type { Clock } from "../../core/lib/index.ts";
import { awaitedFiles, Downloads, interimSuffix } from "./downloads.ts";
import { awaiting, type Have, substitutedSuffix, uncertain } from "./have.ts";
import { contains, hasCode, hasGuard, hasModule, hasNetworkModule } from "./marks.ts";
import { slotsOf, type Stages, withoutSuspects } from "./partial-routes.ts";
import type { Resource } from "./resource.ts";
import type { ResourceType } from "./resource-types.ts";
import type { StreamParts } from "./stream-parts.ts";
import { uniqueFilter } from "./varied-filter.ts";

const routeTypes = ["route", "virtualHost"] as const;

/** After about three seconds the download may have failed, and is started again. */
const patientAttempts = 6;
/** About 25 seconds. A relay sends a substitute before that. */
const guardAttempts = 11;

/**
 * Holds resources back on one stream so that no request meets half of a module:
 *
 * - A new listener gets its route table after its modules. Envoy would otherwise open it when it has rejected a filter
 *   for the download, and answer 500.
 * - A filter with a new build follows the routes, which carry its per-route configuration beside the old one's. During the
 *   download the client gets the routes without that build. Without a relay that probes, only a filter can start a
 *   download, so one goes ahead, to be rejected.
 * - A listener that drains for a changed network guard follows that guard, so that clients reconnect to the new code.
 */
export class ModuleOrder {
  readonly #clock: Clock;
  readonly #onPauseEnd: () => void;
  readonly #parts: () => StreamParts;
  readonly #downloads = new Map<ResourceType, Downloads>();
  /** Filters with modules of which the client has no version yet. */
  readonly #missing = new Set<string>();
  /** Filters with modules that the client has rejected for a download on this stream. */
  readonly #retried = new Set<string>();
  /** Files that routes lack, and whether a filter has started their download. */
  readonly #files = new Map<string, "lacking" | "downloading">();
  /** The filters with modules that the client runs, by name. */
  readonly #running = new Map<string, Resource>();
  /** Filters that the client has from an earlier stream, in a version that is not published. */
  readonly #unknown = new Set<string>();
  /** Why the client rejected the last version of a filter, by name. */
  readonly #errors = new Map<string, string>();
  /** Rejected route tables without some modules, by name. If a module is the cause, its filter is rejected next. */
  readonly #reduced = new Map<string, Resource>();
  /** Tables that the client has accepted in that form. They may have copies of running modules, and so follow changes of those. */
  readonly #incomplete = new Set<string>();

  constructor(clock: Clock, parts: () => StreamParts, onPauseEnd: () => void) {
    this.#clock = clock;
    this.#parts = parts;
    this.#onPauseEnd = onPauseEnd;
  }

  /** What to send of a resource now; undefined if it has to wait. */
  due(type: ResourceType, resource: Resource, have: Have): Resource | undefined {
    if (type === "route" && have === awaiting && this.#missesFilters()) return undefined;
    if (type === "extension" && have !== resource.version && hasModule(resource)) {
      if (have === awaiting) this.#missing.add(resource.name);
      if (this.#followsRoutes(resource) && this.#areRoutesDue()) return undefined;
      if (!this.#retried.has(resource.name)) return uniqueFilter(resource);
      return this.#downloadsOf(type).due(resource);
    }
    const reduced = type === "route" ? this.#reduced.get(resource.name) : undefined;
    const content = reduced?.version === resource.version ? reduced : resource;
    const downloads = this.#downloads.get(type);
    return downloads === undefined ? content : downloads.due(content);
  }

  /** The client has these resources from an earlier stream. */
  claimed(type: ResourceType, names: Iterable<string>): void {
    if (type === "extension") for (const name of names) this.#unknown.add(name);
  }

  /** Whether the resource needs a response of its own. */
  goesAlone(type: ResourceType, resource: Resource): boolean {
    // Envoy accepts a filter unseen if it has just rejected the same one, so a bisection would find no culprit.
    return type === "extension" ? hasCode(resource) : type === "route" && this.#reduced.has(resource.name);
  }

  /** Whether a change of this listener waits for a network guard, which its metadata names. */
  awaitsGuard(listener: Resource, have?: Have): boolean {
    if (!hasGuard(listener)) return false;
    const session = this.#parts().sessions.extension;
    // After a reconnect Envoy subscribes to listeners before filters.
    if (!session.asked) return typeof have === "string" && have.endsWith(substitutedSuffix);
    const downloads = this.#downloadsOf("extension");
    const queued = session.awaited === undefined ? [] : [...session.underWay(), ...session.behind()];
    return [...downloads.names(), ...queued].some(
      (name) =>
        downloads.attempts(name) <= guardAttempts && this.#isNeeded("extension", name) && hasGuard(listener, name),
    );
  }

  /** Returns the names of the rejected resources that get another attempt. */
  pause(type: ResourceType, error: string, rejected: readonly Resource[]): ReadonlySet<string> {
    if (type === "listener") return this.#pauseListeners(error, rejected);
    const isFilter = type === "extension";
    if (isFilter && error !== "") for (const { name } of rejected) this.#errors.set(name, error);
    const names = this.#downloadsOf(type).pause(error, rejected, (file) => !isFilter && this.#isUpcoming(file));
    if (names.size === 0 && type === "route") return this.#reduce(rejected);
    if (isFilter) for (const name of names) this.#retried.add(name);
    // A relay has postponed these routes, and gets the file itself.
    if (!isFilter && awaitedFiles(error, true).length > 0) return names;
    const isOverdue = names.values().some((name) => this.#downloadsOf(type).attempts(name) > patientAttempts);
    for (const file of awaitedFiles(error, isFilter))
      if (isFilter || isOverdue || !this.#files.has(file)) this.#files.set(file, isFilter ? "downloading" : "lacking");
    return names;
  }

  /** The client has accepted the resource, or rejected it for good. */
  done(type: ResourceType, resource: Resource, isAccepted: boolean): void {
    const { name } = resource;
    this.#downloads.get(type)?.answered(resource);
    if (type === "route" && isAccepted) this.#incomplete.delete(name);
    if (type === "route" && this.#reduced.delete(name) && isAccepted) this.#incomplete.add(name);
    if (type !== "extension") return;
    if (isAccepted && hasModule(resource)) this.#resendIncomplete();
    if (isAccepted && hasModule(resource)) this.#running.set(name, resource);
    else if (isAccepted) this.#running.delete(name);
    if (isAccepted) for (const names of [this.#unknown, this.#errors]) names.delete(name);
    this.#missing.delete(name);
    if (!this.areRoutesPostponed) this.#files.clear();
  }

  /** Whether the client still runs old routes because the new ones wait for a download. */
  get areRoutesPostponed(): boolean {
    return routeTypes.some((type) => this.#isPostponed(type));
  }

  /** Whether any resource waits for a download. */
  get isDownloading(): boolean {
    return this.#downloads.keys().some((type) => this.#isPostponed(type));
  }

  /** Whether the client still runs old routes or listeners, which may need clusters that the new ones do not. */
  get isHoldingBack(): boolean {
    const { snapshot, sessions } = this.#parts();
    const listeners = sessions.listener.behind().map((name) => snapshot.get("listener", name));
    return (
      this.areRoutesPostponed ||
      this.#isPostponed("listener") ||
      this.#missesFilters() ||
      listeners.some((listener) => listener !== undefined && this.awaitsGuard(listener))
    );
  }

  close(): void {
    for (const downloads of this.#downloads.values()) downloads.close();
  }

  /** Envoy 1.40 builds a changed listener with the last filters that it got, even if it rejected them. That is not the listener's fault. */
  #pauseListeners(error: string, rejected: readonly Resource[]): ReadonlySet<string> {
    const isOfFilter =
      awaitedFiles(error, true).length > 0 || this.#errors.values().some((each) => error.includes(each));
    const words = new Set(isOfFilter ? error.split(/\s/) : []);
    const listeners = rejected.filter(({ name }) => words.has(`${name}:`));
    for (const listener of listeners) this.#downloadsOf("listener").retry(listener);
    return new Set(listeners.map(({ name }) => name));
  }

  #resendIncomplete(): void {
    const session = this.#parts().sessions.route;
    for (const name of this.#incomplete)
      if (session.wants(name) && !session.awaits(name)) session.know(name, uncertain);
    this.#incomplete.clear();
  }

  #isPostponed(type: ResourceType): boolean {
    const names = this.#downloads.get(type)?.names();
    return names?.some((name) => this.#isNeeded(type, name)) === true;
  }

  #reduce(rejected: readonly Resource[]): ReadonlySet<string> {
    const tables = rejected
      .filter((table) => hasModule(table) && !table.version.endsWith(interimSuffix))
      // One of several tables may be valid, so it is sent alone first.
      .flatMap((table) => (rejected.length > 1 ? table : (withoutSuspects(table, this.#stages()) ?? [])));
    for (const table of tables) this.#reduced.set(table.name, table);
    return new Set(tables.map(({ name }) => name));
  }

  #stages(): Stages {
    const { snapshot, view, sessions } = this.#parts();
    const names = [...sessions.extension.names];
    const running = names.flatMap((name) => this.#running.get(name) ?? []);
    const upcoming = names.flatMap((name) => [snapshot.get("extension", name), view.hidden("extension", name)]);
    const all = [...running, ...sessions.extension.resourcesUnderWay(), ...upcoming].filter(
      (each) => each !== undefined,
    );
    return { running, all: names.some((name) => this.#unknown.has(name)) ? undefined : all };
  }

  /** Whether only filters that the client has yet to get need the file. */
  #isUpcoming(file: string): boolean {
    const { snapshot, sessions } = this.#parts();
    const needsFile = (filter: Resource | undefined) => filter !== undefined && contains(filter, file);
    const outstanding = [...sessions.extension.behind(), ...sessions.extension.underWay()];
    return (
      !this.#running.values().some(needsFile) && outstanding.some((name) => needsFile(snapshot.get("extension", name)))
    );
  }

  #followsRoutes(filter: Resource): boolean {
    return (
      !this.#missing.has(filter.name) &&
      !hasNetworkModule(filter) &&
      this.#hasNewBuild(filter) &&
      !this.#startsDownload(filter)
    );
  }

  /** Other changes precede the routes, so that a module keeps its overrides until it is removed. */
  #hasNewBuild(filter: Resource): boolean {
    const running = this.#running.get(filter.name);
    return running === undefined || slotsOf(filter).some(({ name }) => !contains(running, name));
  }

  #startsDownload(filter: Resource): boolean {
    return this.#files.entries().some(([file, state]) => state === "lacking" && contains(filter, file));
  }

  #missesFilters(): boolean {
    const { snapshot, sessions } = this.#parts();
    // These are still queued behind another response.
    for (const name of sessions.extension.behind()) {
      const filter = snapshot.get("extension", name);
      if (filter !== undefined && sessions.extension.awaits(name) && hasModule(filter)) return true;
    }
    return this.#missing.values().some((name) => this.#isNeeded("extension", name));
  }

  #areRoutesDue(): boolean {
    const { step = "make" } = this.#parts().rollouts;
    return step !== "make" || this.areRoutesPostponed;
  }

  #isNeeded(type: ResourceType, name: string): boolean {
    const { snapshot, sessions } = this.#parts();
    return snapshot.get(type, name) !== undefined && sessions[type].isOutstanding(name);
  }

  #downloadsOf(type: ResourceType): Downloads {
    const downloads = this.#downloads.get(type) ?? new Downloads(this.#clock, this.#onPauseEnd);
    this.#downloads.set(type, downloads);
    return downloads;
  }
}
