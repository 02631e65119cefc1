import type { StoredKind } from "./kinds.ts";

/**
 * Fields that only some releases and channels of the Gateway API have. Without them the API server drops their values,
 * and users cannot set them.
 */
export const optionalFields = {
  "Gateway.spec.listeners.filters": { kind: "Gateway", path: ["spec", "listeners", "filters"] },
  "Gateway.status.addresses.routability": { kind: "Gateway", path: ["status", "addresses", "routability"] },
  "HTTPRoute.spec.rules.filters.externalAuth": {
    kind: "HTTPRoute",
    path: ["spec", "rules", "filters", "externalAuth"],
  },
} as const satisfies Readonly<Record<string, { readonly kind: StoredKind; readonly path: readonly string[] }>>;

/** By kind and path; list indexes are omitted. */
export type OptionalField = keyof typeof optionalFields;
