import { HTTPFaultSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/fault/v3/fault_pb";
import { FractionalPercent_DenominatorType } from "@gatewright/crd-types/proto/envoy/type/v3/percent_pb";
import type { RequestFilter } from "../../core/ir/index.ts";
import { type Init, packAny } from "../../core/proto/index.ts";
import type { FilterDefinition, NamedFilter } from "../kit/index.ts";

/** Responds to every request that has all of `headers`. */
export const buildRespond = (
  { status }: { readonly status: number },
  headers: Init<typeof HTTPFaultSchema>["headers"] = [],
): NamedFilter => ({
  name: "envoy.filters.http.fault",
  typedConfig: packAny(HTTPFaultSchema, {
    headers,
    abort: {
      errorType: { case: "httpStatus", value: status },
      percentage: { numerator: 100, denominator: FractionalPercent_DenominatorType.HUNDRED },
    },
  }),
});

/** Returns one status for every request. It replaces filters that cannot be used. */
export const respond: FilterDefinition<{ readonly status: number }> = {
  name: "respond",
  refusals: /^fault_filter_abort$/,
  traits: { isInstant: true, isGuard: true },
  build: ({ config }) => ({ filters: [buildRespond(config)] }),
  replays: {},
};

export const refuseAll: Pick<RequestFilter, "filter" | "config"> = { filter: respond.name, config: { status: 500 } };
