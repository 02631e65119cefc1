// Backpressure for the xDS server: limits the bytes that Envoys have not read yet, and disconnects stuck ones.
import type { Clock } from "../../core/lib/index.ts";

export type BackpressureOptions = {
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

export type UnreadBytesTracker = {
  readonly wrote: (bytes: number) => void;
  /** The network accepted this many bytes. */
  readonly drained: (bytes: number) => void;
  readonly close: () => void;
};

export class SendBackpressure {
  readonly #options: BackpressureOptions;
  /** Unread bytes of all clients that are not slow. */
  #unreadBytes = 0;
  readonly #slowClients = new Set<UnreadBytesTracker>();

  constructor(options: BackpressureOptions) {
    this.#options = options;
  }

  get hasRoom(): boolean {
    return this.#unreadBytes < this.#options.maxBytes;
  }

  get slow(): number {
    return this.#slowClients.size;
  }

  /** Starts to track what one client has not read yet. `onStuck` must close its connection. */
  open(onStuck: (unreadBytes: number) => void): UnreadBytesTracker {
    const { clock, slowMs, stuckMs } = this.#options;
    let unread = 0;
    let cancel: (() => void) | undefined;
    let isClosed = false;
    const addUnreadBytes = (bytes: number) => {
      unread += bytes;
      if (!this.#slowClients.has(tracker)) this.#unreadBytes += bytes;
    };
    const reportStuck = () => onStuck(unread);
    const markFast = () => {
      if (!this.#slowClients.delete(tracker)) return;
      this.#unreadBytes += unread;
    };
    const becomeSlow = () => {
      this.#unreadBytes -= unread;
      this.#slowClients.add(tracker);
      cancel = clock.after(stuckMs - slowMs, reportStuck);
      this.#options.onRoom();
    };
    const restartSlowTimer = () => {
      cancel?.();
      cancel = unread === 0 ? undefined : clock.after(slowMs, becomeSlow);
    };
    const tracker: UnreadBytesTracker = {
      wrote: (bytes) => {
        if (isClosed) return;
        addUnreadBytes(bytes);
        if (cancel === undefined) restartSlowTimer();
      },
      drained: (bytes) => {
        if (isClosed) return;
        markFast();
        addUnreadBytes(-bytes);
        restartSlowTimer();
        if (this.hasRoom) this.#options.onRoom();
      },
      close: () => {
        if (isClosed) return;
        isClosed = true;
        markFast();
        addUnreadBytes(-unread);
        restartSlowTimer();
        this.#options.onRoom();
      },
    };
    return tracker;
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

export const defaultAdsLimits: AdsLimits = {
  maxBytesUnderWay: 32 * 1024 * 1024,
  slowMs: 1_000,
  stuckMs: 120_000,
};
