// Orders the xDS updates of one Envoy. To reveal a resource is to let the stream send its new content.
import type { Clock, Logger } from "../../core/lib/index.ts";
import type { XdsResource } from "./resource.ts";
import { routeTableOf } from "./snapshot.ts";
import { type ResourceType, resourceTypes, type RolloutStep, rolloutSteps, typeTraits } from "./resource-types.ts";

/** What a rollout needs of its stream. */
export type RolloutTarget = {
  readonly contentOf: (type: ResourceType, name: string) => XdsResource | undefined;
  readonly reveal: (type: ResourceType, name: string, content: XdsResource | undefined) => void;
  /** Whether the resource was not published before the changes that wait for a rollout. */
  readonly isNew: (type: ResourceType, name: string) => boolean;
  /** Removes clusters, or calls `Rollouts.retire` again if they are still needed. */
  readonly removeClusters: (clusters: ReadonlySet<string>) => void;
  readonly sendDue: () => void;
  /** These two call the methods of the same name in the type's `TypeSession`. */
  readonly lastDue: (type: ResourceType) => number;
  readonly isAcknowledged: (type: ResourceType, response: number) => boolean;
  /** Clusters that wait for their endpoints. */
  readonly warming: ReadonlySet<string>;
  /** The grace period of an unused cluster that has one of its own. */
  readonly graceOf: (cluster: string) => number | undefined;
};

export type RolloutOptions = {
  readonly clock: Clock;
  readonly logger: Logger;
  /** How long a step waits for the client's ACKs before the next one starts. */
  readonly stepTimeoutMs: number;
  /** How long clusters are kept after their last route, for requests that are still running. */
  readonly graceMs: number;
};

/** The longest delay between two rollouts. */
const maxRolloutPauseMs = 250;

type RunningRollout = {
  /**
   * Set for the first rollout of a stream, which sends no resource of a type before that type's step. Later rollouts
   * hold back only the resources that have changed.
   */
  readonly isFirst: boolean;
  step: RolloutStep;
  /** The changes that the rollout reveals, with their content when it started. */
  readonly contents: ReadonlyMap<ResourceType, ReadonlyMap<string, XdsResource | undefined>>;
  /** Clusters that no route needs after this rollout. */
  readonly unused: Set<string>;
  /** Clusters of earlier rollouts whose grace period ended during this one. */
  readonly expired: Set<string>;
  /** For each type, the response whose ACK or NACK the step waits for. Filled when the step first checks for them. */
  awaited: Map<ResourceType, number>;
  /** Clusters whose endpoints the step waits for; undefined until the client has acknowledged the step's responses. */
  warming: Set<string> | undefined;
  /** When the step after `make` began. The time from then on decides the delay after the rollout. */
  routesSince: number | undefined;
  timedOut: boolean;
};

const startRollout = (start: Pick<RunningRollout, "isFirst" | "contents" | "unused">): RunningRollout => ({
  ...start,
  step: "make",
  expired: new Set(),
  awaited: new Map(),
  warming: undefined,
  routesSince: undefined,
  timedOut: false,
});

/**
 * Sends changes to a client in an order that never breaks traffic ("make before break").
 *
 * Clusters, endpoints and secrets are sent at once. When the client has them, the other changes follow step by step: filters, listeners, route
 * tables, virtual hosts; unused clusters are removed last. Changes published meanwhile wait for the next rollout, which takes the
 * latest state. So each rollout is consistent, and frequent changes cannot starve it.
 *
 * Envoy processes routes and endpoints on one thread, and one changed route costs as much as its whole table. So rollouts pause for as
 * long as the client needed for the last routes, which leaves it time for endpoints.
 */
export class Rollouts {
  readonly #target: RolloutTarget;
  readonly #options: RolloutOptions;
  #current: RunningRollout | undefined;
  readonly #pendingChanges = new Map<ResourceType, Set<string>>();
  #unusedClusters = new Set<string>();
  /** Clusters in their grace period, with the function that stops its timer. */
  readonly #gracePeriods = new Map<Set<string>, () => void>();
  #cancelDeadline: (() => void) | undefined;
  #finishedCount = 0;
  #delayUntil = 0;
  #cancelDelay: (() => void) | undefined;

