import type { BackendObjectReference, HTTPExternalAuthFilter } from "@gatewright/crd-types/gateway/v1";
import type { BackendTransport } from "../gatewayapi/backends/index.ts";
import * as routes from "../gatewayapi/routes/index.ts";

export * from "../gatewayapi/routes/index.ts";
export { createRouteSide, type RouteSide, type RouteSources } from "../gatewayapi/translate-routes.ts";
export type { TableFeatures } from "./gatewayapi-gateway.ts";

/** In this earlier form of `References`, a reference has no purpose: it is resolved for requests that pass the backend's guards. */
export type References = Omit<routes.References, "backend"> & {
  readonly backend: (
    ref: BackendObjectReference,
    transport?: BackendTransport,
  ) => ReturnType<routes.References["backend"]>;
};

export function createReferences(...sources: Parameters<typeof routes.createReferences>): References {
  const references = routes.createReferences(...sources);
  return { ...references, backend: (ref, transport) => references.backend(ref, "requests", transport) };
}

export const translateExternalAuth = (auth: HTTPExternalAuthFilter, references: References) =>
  routes.translateExternalAuth(
    auth,
    { ...references, backend: (ref, _, transport) => references.backend(ref, transport) },
    "ruleAuthorization",
  );
