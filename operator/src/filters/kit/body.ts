import { BodySizeLimitSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/body_size_limit/v3/body_size_limit_pb";
import { packAny } from "../../core/proto/index.ts";
import type { NamedFilter } from "./filter.ts";

/** The buffer size of a route that forwards. Longer bodies are not retried, and a filter cannot wait for their end. */
export const routeBufferBytes = 262_144;

/**
 * The buffer size of a route to a backend with standbys. It must hold what a client sends until Envoy has failed over
 * to a standby: xds/failover.ts
 */
export const failoverBufferBytes = 2_097_152;

/** The buffer of a client's connection, as Envoy recommends for an edge. A route without a backend cannot have a larger one. */
export const connectionBufferBytes = 32_768;

/** Returns 413 for a larger request, even if its body has arrived while an earlier filter waited. */
export const limitBody = (maxBytes: number): NamedFilter => ({
  name: "envoy.filters.http.body_size_limit",
  typedConfig: packAny(BodySizeLimitSchema, { maxRequestBytes: BigInt(maxBytes) }),
});
