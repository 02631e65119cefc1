import { FilterConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/grpc_stats/v3/config_pb";
import { replayNoEffect } from "../../core/replay/index.ts";
import { checkEach, envoyFilter } from "../kit/index.ts";

export const grpcStats = envoyFilter({
  name: "envoy.filters.http.grpc_stats",
  does: "counts gRPC calls and messages in Envoy's statistics",
  reason: "only counts",
  byDefault: true,
  traits: { isInstant: true },
  perRoute: FilterConfigSchema,
  checks: [
    checkEach(FilterConfigSchema, ({ perMethodStatSpecifier: methods }, report) => {
      if (methods.case === "statsForAllMethods" && methods.value)
        report(
          ["stats_for_all_methods"],
          "is not supported: each method name that a client invents would create another metric; list the methods",
          "NotSupported",
        );
    }),
  ],
  replay: replayNoEffect,
});
