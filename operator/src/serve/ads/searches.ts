// Coordinates the bisection of NACKed xDS responses among the Envoys (clients) that share one configuration (proxy).
import type { Clock } from "../../core/lib/index.ts";
import type { ResourceType } from "./resource-types.ts";

export type RunningBisection = { readonly isOver: boolean };

export type OwnedBisection = RunningBisection & { readonly end: () => void };

/**
 * The running bisection (search) of each resource type. Only one client of a proxy searches; the others that reject the
 * same response wait for its result, because otherwise each of a thousand clients would get the bad resource again and
 * again.
 */
export class BisectionCoordinator {
  readonly #clock: Clock;
  readonly #timeoutMs: number;
  readonly #onOver: () => void;
  readonly #running = new Map<ResourceType, RunningBisection>();

  /**
   * A search ends after `timeoutMs` at the latest, since its client may never respond. `onOver` is then called, as at
   * any other end, and must let the waiting streams continue.
   */
  constructor(clock: Clock, timeoutMs: number, onOver: () => void) {
    this.#clock = clock;
    this.#timeoutMs = timeoutMs;
    this.#onOver = onOver;
  }

  running(type: ResourceType): RunningBisection | undefined {
    return this.#running.get(type);
  }

  begin(type: ResourceType): OwnedBisection {
    const search = { isOver: false, end: () => this.#end(type, search, cancel) };
    const cancel = this.#clock.after(this.#timeoutMs, search.end);
    if (!this.#running.has(type)) this.#running.set(type, search);
    return search;
  }

  #end(type: ResourceType, search: { isOver: boolean }, cancel: () => void): void {
    if (search.isOver) return;
    search.isOver = true;
    cancel();
    if (this.#running.get(type) !== search) return;
    this.#running.delete(type);
    this.#onOver();
  }
}
