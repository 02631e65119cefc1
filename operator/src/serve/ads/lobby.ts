import type { Clock } from "../../core/lib/index.ts";
import type { Call } from "./grpc/index.ts";

export const lobbySeats = 32;

/** A client that has not sent its first request in this time gives up its seat, and is still read. */
export const seatMs = 1_000;

type Newcomer = Pick<Call, "pause" | "resume">;

/**
 * Limits how many new calls are read at once. A reconnecting Envoy lists all of its resources, so the requests of a
 * thousand would take hundreds of MiB while they wait to be served. Flow control keeps them with the clients.
 */
export class Lobby {
  readonly #clock: Clock;
  /** Each with the function that cancels its timer. */
  readonly #seated = new Map<Newcomer, () => void>();
  readonly #paused = new Set<Newcomer>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  enter(call: Newcomer): void {
    if (this.#seated.size < lobbySeats) return this.#seat(call);
    call.pause();
    this.#paused.add(call);
  }

  /** The call's first request has arrived, so it keeps its seat until it leaves. */
  heard(call: Newcomer): void {
    this.#seated.get(call)?.();
  }

  leave(call: Newcomer): void {
    this.heard(call);
    this.#paused.delete(call);
    const [next] = this.#paused;
    if (!this.#seated.delete(call) || next === undefined) return;
    this.#paused.delete(next);
    this.#seat(next);
    next.resume();
  }

  #seat(call: Newcomer): void {
    const cancel = this.#clock.after(seatMs, () => this.leave(call));
    this.#seated.set(call, cancel);
  }
}
