import { HealthCheckSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/health_check/v3/health_check_pb";
import { type FilterReplay, matchesAllHeaders, unpack } from "../../core/replay/index.ts";
import { checkEach, envoyFilter } from "../kit/index.ts";

const replay: FilterReplay = (config, request) =>
  matchesAllHeaders(unpack(HealthCheckSchema, config).headers, request) === false
    ? {}
    : { branches: [{ on: "filter", text: "200 or 503, if it answers the request as a health check" }] };

export const healthCheck = envoyFilter({
  name: "envoy.filters.http.health_check",
  does: "answers health checks of load balancers, with 503 while the proxy drains",
  reason: "a route could answer the health checks of load balancers",
  traits: { isInstant: true, restricts: true },
  perRoute: HealthCheckSchema,
  checks: [
    checkEach(HealthCheckSchema, (config, report) => {
      if (config.passThroughMode === false && config.cacheTime !== undefined)
        report(["cache_time"], "needs passThroughMode");
      if (Object.keys(config.clusterMinHealthyPercentages).length > 0)
        report(
          ["cluster_min_healthy_percentages"],
          "is not supported: Envoy's cluster names are internal",
          "NotSupported",
        );
    }),
  ],
  replay,
});
