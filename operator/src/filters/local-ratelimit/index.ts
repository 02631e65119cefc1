import { LocalRateLimitSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/local_ratelimit/v3/local_rate_limit_pb";
import { mayAnswer, unpack } from "../../core/replay/index.ts";
import { envoyFilter } from "../kit/index.ts";
import { rateLimitChecks } from "./checks.ts";
import { form } from "./form.ts";

export const localRatelimit = envoyFilter({
  name: "envoy.filters.http.local_ratelimit",
  does: "answers 429 to requests beyond a number in a time",
  reason: "can only refuse requests",
  byDefault: true,
  traits: { keepsPath: true, isLimit: true, isGuard: true },
  perRoute: LocalRateLimitSchema,
  checks: rateLimitChecks,
  form,
  replay: (config) => mayAnswer(unpack(LocalRateLimitSchema, config).status?.code ?? 429, "the limit is reached"),
});
