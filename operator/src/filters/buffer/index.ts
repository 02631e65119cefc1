import { fromBinary } from "@bufbuild/protobuf";
import {
  BufferPerRouteSchema,
  BufferSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/buffer/v3/buffer_pb";
import { ConfigSchema as HeaderToMetadataSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/header_to_metadata/v3/header_to_metadata_pb";
import type { ExtensionConfig } from "../../core/ir/index.ts";
import { packAny } from "../../core/proto/index.ts";
import { replayNoEffect } from "../../core/replay/index.ts";
import { buildBodySizeLimit, connectionBufferBytes, envoyFilter, type FilterTraits } from "../kit/index.ts";

const traits: FilterTraits = { keepsPath: true, limitsBody: true, needs: ["wholeBody"] };

/**
 * A filter of an earlier list, such as a Service's authentication filter, can pause the request. Envoy then reads the
 * body until the route's buffer is full, and would never resume. So that buffer must hold every body that this filter
 * accepts.
 */
function traitsFor({ typeUrl, value }: ExtensionConfig): FilterTraits {
  const { override } = typeUrl.endsWith(BufferPerRouteSchema.typeName) ? fromBinary(BufferPerRouteSchema, value) : {};
  const bufferBytes = override?.case === "buffer" ? (override.value.maxRequestBytes ?? 0) : 0;
  return bufferBytes > connectionBufferBytes ? { ...traits, bufferBytes } : traits;
}

export const buffer = envoyFilter({
  name: "envoy.filters.http.buffer",
  refusals: /^(body_size_limit|request_payload_too_large)/,
  does: "waits for the whole body of a request before the backend gets any of it",
  reason: "a route may make the proxy hold large bodies in memory",
  traits,
  traitsFor,
  perRoute: BufferPerRouteSchema,
  prepare: ({ override }) => {
    // Envoy's buffer filter cannot be disabled by its configuration, so an empty `header_to_metadata` replaces it.
    if (override.case !== "buffer") return { typedConfig: packAny(HeaderToMetadataSchema, {}) };
    const { maxRequestBytes } = override.value;
    return {
      typedConfig: packAny(BufferSchema, override.value),
      maxBodyBytes: maxRequestBytes ?? Infinity,
      // `buffer` does not count the part of a body that has arrived while another filter waited.
      ...(maxRequestBytes !== undefined && { leaders: [buildBodySizeLimit(maxRequestBytes)] }),
    };
  },
  // The replay of `buildBodySizeLimit` reports the limit.
  replay: replayNoEffect,
});
