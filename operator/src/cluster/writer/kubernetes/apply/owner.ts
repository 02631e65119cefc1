import type { ObjectMeta } from "@gatewright/crd-types/meta/v1";
import { type ApiServer, resourcePath } from "../../../kubernetes/index.ts";
import type { DesiredObject } from "../../../../core/kubernetes-facts/index.ts";
import { fieldOf } from "../../../../core/lib/index.ts";
import { classifyResponse, type RequestResult } from "../status/outcome.ts";

/** Whether the Gateway that owns an object still exists. */
export type OwnerState =
  | { readonly kind: "there" }
  /** The Gateway was deleted or replaced, which the watch will report. */
  | { readonly kind: "going" }
  | Extract<RequestResult, { readonly kind: "unavailable" }>;

/**
 * Finds out whether an object's Gateway still exists. It asks the API server, because the garbage collector may delete
 * the Gateway's objects before the watch reports that the Gateway was deleted. Such objects must not be created again.
 */
export async function fetchOwnerState(api: ApiServer, { metadata }: DesiredObject): Promise<OwnerState> {
  const { namespace, ownerReferences }: ObjectMeta = metadata;
  const owner = ownerReferences?.find(({ kind }) => kind === "Gateway");
  if (owner === undefined || namespace === undefined) return { kind: "there" };
  const [group = "", version = ""] = owner.apiVersion.split("/");
  const path = resourcePath({ group, version, plural: "gateways", namespace, name: owner.name });
  const outcome = await classifyResponse(api.request({ method: "GET", path }));
  switch (outcome.kind) {
    case "done": {
      const liveMetadata = fieldOf(outcome.object, "metadata");
      const isSameLiveOwner =
        fieldOf(liveMetadata, "uid") === owner.uid && fieldOf(liveMetadata, "deletionTimestamp") === undefined;
      return { kind: isSameLiveOwner ? "there" : "going" };
    }
    case "gone":
      return { kind: "going" };
    case "unavailable":
      return outcome;
    // Without permission to read the Gateway, rely on the watch.
    default:
      return { kind: "there" };
  }
}
