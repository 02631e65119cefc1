import type { Regarding } from "../../cluster/writer/index.ts";

type Stored = {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly uid?: string; readonly resourceVersion?: string };
};

/** Builds an event's `regarding` from a stored object. */
export function regarding(key: string, { apiVersion, kind, metadata }: Stored): Regarding {
  const { uid = "", resourceVersion = "" } = metadata;
  return { apiVersion, kind, key, uid, resourceVersion };
}
