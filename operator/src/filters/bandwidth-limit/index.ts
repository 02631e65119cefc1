import {
  BandwidthLimit_EnableMode,
  BandwidthLimitSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/bandwidth_limit/v3/bandwidth_limit_pb";
import { isToken } from "../../core/envoy-facts/index.ts";
import { replayNoEffect } from "../../core/replay/index.ts";
import { checkEach, envoyFilter } from "../kit/index.ts";
import { warnOfTruncation } from "./truncation.ts";

export const bandwidthLimit = envoyFilter({
  name: "envoy.filters.http.bandwidth_limit",
  does: "limits the bandwidth of requests, responses or both, in KiB per second",
  reason: "slows only the rule that names it",
  byDefault: true,
  traits: { keepsPath: true, limit: "local", restricts: true },
  perRoute: BandwidthLimitSchema,
  checks: [
    checkEach(BandwidthLimitSchema, ({ limitKbps, enableMode, responseTrailerPrefix }, report) => {
      if (limitKbps === undefined) report(["limit_kbps"], "is missing", "MissingField");
      if (enableMode === BandwidthLimit_EnableMode.DISABLED)
        report(["enable_mode"], "is missing: nothing would be limited", "MissingField");
      if (responseTrailerPrefix !== "" && !isToken(responseTrailerPrefix))
        report(["response_trailer_prefix"], "is not a valid prefix for a trailer's name", "InvalidValue");
    }),
  ],
  remarkOn: warnOfTruncation,
  replay: replayNoEffect,
});
