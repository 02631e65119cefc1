// Backpressure for the xDS server: limits the bytes that Envoys have not read yet, and disconnects stuck ones.
import type { Clock } from "../../core/lib/index.ts";

export type OutflowOptions = {
  readonly clock: Clock;
  /** Sending stops while this many bytes are unread, so that a thousand new clients are served in turn. */
  readonly maxBytes: number;
  /** A client that has read nothing for this time is slow: its bytes no longer hold up other clients. */
  readonly slowMs: number;
  /** A client that has read nothing for this time is disconnected. */
  readonly stuckMs: number;
  /** Called when sending may continue. */
  readonly onRoom: () => void;
};

export type ClientPipe = {
  readonly wrote: (bytes: number) => void;
  /** The network accepted this many bytes. */
  readonly drained: (bytes: number) => void;
  readonly close: () => void;
};

export class Outflow {
  readonly #options: OutflowOptions;
  /** Unread bytes of all clients that are not slow. */
  #bytes = 0;
  readonly #slow = new Set<ClientPipe>();

  constructor(options: OutflowOptions) {
    this.#options = options;
  }

  get hasRoom(): boolean {
    return this.#bytes < this.#options.maxBytes;
  }

  get slow(): number {
    return this.#slow.size;
  }

  /** Starts to track what one client has not read yet. `onStuck` must close its connection. */
  open(onStuck: (unreadBytes: number) => void): ClientPipe {
    const { clock, slowMs, stuckMs } = this.#options;
    let unread = 0;
    let cancel: (() => void) | undefined;
    let isClosed = false;
    const count = (bytes: number) => {
      unread += bytes;
      if (!this.#slow.has(pipe)) this.#bytes += bytes;
    };
    const stuck = () => onStuck(unread);
    const markFast = () => {
      if (!this.#slow.delete(pipe)) return;
      this.#bytes += unread;
    };
    const becomeSlow = () => {
      this.#bytes -= unread;
      this.#slow.add(pipe);
      cancel = clock.after(stuckMs - slowMs, stuck);
      this.#options.onRoom();
    };
    const watch = () => {
      cancel?.();
      cancel = unread === 0 ? undefined : clock.after(slowMs, becomeSlow);
    };
    const pipe: ClientPipe = {
      wrote: (bytes) => {
        if (isClosed) return;
        count(bytes);
        if (cancel === undefined) watch();
      },
      drained: (bytes) => {
        if (isClosed) return;
        markFast();
        count(-bytes);
        watch();
        if (this.hasRoom) this.#options.onRoom();
      },
      close: () => {
        if (isClosed) return;
        isClosed = true;
        markFast();
        count(-unread);
        watch();
        this.#options.onRoom();
      },
    };
    return pipe;
  }
}

export type AdsLimits = {
  /** Sending pauses while clients, except slow ones, have this many bytes unread. Default: 32 MiB. */
  readonly maxBytesUnderWay: number;
  /** A client that has read nothing for this time no longer holds up others. Default: 1,000. */
  readonly slowMs: number;
  /** A client that has read nothing for this time is disconnected. Default: 120,000. */
  readonly stuckMs: number;
};

export const defaultLimits: AdsLimits = {
  maxBytesUnderWay: 32 * 1024 * 1024,
  slowMs: 1_000,
  stuckMs: 120_000,
};