  constructor(target: RolloutTarget, options: RolloutOptions) {
    this.#target = target;
    this.#options = options;
    this.#current = startRollout({ isFirst: true, contents: new Map(), unused: new Set() });
  }

  /** Whether responses of this type may be sent. */
  maySend(type: ResourceType): boolean {
    return (
      this.#current === undefined ||
      !this.#current.isFirst ||
      rolloutSteps.indexOf(typeTraits[type].step) <= rolloutSteps.indexOf(this.#current.step)
    );
  }

  /** The current step; undefined when no rollout is running. */
  get step(): RolloutStep | undefined {
    return this.#current?.step;
  }

  /** Returns a function that tells whether all changes so far have been rolled out. */
  barrier(): () => boolean {
    const requiredCount =
      this.#finishedCount + Number(this.#current !== undefined) + Number(this.#pendingChanges.size > 0);
    return () => this.#finishedCount >= requiredCount;
  }

  /** Adds a changed resource to the next rollout. */
  changed(type: ResourceType, name: string): void {
    const names = this.#pendingChanges.get(type);
    if (names === undefined) this.#pendingChanges.set(type, new Set([name]));
    else names.add(name);
  }

  /** Removes a cluster after the next rollout and its grace period. */
  retire(cluster: string): void {
    // A new stream sends all routes in its first rollout, so the cluster can go after that one.
    if (this.#current?.isFirst && this.#current.step === "make") this.#current.unused.add(cluster);
    else this.#unusedClusters.add(cluster);
  }

  /** Keeps a cluster that is needed again. */
  keep(cluster: string): void {
    this.#unusedClusters.delete(cluster);
    this.#current?.unused.delete(cluster);
    this.#current?.expired.delete(cluster);
    for (const clusters of this.#gracePeriods.keys()) clusters.delete(cluster);
  }

  /**
   * Call it when the client has subscribed to resources. If they are endpoints or secrets, new clusters need them to
   * finish warming, so the step `make` also waits for the response with them.
   */
  asked(type: ResourceType): void {
    if (this.#current?.step === "make" && typeTraits[type].step === "make") this.#current.awaited.delete(type);
  }

  /** Sends what is due and advances as far as the client's ACKs allow. */
  run(): void {
    this.#target.sendDue();
    while (this.#current !== undefined || this.#startNextRollout()) {
      if (!this.#isStepDone()) return this.#startDeadline();
      this.#advanceStep();
      this.#target.sendDue();
    }
  }

  close(): void {
    this.#stopDeadline();
    for (const cancel of this.#gracePeriods.values()) cancel();
    this.#gracePeriods.clear();
    this.#cancelDelay?.();
    this.#current = undefined;
  }

  #startNextRollout(): boolean {
    if ((this.#pendingChanges.size === 0 && this.#unusedClusters.size === 0) || this.#isDelayed()) return false;
    const contents = new Map<ResourceType, ReadonlyMap<string, XdsResource | undefined>>();
    for (const [type, names] of this.#pendingChanges)
      contents.set(type, new Map([...names].map((name) => [name, this.#target.contentOf(type, name)])));
    this.#pendingChanges.clear();
    const unused = this.#unusedClusters;
    this.#unusedClusters = new Set();
    this.#current = startRollout({ isFirst: false, contents, unused });
    return true;
  }

  #now(): number {
    return this.#options.clock.now?.() ?? 0;
  }

  #isDelayed(): boolean {
    const delayMs = this.#delayUntil - this.#now();
    if (delayMs <= 0) return false;
    this.#cancelDelay ??= this.#options.clock.after(delayMs, () => {
      this.#cancelDelay = undefined;
      this.run();
    });
    return true;
  }

  /** Whether the client has acknowledged every response that the step waits for. */
  #isStepDone(): boolean {
    const current = this.#current;
    if (current === undefined) return true;
    for (const type of resourceTypes) {
      if (typeTraits[type].step !== current.step) continue;
      const response = current.awaited.get(type) ?? this.#responseToAwait(current, type);
      current.awaited.set(type, response);
      if (!this.#target.isAcknowledged(type, response)) return false;
    }
    return current.step !== "make" || this.#areClustersWarm(current);
  }

  #responseToAwait(current: RunningRollout, type: ResourceType): number {
    // Usually a step waits for ACKs only if this rollout has changed the type. It waits for all responses if routes are
    // about to use new clusters, or if clusters are about to be removed.
    const mustAwaitAck =
      current.isFirst || current.step === "make" || current.unused.size > 0 || current.contents.has(type);
    return mustAwaitAck ? this.#target.lastDue(type) : 0;
  }

  #areClustersWarm(current: RunningRollout): boolean {
    current.warming ??= new Set(this.#target.warming);
    for (const name of current.warming) {
      if (this.#target.warming.has(name)) return false;
      current.warming.delete(name);
    }
    return true;
  }

  #advanceStep(): void {
    const current = this.#current;
    if (current === undefined) return;
    this.#stopDeadline();
    const next = rolloutSteps[rolloutSteps.indexOf(current.step) + 1];
    if (next === undefined) return this.#finish(current);
    current.step = next;
    current.awaited = new Map();
    current.routesSince ??= this.#now();
    if (next === "listen") this.#revealNewTables(current);
    for (const [type, contents] of current.contents)
      if (typeTraits[type].step === next)
        for (const [name, content] of contents) this.#target.reveal(type, name, content);
  }

  /** Sends new route tables before the listeners that switch to them: the client may have an old version. */
  #revealNewTables({ contents }: RunningRollout): void {
    const tables = new Set<string>();
    for (const [name, content] of contents.get("route") ?? []) {
      if (!this.#target.isNew("route", name)) continue;
      tables.add(name);
      this.#target.reveal("route", name, content);
    }
    for (const [name, content] of contents.get("virtualHost") ?? [])
      if (tables.has(routeTableOf(name))) this.#target.reveal("virtualHost", name, content);
  }

  #finish(current: RunningRollout): void {
    this.#current = undefined;
    this.#finishedCount++;
    const { unused, expired, routesSince } = current;
    const now = this.#now();
    if (!current.isFirst) this.#delayUntil = now + Math.min(now - (routesSince ?? now), maxRolloutPauseMs);
    // After a timeout, the client may still have routes to these clusters, so the next rollout removes them.
    if (current.timedOut) for (const cluster of [...unused, ...expired]) this.#unusedClusters.add(cluster);
    else {
      if (expired.size > 0) this.#target.removeClusters(expired);
      const byGrace = Map.groupBy(unused, (cluster) => this.#target.graceOf(cluster) ?? this.#options.graceMs);
      for (const [graceMs, clusters] of byGrace) this.#startGracePeriod(new Set(clusters), graceMs);
    }
  }

  #startGracePeriod(clusters: Set<string>, graceMs: number): void {
    const cancel = this.#options.clock.after(graceMs, () => {
      this.#gracePeriods.delete(clusters);
      // If a rollout is running, remove the clusters only after it: it may switch a listener to an old route table that
      // still uses them.
      if (this.#current === undefined) this.#target.removeClusters(clusters);
      else for (const cluster of clusters) this.#current.expired.add(cluster);
      this.run();
    });
    this.#gracePeriods.set(clusters, cancel);
  }

  /** Continues without the client's ACKs after `stepTimeoutMs`. */
  #startDeadline(): void {
    this.#cancelDeadline ??= this.#options.clock.after(this.#options.stepTimeoutMs, () => {
      const current = this.#current;
      if (current === undefined) return;
      current.timedOut = true;
      this.#options.logger.warn(
        {
          step: current.step,
          waitedMs: this.#options.stepTimeoutMs,
          clusters: [...(current.warming ?? [])].slice(0, 5),
        },
        "Envoy has not answered in time; continuing without it",
      );
      this.#advanceStep();
      this.run();
    });
  }

  #stopDeadline(): void {
    this.#cancelDeadline?.();
    this.#cancelDeadline = undefined;
  }
}
