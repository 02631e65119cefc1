import type { AppliedChange, ResourceChange, XdsResource } from "./resource.ts";
import { byResourceType, type ResourceType } from "./resource-types.ts";

/** The published xDS resources of one proxy (Envoy configuration), and the last ACKed ("good") version of each. */
export class Snapshot {
  readonly #current = byResourceType(() => new Map<string, XdsResource>());
  /** Resources whose current version no client has accepted yet, with the version that was accepted last. */
  readonly #lastAckedOfUnacked = byResourceType(() => new Map<string, XdsResource | undefined>());
  readonly #hostsByTable = new Map<string, Set<string>>();
  #published = false;

  /** Whether anything was published. Until then clients get no response, not even an empty one. */
  get published(): boolean {
    return this.#published;
  }

  /** Applies changes and returns those that changed a version. */
  apply(changes: readonly ResourceChange[]): readonly AppliedChange[] {
    this.#published = true;
    return changes.flatMap((change) => this.#applyOne(change));
  }

  #applyOne({ type, name, resource: after }: ResourceChange): AppliedChange[] {
    const before = this.#current[type].get(name);
    if (before?.version === after?.version) return [];
    const lastAcked = this.goodOf(type, name);
    const unproven = this.#lastAckedOfUnacked[type];
    if (after === undefined) {
      this.#current[type].delete(name);
      unproven.delete(name);
      if (type === "virtualHost") this.#dropHost(name);
    } else {
      this.#current[type].set(name, after);
      if (!unproven.has(name)) unproven.set(name, before);
      if (type === "virtualHost") this.#addHost(name);
    }
    return [{ type, name, before, good: lastAcked, after }];
  }

  get(type: ResourceType, name: string): XdsResource | undefined {
    return this.#current[type].get(name);
  }

  /** The version that was accepted last, which may be the current one. */
  goodOf(type: ResourceType, name: string): XdsResource | undefined {
    const unproven = this.#lastAckedOfUnacked[type];
    return unproven.has(name) ? unproven.get(name) : this.#current[type].get(name);
  }

  isProven(type: ResourceType, resource: XdsResource): boolean {
    return this.goodOf(type, resource.name)?.version === resource.version;
  }

  /** Records that a client accepted a resource. Returns false if that was known. */
  accepted(type: ResourceType, resource: XdsResource): boolean {
    const unproven = this.#lastAckedOfUnacked[type];
    if (!unproven.has(resource.name)) return false;
    if (this.#current[type].get(resource.name)?.version === resource.version) return unproven.delete(resource.name);
    if (unproven.get(resource.name)?.version === resource.version) return false;
    unproven.set(resource.name, resource);
    return true;
  }

  names(type: ResourceType): Iterable<string> {
    return this.#current[type].keys();
  }

  size(type: ResourceType): number {
    return this.#current[type].size;
  }

  hostsOf(routeTable: string): Iterable<string> {
    return this.#hostsByTable.get(routeTable) ?? [];
  }

  #addHost(name: string): void {
    const table = routeTableOf(name);
    const hosts = this.#hostsByTable.get(table);
    if (hosts === undefined) this.#hostsByTable.set(table, new Set([name]));
    else hosts.add(name);
  }

  #dropHost(name: string): void {
    const table = routeTableOf(name);
    const hosts = this.#hostsByTable.get(table);
    hosts?.delete(name);
    if (hosts?.size === 0) this.#hostsByTable.delete(table);
  }
}

/** A virtual host's route table. Envoy takes its name from the host's resource name, up to the last slash. */
export function routeTableOf(virtualHostName: string): string {
  return virtualHostName.slice(0, Math.max(0, virtualHostName.lastIndexOf("/")));
}
