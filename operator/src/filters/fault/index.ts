import { HTTPFaultSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/fault/v3/fault_pb";
import {
  type FilterReplay,
  formatPercent,
  fractionOf,
  localResponseEffect,
  matchesAllHeaders,
  possibleResponseEffect,
  unpack,
} from "../../core/replay/index.ts";
import { envoyFilter } from "../kit/index.ts";

const replay: FilterReplay = (config, request) => {
  const { abort, headers, upstreamCluster, downstreamNodes, maxActiveFaults } = unpack(HTTPFaultSchema, config);
  const applies = matchesAllHeaders(headers, request);
  if (abort === undefined || applies === false) return {};
  if (abort.errorType.case !== "httpStatus")
    return { branches: [{ on: "filter", text: "an error, if it aborts the request" }] };
  const fraction = abort.percentage === undefined ? 0 : fractionOf(abort.percentage);
  const isUnconditional =
    applies && upstreamCluster === "" && downstreamNodes.length === 0 && maxActiveFaults === undefined;
  return fraction === 1 && isUnconditional
    ? localResponseEffect(abort.errorType.value, "fault_filter_abort", "answers the request")
    : possibleResponseEffect(
        abort.errorType.value,
        `the request is among the ${formatPercent(fraction)} that it aborts`,
        "share",
      );
};

export const fault = envoyFilter({
  name: "envoy.filters.http.fault",
  refusals: /^fault_filter_abort$/,
  does: "delays or aborts a share of requests, to test how clients handle failures",
  reason: "can make the proxy hold many requests, and can let clients choose for how long",
  traits: { keepsPath: true, restricts: true },
  perRoute: HTTPFaultSchema,
  replay,
});
