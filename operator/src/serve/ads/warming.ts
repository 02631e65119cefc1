import { awaiting } from "./client-version.ts";
import type { XdsResource } from "./resource.ts";
import type { TypeSession } from "./type-session.ts";
import type { ClientView } from "./view.ts";

/**
 * Clusters that were sent to a client and wait for their endpoints. A cluster's endpoint resource has the same name as
 * the cluster.
 *
 * Envoy treats a changed cluster as new and warms it until endpoints arrive, but does not subscribe to them again. So
 * they must be sent again, even unchanged.
 * https://www.envoyproxy.io/docs/envoy/v1.40.2/intro/arch_overview/upstream/cluster_manager#cluster-warming
 */
export class WarmingClusters {
  readonly #view: ClientView;
  readonly #endpoints: TypeSession;
  readonly #names = new Set<string>();

  constructor(view: ClientView, endpoints: TypeSession) {
    this.#view = view;
    this.#endpoints = endpoints;
  }

  get names(): ReadonlySet<string> {
    return this.#names;
  }

  has(name: string): boolean {
    return this.#names.has(name);
  }

  /** Call it when clusters were sent to the client. */
  sent(clusters: readonly XdsResource[]): void {
    for (const { name } of clusters) {
      if (this.#view.shown("endpoint", name) === "nothing") continue;
      this.#names.add(name);
      if (this.#endpoints.wants(name)) this.#endpoints.know(name, awaiting);
    }
  }

  /** Ends a cluster's wait for its endpoints: they have arrived, or never will. */
  done(name: string): void {
    this.#names.delete(name);
  }
}
