import type { StoredKind } from "./kinds.ts";

/**
 * Fields that only some releases and channels of the Gateway API have. If the installed CRD lacks one, the API server
 * drops its value.
 */
export const optionalFields = {
  "Gateway.spec.listeners.filters": { kind: "Gateway", path: ["spec", "listeners", "filters"] },
  "Gateway.spec.tls": { kind: "Gateway", path: ["spec", "tls"] },
  "Gateway.status.addresses.routability": { kind: "Gateway", path: ["status", "addresses", "routability"] },
  "HTTPRoute.spec.rules.filters.externalAuth": {
    kind: "HTTPRoute",
    path: ["spec", "rules", "filters", "externalAuth"],
  },
  "HTTPRoute.spec.rules.filters.cors": { kind: "HTTPRoute", path: ["spec", "rules", "filters", "cors"] },
  "HTTPRoute.spec.rules.filters.requestRedirect.statusCode=308": {
    kind: "HTTPRoute",
    path: ["spec", "rules", "filters", "requestRedirect", "statusCode"],
    value: 308,
  },
  "HTTPRoute.spec.rules.name": { kind: "HTTPRoute", path: ["spec", "rules", "name"] },
  "HTTPRoute.spec.rules.retry": { kind: "HTTPRoute", path: ["spec", "rules", "retry"] },
} as const satisfies Readonly<Record<string, OptionalFieldPath>>;

/** Where an optional field is. With `value`, the field counts as present only if its enum has this value. */
export type OptionalFieldPath = {
  readonly kind: StoredKind;
  readonly path: readonly string[];
  readonly value?: number;
};

/** Names an optional field by its kind and path; list indexes are omitted. */
export type OptionalField = keyof typeof optionalFields;
