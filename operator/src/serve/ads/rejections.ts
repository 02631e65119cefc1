import type { Resource } from "./resource.ts";
import type { ResourceType } from "./resource-types.ts";

/**
 * The maximum number of rejections that we remember, far more than a working proxy has. The oldest are dropped first.
 */
const maxRejections = 4096;

export type Rejection = {
  readonly type: ResourceType;
  readonly name: string;
  readonly version: string;
  /** Envoy's error. */
  readonly message: string;
};

/**
 * What the clients of a proxy have rejected, by content. It is not sent again, even after a reconnect or when the
 * content comes back: rejecting a resource over and over can cost Envoy half a core.
 */
export class Rejections {
  readonly #byContent = new Map<string, Rejection>();

  get size(): number {
    return this.#byContent.size;
  }

  all(): Iterable<Rejection> {
    return this.#byContent.values();
  }

  add(type: ResourceType, { name, version }: Resource, message: string): void {
    this.#byContent.set(keyOf(type, name, version), { type, name, version, message });
    for (const oldest of this.#byContent.keys()) {
      if (this.#byContent.size <= maxRejections) break;
      this.#byContent.delete(oldest);
    }
  }

  has(type: ResourceType, resource: Resource): boolean {
    return this.get(type, resource) !== undefined;
  }

  get(type: ResourceType, { name, version }: Resource): Rejection | undefined {
    return this.#byContent.size === 0 ? undefined : this.#byContent.get(keyOf(type, name, version));
  }

  forget(type: ResourceType, { name, version }: Resource): void {
    this.#byContent.delete(keyOf(type, name, version));
  }
}

const keyOf = (type: ResourceType, name: string, version: string): string => `${type} ${version} ${name}`;
