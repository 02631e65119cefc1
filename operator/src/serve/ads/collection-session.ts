// Serves scoped routes (SRDS) to one Envoy. An xdstp collection holds the scopes of a listener (its members).
import type { Collections } from "../../core/envoy-facts/index.ts";
import type { Logger } from "../../core/lib/index.ts";
import type { DeltaRequest } from "./request.ts";
import type { XdsResource } from "./resource.ts";
import type { Snapshot } from "./snapshot.ts";

export type CollectionOptions = Collections & { readonly deliver: (members: readonly XdsResource[]) => void };

/** Answers each subscription once. An Envoy that reconnects gets its members again, and ignores those that it has. */
export class CollectionSession {
  readonly #options: CollectionOptions;
  readonly #snapshot: Pick<Snapshot, "get">;
  readonly #logger: Logger;
  /** The first route table of each collection that waits for its response. */
  readonly #unanswered = new Map<string, string>();

  constructor(options: CollectionOptions, snapshot: Pick<Snapshot, "get">, logger: Logger) {
    this.#options = options;
    this.#snapshot = snapshot;
    this.#logger = logger;
  }

  /** Processes a request if it is about collections, and returns whether it is. */
  receive({ typeUrl, subscribe, unsubscribe, error }: DeltaRequest): boolean {
    if (typeUrl !== this.#options.typeUrl) return false;
    if (error !== undefined) this.#logger.warn({ envoy: error }, "Envoy rejected a collection");
    for (const collection of unsubscribe) this.#unanswered.delete(collection);
    for (const collection of subscribe) this.#unanswered.set(collection, this.#options.firstTableOf(collection));
    return true;
  }

  sendDue(): void {
    for (const [collection, table] of this.#unanswered) {
      if (this.#snapshot.get("route", table) === undefined) continue;
      this.#unanswered.delete(collection);
      this.#options.deliver(this.#options.membersOf(collection));
    }
  }
}
