import type { ResourceType, XdsResource } from "../../core/envoy-facts/index.ts";

export type { ResourceChange, XdsAck, XdsResource } from "../../core/envoy-facts/index.ts";

/** A change of an xDS resource's version in the server's snapshot. */
export type AppliedChange = {
  readonly type: ResourceType;
  readonly name: string;
  readonly before: XdsResource | undefined;
  /** The version that was last accepted before this change. */
  readonly good: XdsResource | undefined;
  readonly after: XdsResource | undefined;
};
