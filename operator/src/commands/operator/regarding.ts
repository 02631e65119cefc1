import type { Regarding } from "../../cluster/writer/index.ts";

type Stored = {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly uid?: string; readonly resourceVersion?: string };
};

/** An object of the store as the subject of an event. */
export function regarding(key: string, { apiVersion, kind, metadata }: Stored): Regarding {
  const { uid = "", resourceVersion = "" } = metadata;
  return { apiVersion, kind, key, uid, resourceVersion };
}
