// Connections between hosts. Like TCP, a connection keeps its order, and delivers what it holds when a partition ends.
import { after, type Host, now, on } from "./time.ts";

/** One direction of a connection. */
export class Pipe {
  #stalledUntilMs = 0;
  readonly #network: Network;
  readonly #from: Host;
  readonly #to: Host;
  readonly #held: { readonly dueMs: number; readonly arrive: () => void }[] = [];

  constructor(network: Network, from: Host, to: Host) {
    this.#network = network;
    this.#from = from;
    this.#to = to;
  }

  /** Runs `arrive` on the receiving host. */
  send(arrive: () => void): void {
    const dueMs = Math.max(now(), this.#stalledUntilMs) + this.#network.latencyMs();
    if (dueMs < Infinity && this.#held.push({ dueMs, arrive }) === 1) this.#wait();
  }

  /** Holds back what is sent from now on. Neither side is told. */
  stall(durationMs: number): void {
    this.#stalledUntilMs = Math.max(this.#stalledUntilMs, now() + durationMs);
  }

  #wait(): void {
    const [next] = this.#held;
    if (next === undefined) return;
    const dueMs = Math.max(next.dueMs, this.#network.cutUntilMs(this.#from, this.#to));
    on(this.#to, () =>
      after(Math.max(0, dueMs - now()), () => {
        if (this.#network.cutUntilMs(this.#from, this.#to) > now()) return this.#wait();
        this.#held.shift();
        this.#wait();
        next.arrive();
      }),
    );
  }
}

export class Network {
  readonly latencyMs: () => number;
  readonly #cuts = new Map<string, number>();

  constructor(random: () => number) {
    this.latencyMs = () => 1 + 4 * random();
  }

  /** Drops all packets between two hosts for a time. `*` stands for every host. */
  cut(one: Host, other: Host | "*", durationMs: number): void {
    const link = linkOf(one.name, other === "*" ? other : other.name);
    this.#cuts.set(link, Math.max(this.#cuts.get(link) ?? 0, now() + durationMs));
  }

  cutUntilMs({ name: one }: Host, { name: other }: Host): number {
    if (this.#cuts.size === 0) return 0;
    return Math.max(
      ...[linkOf(one, other), linkOf(one, "*"), linkOf(other, "*")].map((link) => this.#cuts.get(link) ?? 0),
    );
  }

  connect = (client: Host, server: Host): { readonly up: Pipe; readonly down: Pipe } => ({
    up: new Pipe(this, client, server),
    down: new Pipe(this, server, client),
  });
}

const linkOf = (one: string, other: string): string => (one < other ? `${one} ${other}` : `${other} ${one}`);
