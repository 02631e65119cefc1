import type { Store } from "../core/store/index.ts";
import type { TranslationSettings } from "./inputs.ts";

/** Why nothing in a namespace can be referred to; undefined if the operator watches it. */
export const unwatchedNamespaceReason = (
  store: Store,
  settings: TranslationSettings | undefined,
  namespace: string,
): string | undefined =>
  settings?.watchesSomeNamespaces && store.objects.Namespace.get(namespace) === undefined
    ? `Gatewright does not watch namespace ${namespace}`
    : undefined;
