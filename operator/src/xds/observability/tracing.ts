import { OpenTelemetryConfigSchema } from "@gatewright/crd-types/proto/envoy/config/trace/v3/opentelemetry_pb";
import type { HttpConnectionManagerSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/network/http_connection_manager/v3/http_connection_manager_pb";
import { UuidRequestIdConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/request_id/uuid/v3/uuid_pb";
import { CustomTag_ValueType } from "@gatewright/crd-types/proto/envoy/type/tracing/v3/custom_tag_pb";
import type { Tracing } from "../../core/ir/index.ts";
import { compareText } from "../../core/lib/index.ts";
import { type Init, packAny } from "../../core/proto/index.ts";
import { collectorService } from "./access-log.ts";
import { buildSampler, buildTraceparentMutation } from "./sampler.ts";
import { typedFilter } from "../typed-config.ts";

type ManagerInit = Init<typeof HttpConnectionManagerSchema>;

/** Adds tracing to the settings of a connection manager. Envoy's own rates stay at 100 %, so that the sampler alone decides. */
export function withTracing(settings: ManagerInit, tracing: Tracing | undefined): ManagerInit {
  if (tracing === undefined) return settings;
  const { collector, serviceName, spanName, attributes, integers = [] } = tracing;
  const value = packAny(OpenTelemetryConfigSchema, {
    grpcService: collectorService(collector),
    serviceName,
    sampler: buildSampler(tracing),
  });
  return {
    ...settings,
    earlyHeaderMutationExtensions: [
      ...(settings.earlyHeaderMutationExtensions ?? []),
      buildTraceparentMutation(tracing),
    ],
    // By default Envoy does not trace a request whose ID is not a UUID, and writes its decision into the IDs that are.
    requestIdExtension: {
      typedConfig: packAny(UuidRequestIdConfigSchema, { packTraceReason: false, useRequestIdForTraceSampling: false }),
    },
    tracing: {
      provider: typedFilter("envoy.tracers.opentelemetry", value),
      operation: spanName,
      customTags: Object.entries(attributes)
        .toSorted(([left], [right]) => compareText(left, right))
        .map(([tag, format]) => ({
          tag,
          type: { case: "value", value: format },
          ...(integers.includes(tag) && { valueType: CustomTag_ValueType.INT }),
        })),
    },
  };
}
