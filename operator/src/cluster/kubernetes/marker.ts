// Writes to a marker, a dummy Kubernetes object, to learn that a watch has caught up. A watch delivers writes in order,
// so once it delivers ours, it has delivered all earlier writes of that kind.
import { randomUUID } from "node:crypto";
import { isSuccess } from "./api-failure.ts";
import { type ApiServer, ApiUnreachableError } from "./api-server.ts";
import { resourceVersionOf } from "./raw-object.ts";
import { namespacedPath } from "./resource-path.ts";

/** An object without any effect, to which we may write. The first write creates it. */
export type MarkerObject = {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly namespace: string;
    readonly name: string;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  readonly spec: object;
};

export type MarkerWrite = { readonly key: string; readonly version: string };

const timeoutMs = 2_000;
/** A role or an admission policy may forbid the write, and each refusal is an entry in the audit log. */
const retryMs = 60_000;

/** Returns a function that writes to the marker below the path of its kind. It resolves with undefined if that fails. */
export function createMarkerWriter(api: ApiServer, marker: MarkerObject | undefined, now: () => number) {
  let failedMs = Number.NEGATIVE_INFINITY;
  return async (path: string): Promise<MarkerWrite | undefined> => {
    if (marker === undefined || now() - failedMs < retryMs) return undefined;
    const { namespace, name } = marker.metadata;
    // A write that changes nothing would get no new version.
    const annotations = { ...marker.metadata.annotations, "gatewright.dev/mark": randomUUID() };
    try {
      const response = await api.request({
        method: "PATCH",
        path: `${namespacedPath(namespace, path)}/${name}`,
        query: { fieldManager: "gatewright", force: true },
        contentType: "application/apply-patch+yaml",
        body: { ...marker, metadata: { ...marker.metadata, annotations } },
        timeoutMs,
      });
      const version = isSuccess(response) ? resourceVersionOf(response.body) : undefined;
      if (version !== undefined) return { key: `${namespace}/${name}`, version };
    } catch (error) {
      if (!(error instanceof ApiUnreachableError)) throw error;
    }
    failedMs = now();
    return undefined;
  };
}
