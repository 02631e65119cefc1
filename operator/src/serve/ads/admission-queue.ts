// Admission control for new xDS streams.
import type { Clock } from "../../core/lib/index.ts";
import type { GrpcCall } from "./grpc/index.ts";

export const maxReadingCalls = 32;

/** A client that has not sent its first request in this time gives up its slot, and is still read. */
export const firstRequestTimeoutMs = 1_000;

type NewCall = Pick<GrpcCall, "pause" | "resume">;

/**
 * Limits how many new calls are read at once. A reconnecting Envoy lists all of its resources, so the requests of a
 * thousand would take hundreds of MiB while they wait to be served. Flow control keeps them with the clients.
 */
export class AdmissionQueue {
  readonly #clock: Clock;
  /** Each with the function that cancels its timer. */
  readonly #readingCalls = new Map<NewCall, () => void>();
  readonly #paused = new Set<NewCall>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  enter(call: NewCall): void {
    if (this.#readingCalls.size < maxReadingCalls) return this.#grantSlot(call);
    call.pause();
    this.#paused.add(call);
  }

  /** The call's first request has arrived, so its timeout ends, and it keeps its slot until it leaves. */
  heard(call: NewCall): void {
    this.#readingCalls.get(call)?.();
  }

  leave(call: NewCall): void {
    this.heard(call);
    this.#paused.delete(call);
    const [next] = this.#paused;
    if (!this.#readingCalls.delete(call) || next === undefined) return;
    this.#paused.delete(next);
    this.#grantSlot(next);
    next.resume();
  }

  #grantSlot(call: NewCall): void {
    const cancel = this.#clock.after(firstRequestTimeoutMs, () => this.leave(call));
    this.#readingCalls.set(call, cancel);
  }
}
