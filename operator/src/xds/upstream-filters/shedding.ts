// Builds the filters for load shedding. They run in the cluster, so that their counters survive edits of routes.
// Envoy's `adaptive_concurrency` cannot run there.
// https://www.envoyproxy.io/docs/envoy/v1.40.2/configuration/http/http_filters/admission_control_filter
//
// `admission_control` looks only at the status, so scripts temporarily give a slow response a special status. A request
// that times out has no response, and does not count.
import { durationFromMs } from "@bufbuild/protobuf/wkt";
import {
  type AdmissionControl_SuccessCriteriaSchema,
  AdmissionControlSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/admission_control/v3/admission_control_pb";
import type { Shedding } from "../../core/ir/index.ts";
import { type Init, packAny } from "../../core/proto/index.ts";
import { buildScript, luaFiles, type NamedFilter } from "../../filters/index.ts";

type Criteria = Init<typeof AdmissionControl_SuccessCriteriaSchema>;

const admissionControlFilter = (shedding: Shedding, percent: number, value: Criteria): NamedFilter => ({
  name: "envoy.filters.http.admission_control",
  typedConfig: packAny(AdmissionControlSchema, {
    evaluationCriteria: { case: "successCriteria", value },
    samplingWindow: durationFromMs(shedding.windowMs),
    srThreshold: { defaultValue: { value: percent }, runtimeKey: "gatewright.shedding.percent" },
    rpsThreshold: { defaultValue: shedding.minRequestsPerSecond, runtimeKey: "gatewright.shedding.min_rate" },
    maxRejectionProbability: { defaultValue: { value: shedding.maxPercent }, runtimeKey: "gatewright.shedding.max" },
  }),
});

/** Counts every status as a success, except 599, which `time-response.lua` gives to slow responses. */
const notSlowCriteria: Criteria = {
  httpCriteria: { httpSuccessStatus: [{ start: 100, end: 599 }] },
  grpcCriteria: { grpcSuccessStatus: Array.from({ length: 17 }, (_, status) => status) },
};

const timeResponse = luaFiles("kit/time-response.lua");
const restoreStatus = luaFiles("kit/restore-status.lua");

/** The filters that shed load, in the order for requests. Responses pass them from last to first. */
export function sheddingFilters(shedding: Shedding | undefined): readonly NamedFilter[] {
  if (shedding === undefined) return [];
  const { successPercent, latency } = shedding;
  return [
    ...(successPercent === undefined ? [] : [admissionControlFilter(shedding, successPercent, {})]),
    ...(latency === undefined
      ? []
      : [
          buildScript("restore_status", restoreStatus),
          admissionControlFilter(shedding, latency.percent, notSlowCriteria),
          buildScript("time_response", timeResponse, { thresholdMs: latency.thresholdMs }),
        ]),
  ];
}
