import type { XdsResource } from "./resource.ts";
import type { ResourceType } from "./resource-types.ts";

/** Far more than a working configuration has. The oldest are dropped first. */
const maxRejections = 4096;

export type ResourceRejection = {
  readonly type: ResourceType;
  readonly name: string;
  readonly version: string;
  /** Envoy's error. */
  readonly message: string;
};

/**
 * The xDS content that Envoys have NACKed. It is not sent again, even after a reconnect or when the content comes back:
 * rejecting a resource over and over can cost Envoy half a core.
 */
export class RejectedResources {
  readonly #byContent = new Map<string, ResourceRejection>();

  get size(): number {
    return this.#byContent.size;
  }

  all(): Iterable<ResourceRejection> {
    return this.#byContent.values();
  }

  add(type: ResourceType, { name, version }: XdsResource, message: string): void {
    this.#byContent.set(rejectionKey(type, name, version), { type, name, version, message });
    for (const oldest of this.#byContent.keys()) {
      if (this.#byContent.size <= maxRejections) break;
      this.#byContent.delete(oldest);
    }
  }

  has(type: ResourceType, resource: XdsResource): boolean {
    return this.get(type, resource) !== undefined;
  }

  get(type: ResourceType, { name, version }: XdsResource): ResourceRejection | undefined {
    return this.#byContent.size === 0 ? undefined : this.#byContent.get(rejectionKey(type, name, version));
  }

  forget(type: ResourceType, { name, version }: XdsResource): void {
    this.#byContent.delete(rejectionKey(type, name, version));
  }
}

const rejectionKey = (type: ResourceType, name: string, version: string): string => `${type} ${version} ${name}`;
