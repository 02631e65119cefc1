import type { Socket } from "node:net";

/**
 * Connections accepted in one turn of the event loop. A TLS handshake takes a millisecond of CPU, so a thousand at once
 * would block everything else for a second.
 */
const acceptsPerTurn = 4;

/** Accepts paused connections a few at a time. */
export class AcceptPacer {
  readonly #accept: (socket: Socket) => void;
  readonly #waiting = new Set<Socket>();
  #isScheduled = false;

  constructor(accept: (socket: Socket) => void) {
    this.#accept = accept;
  }

  add(socket: Socket): void {
    // The connection may break while it waits.
    socket.on("error", ignore);
    this.#waiting.add(socket);
    this.#schedule();
  }

  /** Closes all waiting connections. */
  close(): void {
    for (const socket of this.#waiting) socket.destroy();
    this.#waiting.clear();
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    setImmediate(() => this.#acceptBatch());
  }

  #acceptBatch(): void {
    this.#isScheduled = false;
    let taken = 0;
    for (const socket of this.#waiting) {
      if (taken++ === acceptsPerTurn) return this.#schedule();
      this.#waiting.delete(socket);
      if (socket.destroyed) continue;
      this.#accept(socket);
      socket.resume();
    }
  }
}

const ignore = (): void => undefined;
