// Asks the API server whether a namespace or a CRD is being deleted, or has been deleted or recreated.
import { kinds } from "@gatewright/crd-types";
import { apiFailure, type ApiServer, ApiUnreachableError, isSuccess, resourcePath } from "../../kubernetes/index.ts";
import { fieldOf, textOf } from "../../../core/lib/index.ts";
import type { StoredKind } from "../../../core/store/index.ts";

/** If we may not read the object, we assume that it is unchanged. `isEnding` means that it is terminating. */
export type DeletionState = {
  readonly isEnding: boolean;
  /** Whether the object that existed at this time is gone, even if another of the same name has been created since. */
  readonly isGoneSince: (time: string | undefined) => boolean;
};

/** Also stands for a CRD that serves no version that we know, since its objects vanish just the same. */
export const goneState: DeletionState = { isEnding: false, isGoneSince: () => true };

export const namespacePath = (name: string): string => resourcePath({ ...kinds.Namespace, name });

export const crdPath = (kind: StoredKind): string =>
  `/apis/apiextensions.k8s.io/v1/customresourcedefinitions/${kinds[kind].plural}.${kinds[kind].group}`;

/** Asks the API server itself, since a watch may be late. Returns an error message if the request fails. */
export async function readDeletionState(api: ApiServer, path: string): Promise<DeletionState | string> {
  const accept = "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1";
  try {
    const response = await api.request({ method: "GET", path, accept, timeoutMs: 10_000 });
    if (response.status === 404) return goneState;
    if (!isSuccess(response) && response.status !== 403) return `${path} cannot be read: ${apiFailure(response)}`;
    const timeOf = (field: string) => textOf(fieldOf(fieldOf(response.body, "metadata"), field));
    return {
      isEnding: timeOf("deletionTimestamp") !== "",
      isGoneSince: (time = "") => Date.parse(timeOf("creationTimestamp")) > Date.parse(time),
    };
  } catch (error) {
    if (error instanceof ApiUnreachableError) return error.message;
    throw error;
  }
}
