import { SharedResponseEncoder } from "./fanout.ts";
import { PublicationQueue } from "./publications.ts";
import { RejectedResources, type ResourceRejection } from "./rejections.ts";
import type { ResourceChange, XdsAck, XdsResource } from "./resource.ts";
import type { ResourceType } from "./resource-types.ts";
import type { BisectionCoordinator } from "./searches.ts";
import { Snapshot } from "./snapshot.ts";
import type { AdsStream } from "./stream.ts";

/** The types for which a NACK causes a state, such as an error in a status, that only a later ACK clears. */
const typesNeedingAck: ReadonlySet<ResourceType> = new Set(["cluster", "endpoint", "secret", "listener"]);

/**
 * One xDS snapshot, with its NACKed resources and the streams of all Envoys that are authorized for it. In this folder,
 * "proxy" means this, and "client" a single Envoy.
 */
export class ProxyStreams {
  readonly key: string;
  readonly snapshot = new Snapshot();
  readonly rejections = new RejectedResources();
  readonly fanout: SharedResponseEncoder;
  readonly searches: BisectionCoordinator;
  readonly publications = new PublicationQueue();
  readonly streams = new Set<AdsStream>();

  constructor(key: string, nextSerial: () => number, createSearches: (proxy: ProxyStreams) => BisectionCoordinator) {
    this.key = key;
    this.fanout = new SharedResponseEncoder(nextSerial);
    this.searches = createSearches(this);
  }

  /**
   * Applies changes; the caller then runs the streams. Returns undefined if nothing changed. Otherwise it returns the
   * stored ACKs and NACKs of those changes whose content was rejected before, or was the last to be accepted. Such
   * content is not sent again, so no client would report it.
   */
  apply(changes: readonly ResourceChange[]): readonly XdsAck[] | undefined {
    const isFirstPublication = !this.snapshot.published;
    const applied = this.snapshot.apply(changes);
    if (applied.length === 0 && !isFirstPublication) return undefined;
    this.publications.add(applied);
    return applied.flatMap(({ type, after, good: lastAcked }): XdsAck[] => {
      if (after === undefined) return [];
      const rejection = this.rejections.get(type, after);
      if (rejection !== undefined) return [this.#toNackReport(rejection)];
      if (after.version !== lastAcked?.version || !typesNeedingAck.has(type)) return [];
      return [{ kind: "accepted", proxy: this.key, type, resources: [nameAndVersion(after)], message: "" }];
    });
  }

  /** Records that a client rejected a resource. Returns undefined if that was known. */
  reject(type: ResourceType, resource: XdsResource, message: string): XdsAck | undefined {
    if (this.rejections.has(type, resource)) return undefined;
    // Other clients may have accepted this version, so each stream must check again what its client should have.
    for (const stream of this.streams) stream.reconsider(type, resource.name);
    this.rejections.add(type, resource, message);
    return this.#toNackReport({ type, name: resource.name, version: resource.version, message });
  }

  /** Records an ACK. Returns the resources that another client had rejected, as for a port in use on one node. */
  accept(type: ResourceType, resources: readonly XdsResource[]): readonly XdsResource[] {
    return this.rejections.size === 0 ? [] : resources.filter((resource) => this.#clearRejection(type, resource));
  }

  /** Forgets that the current content of a resource was rejected. */
  retry(type: ResourceType, name: string): void {
    const resource = this.snapshot.get(type, name);
    if (resource !== undefined) this.#clearRejection(type, resource);
  }

  /** The resources whose current content is rejected. */
  rejected(): readonly ResourceRejection[] {
    return [...this.rejections.all()].filter(
      ({ type, name, version }) => this.snapshot.get(type, name)?.version === version,
    );
  }

  #clearRejection(type: ResourceType, resource: XdsResource): boolean {
    if (!this.rejections.has(type, resource)) return false;
    for (const stream of this.streams) stream.reconsider(type, resource.name);
    this.rejections.forget(type, resource);
    return true;
  }

  #toNackReport({ type, name, version, message }: ResourceRejection): XdsAck {
    return { kind: "refused", proxy: this.key, type, resources: [{ name, version }], message };
  }
}

export const nameAndVersion = ({ name, version }: { readonly name: string; readonly version: string }) => ({
  name,
  version,
});
