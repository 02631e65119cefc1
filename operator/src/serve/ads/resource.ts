import type { Resource, ResourceType } from "../../core/lib/index.ts";

export type { Resource, ResourceChange, Answer } from "../../core/lib/index.ts";

/** A change of a resource's version. */
export type AppliedChange = {
  readonly type: ResourceType;
  readonly name: string;
  readonly before: Resource | undefined;
  /** The version that was last accepted before this change. */
  readonly good: Resource | undefined;
  readonly after: Resource | undefined;
};
