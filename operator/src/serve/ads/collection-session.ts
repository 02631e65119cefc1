// Serves scoped routes (SRDS) to one Envoy, and switches a listener between two layouts of its routes: one whole route
// table, or several tables that each have a part. An xdstp collection holds the listener's scopes (its members). A
// loader is a temporary scope whose only job is to make Envoy fetch a route table in advance.
import type { CollectionLayout, Collections } from "../../core/envoy-facts/index.ts";
import type { Logger } from "../../core/lib/index.ts";
import type { DeltaRequest } from "./request.ts";
import type { AppliedChange, XdsResource } from "./resource.ts";

export type CollectionOptions = Collections & {
  /** Sends a response and returns its nonce. */
  readonly deliver: (resources: readonly XdsResource[], removed: readonly string[]) => string;
};

type CollectionSessionOptions = CollectionOptions & {
  readonly logger: Logger;
  readonly published: (table: string) => XdsResource | undefined;
  readonly isSubscribed: (table: string) => boolean;
  /** Whether the client can route requests by this table. */
  readonly isLoaded: (table: string) => boolean;
};

type CollectionSubscription = {
  /** The layout that the client has, by its first table, or `unknown`. Undefined until the client has members. */
  readonly layout: string | undefined;
  /** The names of the loaders that the client may have. */
  readonly leftovers: readonly string[];
  /** The nonce of the response with the loaders of the other layout. */
  readonly loading?: string;
};

/**
 * Switches layouts without downtime. Envoy returns 404 while a member names a route table that it lacks, so it first
 * gets loaders, and the members change only after their ACK. Until then the earlier tables are kept up to date.
 */
export class CollectionSession {
  readonly #options: CollectionSessionOptions;
  readonly #subscriptions = new Map<string, CollectionSubscription>();
  /** The collections that may need a response. */
  readonly #dueCollections = new Set<string>();
  /** The nonces of loaders without an ACK. Until then, the client may still be dropping their tables. */
  readonly #unackedLoaderNonces = new Set<string>();
  /** The collections that the client has from an earlier connection. Undefined after `resume`. */
  #fromEarlierConnection: Set<string> | undefined = new Set();

  constructor(options: CollectionSessionOptions) {
    this.#options = options;
  }

  /** Processes a request if it is about collections, and returns whether it is. */
  receive(request: DeltaRequest): boolean {
    if (request.typeUrl !== this.#options.typeUrl) return false;
    const { subscribe, unsubscribe, nonce, error } = request;
    if (error !== undefined) this.#options.logger.warn({ envoy: error }, "Envoy rejected a collection");
    this.#unackedLoaderNonces.delete(nonce);
    for (const collection of unsubscribe) {
      this.#subscriptions.delete(collection);
      this.#fromEarlierConnection?.delete(collection);
    }
    for (const collection of subscribe) {
      if (this.#fromEarlierConnection) this.#fromEarlierConnection.add(collection);
      else this.#subscribe(collection, []);
    }
    return true;
  }

  /**
   * Call it when the client has acknowledged a response of any type, since it has repeated all its subscriptions by
   * then. An Envoy that reconnects does not list the members that it has, but the route tables that it subscribes to
   * show them.
   */
  resume(): void {
    const { layoutsOf, isSubscribed } = this.#options;
    for (const collection of this.#fromEarlierConnection ?? [])
      this.#subscribe(
        collection,
        layoutsOf(collection).filter(({ tables }) => tables.some(isSubscribed)),
      );
    this.#fromEarlierConnection = undefined;
  }

  /** A client that uses the tables of both layouts was interrupted while it switched between them. */
  #subscribe(collection: string, layoutsInUse: readonly CollectionLayout[]): void {
    this.#subscriptions.set(
      collection,
      layoutsInUse.length > 1
        ? { layout: "unknown", leftovers: layoutsInUse.flatMap(({ loaders }) => namesOf(loaders())) }
        : { layout: layoutsInUse[0]?.tables[0], leftovers: [] },
    );
    this.#dueCollections.add(collection);
  }

  /** Only a route table that is added, removed or starts to drain can change a layout. */
  changed({ type, name, before, after }: AppliedChange): void {
    if (type !== "route" || (before && after && before.isDraining === after.isDraining)) return;
    const collection = this.#options.collectionWith(name);
    if (collection !== undefined) this.#dueCollections.add(collection);
  }

  sendDue(): void {
    for (const collection of this.#dueCollections)
      if (this.#advanceLayoutSwitch(collection) === "done") this.#dueCollections.delete(collection);
  }

  #advanceLayoutSwitch(collection: string): "done" | "waiting" {
    const subscription = this.#subscriptions.get(collection);
    const desiredLayout = subscription && this.#desiredLayout(collection, subscription);
    if (subscription === undefined || desiredLayout === undefined) return "done";
    const { deliver, isLoaded } = this.#options;
    const { layout, leftovers: loaderNames, loading: loaderNonce } = subscription;
    const [firstTable] = desiredLayout.tables;
    if (layout === firstTable && loaderNames.length === 0) return "done";
    if (layout !== firstTable && layout !== undefined) {
      if (loaderNonce === undefined) {
        const loaders = desiredLayout.loaders();
        const nonce = deliver(loaders, []);
        this.#unackedLoaderNonces.add(nonce);
        this.#subscriptions.set(collection, {
          layout,
          leftovers: [...loaderNames, ...namesOf(loaders)],
          loading: nonce,
        });
        return "waiting";
      }
      if (this.#unackedLoaderNonces.has(loaderNonce) || !desiredLayout.tables.every(isLoaded)) return "waiting";
    }
    deliver(desiredLayout.members(), [...new Set(loaderNames)]);
    this.#subscriptions.set(collection, { layout: firstTable, leftovers: [] });
    return "done";
  }

  /** If all tables have been removed, a client keeps its layout, and a new subscriber gets one whose tables still drain. */
  #desiredLayout(collection: string, { layout }: CollectionSubscription): CollectionLayout | undefined {
    const { layoutsOf, published } = this.#options;
    const publishedLayouts = layoutsOf(collection).filter(({ tables }) => tables.every((table) => published(table)));
    const current = publishedLayouts.find(({ tables }) => !tables.some((table) => published(table)?.isDraining));
    return current ?? (layout === undefined ? publishedLayouts[0] : undefined);
  }
}

const namesOf = (resources: readonly XdsResource[]): readonly string[] => resources.map(({ name }) => name);
