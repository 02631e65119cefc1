// Decides which version of each xDS resource one Envoy (the client) should have now. A published change stays hidden
// until its step of the make-before-break rollout, and a NACKed version gives way to the last ACKed one.
import { absent, awaiting, type ClientVersion, reportedAbsent } from "./client-version.ts";
import type { RejectedResources } from "./rejections.ts";
import type { XdsResource } from "./resource.ts";
import { byResourceType, type ResourceType, typeTraits } from "./resource-types.ts";
import type { Snapshot } from "./snapshot.ts";

/**
 * What the client should have of a resource: a version of it, or `nothing`; `later` if a rollout has yet to send it;
 * `rejected` if the client rejects it and there is no earlier version.
 */
export type ShownResource = XdsResource | "nothing" | "later" | "rejected";

/** What to do about a resource: send this version, report it as `gone`, or `leave` the client what it has. */
export type DesiredAction = XdsResource | "gone" | "leave";

export class ClientView {
  readonly #snapshot: Snapshot;
  readonly #rejections: RejectedResources;
  /**
   * For each change that a rollout has yet to reveal, the content that is shown instead of the snapshot's. Undefined
   * means whatever the client has.
   */
  readonly #hiddenChanges = byResourceType(() => new Map<string, XdsResource | undefined>());
  /** The versions of the rejected listeners that this client may try once, by name. */
  readonly #retryableListeners = new Map<string, string>();

  constructor(snapshot: Snapshot, rejections: RejectedResources) {
    this.#snapshot = snapshot;
    this.#rejections = rejections;
  }

  isHidden(type: ResourceType, name: string): boolean {
    return this.#hiddenChanges[type].has(name);
  }

  /** What is shown in place of a hidden change. */
  hidden(type: ResourceType, name: string): XdsResource | undefined {
    return this.#hiddenChanges[type].get(name);
  }

  hiddenNames(type: ResourceType): Iterable<string> {
    return this.#hiddenChanges[type].keys();
  }

  /** Hides the snapshot's content: the client keeps or gets `substitute`. */
  hide(type: ResourceType, name: string, substitute: XdsResource | undefined): void {
    this.#hiddenChanges[type].set(name, substitute);
  }

  unhide(type: ResourceType, name: string): void {
    this.#hiddenChanges[type].delete(name);
  }

  /**
   * Returns the resource, or its last ACKed version if this one was NACKed. Undefined if there is no usable version.
   */
  given(
    type: ResourceType,
    resource: XdsResource | undefined,
    lastAcked = resource && this.#snapshot.goodOf(type, resource.name),
  ): XdsResource | undefined {
    if (resource === undefined || !this.#rejections.has(type, resource)) return resource;
    return lastAcked === undefined || this.#rejections.has(type, lastAcked) ? undefined : lastAcked;
  }

  shown(type: ResourceType, name: string): ShownResource {
    const hiddenOfType = this.#hiddenChanges[type];
    const hidden = hiddenOfType.size > 0 && hiddenOfType.has(name);
    const resource = hidden ? hiddenOfType.get(name) : this.#snapshot.get(type, name);
    if (resource === undefined) return hidden ? "later" : "nothing";
    return this.given(type, resource) ?? "rejected";
  }

  /**
   * Lets a client that has no listeners try each NACKed listener once. Otherwise it would start without the port of a
   * rejected one, although the cause may have been the state of the client that rejected it.
   */
  giveSecondChances(): void {
    for (const { type, name, version } of this.#rejections.all())
      if (type === "listener" && this.#snapshot.get(type, name)?.version === version)
        this.#retryableListeners.set(name, version);
  }

  endSecondChance(listener: string): void {
    this.#retryableListeners.delete(listener);
  }

  desired(type: ResourceType, name: string, clientVersion: ClientVersion): DesiredAction {
    if (type === "listener" && clientVersion === absent && !this.isHidden(type, name)) {
      const current = this.#snapshot.get(type, name);
      if (current !== undefined && current.version === this.#retryableListeners.get(name)) return current;
    }
    const shown = this.shown(type, name);
    switch (shown) {
      case "later":
        return "leave";
      case "rejected":
        if (clientVersion === awaiting || (clientVersion === reportedAbsent && !typeTraits[type].goneEndsWaiting))
          return this.#actionToEndWaiting(type, name);
        return "leave";
      case "nothing":
        return typeTraits[type].wildcard || clientVersion === awaiting || clientVersion === absent ? "gone" : "leave";
      default:
        return this.#isWithheld(type, name, clientVersion, shown) ? "leave" : shown;
    }
  }

  /** What to send so that a client stops waiting for content that was rejected. */
  #actionToEndWaiting(type: ResourceType, name: string): DesiredAction {
    return typeTraits[type].goneEndsWaiting ? "gone" : (this.#snapshot.get(type, name) ?? "gone");
  }

  /** Whether to withhold `shown`, if that is an earlier version that replaces the NACKed current one. */
  #isWithheld(type: ResourceType, name: string, clientVersion: ClientVersion, shown: XdsResource): boolean {
    const current = this.#snapshot.get(type, name)?.version;
    if (current === undefined || current === shown.version) return false;
    // The client has accepted the version that another client of the proxy rejected.
    if (clientVersion === current) return true;
    // Do not give an older listener to a client that has none: it may name a removed route table, and wait for that
    // forever.
    return type === "listener" && !this.isHidden(type, name) && typeof clientVersion !== "string";
  }

  /** All names that the client may have. */
  *names(type: ResourceType): Iterable<string> {
    yield* this.#snapshot.names(type);
    for (const name of this.#hiddenChanges[type].keys()) if (this.#snapshot.get(type, name) === undefined) yield name;
  }
}
