import type { EventRegarding } from "../cluster/writer/index.ts";

type StoredObjectMeta = {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly uid?: string; readonly resourceVersion?: string };
};

/** Builds the `regarding` reference of a Kubernetes event from the object that the event is about. */
export function eventSubjectOf(key: string, { apiVersion, kind, metadata }: StoredObjectMeta): EventRegarding {
  const { uid = "", resourceVersion = "" } = metadata;
  return { apiVersion, kind, key, uid, resourceVersion };
}
