// The buffer sizes for request bodies, and the filter that limits a body's size.
import { BodySizeLimitSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/body_size_limit/v3/body_size_limit_pb";
import { packAny } from "../../core/proto/index.ts";
import type { NamedFilter } from "./filter.ts";

/** The buffer size of a route that forwards. Longer bodies are not retried, and a filter cannot wait for their end. */
export const routeBufferBytes = 262_144;

/** The buffer size of a route with failover. It must hold what a client sends meanwhile: xds/clusters/failover.ts */
export const failoverBufferBytes = 2_097_152;

/** A client connection's buffer, as Envoy recommends for an edge. A route without a backend has no larger one. */
export const connectionBufferBytes = 32_768;

/** Returns 413 for a larger request, even if its body has arrived while an earlier filter waited. */
export const buildBodySizeLimit = (maxBytes: number): NamedFilter => ({
  name: "envoy.filters.http.body_size_limit",
  typedConfig: packAny(BodySizeLimitSchema, { maxRequestBytes: BigInt(maxBytes) }),
});
