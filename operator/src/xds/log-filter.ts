import {
  type AccessLogFilterSchema,
  ComparisonFilter_Op,
  GrpcStatusFilter_Status,
} from "@gatewright/crd-types/proto/envoy/config/accesslog/v3/accesslog_pb";
import type { AccessLog } from "../core/ir/index.ts";
import type { Init } from "../core/proto/index.ts";
import { matchingText } from "../filters/index.ts";

type Filter = Init<typeof AccessLogFilterSchema>;

const atLeast = (defaultValue: number) => ({ comparison: { op: ComparisonFilter_Op.GE, value: { defaultValue } } });

export const statusAtLeast = (status: number): Filter => ({
  filterSpecifier: { case: "statusCodeFilter", value: atLeast(status) },
});

const grpcContent = matchingText("prefix", "application/grpc");

/**
 * Matches failed gRPC calls. It tests the content type, because Envoy infers a gRPC status for other requests too, such
 * as UNKNOWN for 200.
 */
const failedCall: Filter[] = [
  {
    filterSpecifier: {
      case: "headerFilter",
      value: { header: { name: "content-type", headerMatchSpecifier: grpcContent } },
    },
  },
  { filterSpecifier: { case: "grpcStatusFilter", value: { statuses: [GrpcStatusFilter_Status.OK], exclude: true } } },
];

const failures: readonly Filter[] = [
  statusAtLeast(400),
  { filterSpecifier: { case: "responseFlagFilter", value: {} } },
  { filterSpecifier: { case: "andFilter", value: { filters: failedCall } } },
];

export function buildLogFilter({ errors, slowerThanMs }: NonNullable<AccessLog["only"]>): Filter {
  // The threshold is capped, because Envoy's field has 32 bits.
  const slow: Filter = {
    filterSpecifier: { case: "durationFilter", value: atLeast(Math.min(slowerThanMs ?? 0, 2 ** 32 - 1)) },
  };
  if (errors === undefined) return slow;
  const filters = [...failures, ...(slowerThanMs === undefined ? [] : [slow])];
  return { filterSpecifier: { case: "orFilter", value: { filters } } };
}
