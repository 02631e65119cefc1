import type { MessageInitShape } from "@bufbuild/protobuf";
import type { Any, AnySchema } from "@bufbuild/protobuf/wkt";
import { HttpProtocolOptionsSchema } from "@gatewright/crd-types/proto/envoy/extensions/upstreams/http/v3/http_protocol_options_pb";
import { type Init, packAny } from "../core/proto/index.ts";

/** Envoy's shape for a filter, socket or other extension with its configuration. */
export const typedFilter = <Config extends MessageInitShape<typeof AnySchema>>(name: string, value: Config) =>
  ({ name, configType: { case: "typedConfig", value } }) as const;

/** The `typedExtensionProtocolOptions` of a cluster that speaks HTTP. */
export const packHttpProtocolOptions = (options: Init<typeof HttpProtocolOptionsSchema>): Record<string, Any> => ({
  [HttpProtocolOptionsSchema.typeName]: packAny(HttpProtocolOptionsSchema, options),
});

/**
 * The cluster for an unresolved backend. No real cluster can have this name, because ours contain a `/`. So Envoy answers
 * its requests with 500, closes its connections, and drops its datagrams.
 */
export const unresolvedCluster = "unresolved-backend";
