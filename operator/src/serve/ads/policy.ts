import type { XdsResource } from "./resource.ts";
import type { ResourceType } from "./resource-types.ts";

/** Hooks by which a caller delays resources on one Envoy's xDS stream, and handles their ACKs and NACKs. */
export type StreamPolicy = {
  /** Whether a resource that is due has to wait. `had` is the client's version, if it has one. */
  readonly holds: (type: ResourceType, resource: XdsResource, had: string | undefined) => boolean;
  /** Whether the client still runs old resources because new ones wait. Its clusters are kept meanwhile. */
  readonly isHolding: () => boolean;
  /** Called with each NACK. True means that the cause is temporary: the resources are resent, and nothing is blamed. */
  readonly postpones: (type: ResourceType, resources: readonly XdsResource[], error: string) => boolean;
  /** The client has accepted the resource, or rejected it for good. */
  readonly answered: (type: ResourceType, resource: XdsResource, isAccepted: boolean) => void;
  readonly close: () => void;
};

/** What a policy knows of its stream. */
export type PolicyStream = {
  /** Runs an action after a delay, and then sends what is due. Returns a function that cancels it. */
  readonly after: (delayMs: number, action: () => void) => () => void;
  /** Whether a rollout is sending listeners or routes. */
  readonly isRollingOut: () => boolean;
  /** Whether all changes are rolled out, and the client has not kept an old version after a NACK. */
  readonly isSettled: () => boolean;
  readonly published: (type: ResourceType) => readonly XdsResource[];
  /** Whether the client has sent any request for the type. */
  readonly hasAsked: (type: ResourceType) => boolean;
  /** Whether the client has not yet received, or not yet acknowledged, the published resource. */
  readonly lacks: (type: ResourceType, name: string) => boolean;
  /** All published resources of a type that the client has not yet received or acknowledged. */
  readonly lacking: (type: ResourceType) => IteratorObject<XdsResource>;
  /** Whether the client has just subscribed to the resource, and waits for it. */
  readonly awaits: (type: ResourceType, name: string) => boolean;
};
