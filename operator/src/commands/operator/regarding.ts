import type { Regarding } from "../../cluster/writer/index.ts";

type StoredObjectMeta = {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly uid?: string; readonly resourceVersion?: string };
};

/** Builds an event's `eventSubjectOf` from a stored object. */
export function eventSubjectOf(key: string, { apiVersion, kind, metadata }: StoredObjectMeta): Regarding {
  const { uid = "", resourceVersion = "" } = metadata;
  return { apiVersion, kind, key, uid, resourceVersion };
}
