import { durationMs } from "@bufbuild/protobuf/wkt";
import type { TokenBucket } from "@gatewright/crd-types/proto/envoy/type/v3/token_bucket_pb";
import {
  type LocalRateLimit,
  LocalRateLimitSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/local_ratelimit/v3/local_rate_limit_pb";
import { RateLimitSchema } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import { checkEach, descriptorChecks, type MessageCheck, type ReportField, routePatchHint } from "../kit/index.ts";

/** https://www.envoyproxy.io/docs/envoy/v1.40.2/configuration/http/http_filters/local_rate_limit_filter */
export const rateLimitChecks: readonly MessageCheck[] = [
  checkEach(LocalRateLimitSchema, checkRateLimit),
  checkEach(RateLimitSchema, ({ stage, disableKey, limit, applyOnStreamDone }, report) => {
    if (stage !== undefined) report(["stage"], "is not supported");
    if (disableKey !== "") report(["disable_key"], "is not supported");
    if (limit !== undefined) report(["limit"], "is not supported");
    if (applyOnStreamDone) report(["apply_on_stream_done"], "is not supported", "NotSupported");
  }),
  ...descriptorChecks,
];

const hundredPercentExample = "{defaultValue: {numerator: 100}}";

function checkRateLimit(config: LocalRateLimit, report: ReportField): void {
  const { tokenBucket, filterEnabled, descriptors, rateLimits } = config;
  if (tokenBucket === undefined) report(["token_bucket"], `is missing${routePatchHint}`, "MissingField");
  else checkInterval(tokenBucket, ["token_bucket"], report);
  if (filterEnabled === undefined)
    report(
      ["filter_enabled"],
      `is missing: no request would be counted; set it and filterEnforced to ${hundredPercentExample}`,
      "MissingField",
    );
  const seen = new Set<string>();
  for (const [index, descriptor] of descriptors.entries()) {
    if (descriptor.tokenBucket !== undefined)
      checkInterval(descriptor.tokenBucket, ["descriptors", index, "token_bucket"], report);
    const entries = JSON.stringify(descriptor.entries.map(({ key, value }) => [key, value]));
    if (seen.has(entries)) report(["descriptors", index, "entries"], "are the same as those of an earlier descriptor");
    seen.add(entries);
  }
  if (descriptors.length > 0 && rateLimits.length === 0)
    report(["descriptors"], `needs rateLimits, which define how requests are counted${routePatchHint}`, "MissingField");
  if (config.localClusterRateLimit !== undefined)
    report(
      ["local_cluster_rate_limit"],
      "is not supported: an Envoy does not know how many replicas there are",
      "NotSupported",
    );
}

const minIntervalMs = 50;

function checkInterval({ fillInterval }: TokenBucket, at: readonly (string | number)[], report: ReportField): void {
  if (fillInterval !== undefined && durationMs(fillInterval) < minIntervalMs)
    report([...at, "fill_interval"], `must be at least ${minIntervalMs / 1000}s`);
}
