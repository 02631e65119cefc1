// Writes routes directly to etcd, because creating 10,000 through the API server takes minutes.
import { randomUUID } from "node:crypto";
import { type ClusterWriter, objectPath, pluralOf } from "./cluster-writer.ts";
import type { KubernetesObject } from "./objects.ts";
import { until } from "./program.ts";

/** etcd takes at most 128 operations in a transaction. */
const batchSize = 100;

/**
 * Puts objects into etcd as the API server would store them, with a status if one is given. The implementation must
 * not run meanwhile: the objects of a batch share a revision, so a watch that resumes could miss some.
 */
export async function seedObjects(objects: readonly KubernetesObject[], status?: unknown): Promise<void> {
  for (let at = 0; at < objects.length; at += batchSize) {
    const success = objects.slice(at, at + batchSize).map((object) => ({
      requestPut: {
        key: base64(keyOf(object)),
        value: base64(JSON.stringify(stored(object, status), atFirstGeneration)),
      },
    }));
    const response = await fetch("http://127.0.0.1:2379/v3/kv/txn", {
      method: "POST",
      body: JSON.stringify({ success }),
    });
    if (!response.ok) throw new Error(`etcd: ${response.status} ${await response.text()}`);
    await response.arrayBuffer();
  }
}

/** Waits until the API server's cache has the object, and so all of its kind that were stored before it. */
export const untilCached = (writer: ClusterWriter, object: KubernetesObject): Promise<number> =>
  until(
    `the API server has ${object.metadata.name}`,
    () =>
      writer.read(`${objectPath(object)}?resourceVersion=0`).then(
        () => true,
        () => false,
      ),
    { everyMs: 100, withinMs: 600_000 },
  );

const builtInFolders: Readonly<Record<string, string>> = { Service: "services/specs", EndpointSlice: "endpointslices" };

function keyOf({ apiVersion, kind, metadata }: KubernetesObject): string {
  const folder = builtInFolders[kind] ?? `${apiVersion.split("/")[0]}/${pluralOf(kind)}`;
  return `/registry/${folder}/${metadata.namespace ?? ""}/${metadata.name}`;
}

const stored = (object: KubernetesObject, status: unknown) => ({
  ...object,
  ...(status !== undefined && { status }),
  metadata: {
    ...object.metadata,
    uid: randomUUID(),
    generation: 1,
    creationTimestamp: new Date().toISOString().replace(/\.\d+Z$/, "Z"),
  },
});

/** A status that was copied from an edited object would be stale, and the implementation would write them all again. */
const atFirstGeneration = (field: string, value: unknown): unknown => (field === "observedGeneration" ? 1 : value);

const base64 = (text: string): string => Buffer.from(text).toString("base64");
