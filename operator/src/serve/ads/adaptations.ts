import type { Adaptation } from "../../core/envoy-facts/index.ts";
import type { XdsResource } from "./resource.ts";
import type { ResourceType } from "./resource-types.ts";

/** Stores adaptations: functions that rewrite a shared xDS resource for one Envoy. Keyed by node ID and owner. */
export class Adaptations {
  readonly #byNode = new Map<string, Map<string, readonly Adaptation[]>>();

  /** Replaces the adaptations of one owner for a node, and returns those that it had. */
  set(nodeId: string, owner: string, adaptations: readonly Adaptation[]): readonly Adaptation[] {
    const byOwner = this.#byNode.get(nodeId) ?? new Map<string, readonly Adaptation[]>();
    const before = byOwner.get(owner) ?? [];
    if (adaptations.length > 0) byOwner.set(owner, adaptations);
    else byOwner.delete(owner);
    if (byOwner.size > 0) this.#byNode.set(nodeId, byOwner);
    else this.#byNode.delete(nodeId);
    return before;
  }

  of(nodeId: string): readonly Adaptation[] {
    return [...(this.#byNode.get(nodeId)?.values() ?? [])].flat();
  }
}

/** Returns the adaptations that apply to one configuration (proxy), since node IDs are unique only within it. */
export const adaptationsForProxy = (key: string, adaptations: readonly Adaptation[]): readonly Adaptation[] =>
  adaptations.filter(({ proxy = key }) => proxy === key);

/** The variant of a resource after all adaptations that select it. */
export const adapt = (adaptations: readonly Adaptation[], type: ResourceType, shared: XdsResource): XdsResource =>
  adaptations.reduce(
    (resource, each) =>
      each.type === type && (each.name ?? shared.name) === shared.name ? each.apply(resource) : resource,
    shared,
  );
