import { CustomResponseSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/custom_response/v3/custom_response_pb";
import { checkEach, envoyFilter, workInProgressReason } from "../kit/index.ts";

export const customResponse = envoyFilter({
  name: "envoy.filters.http.custom_response",
  does: "replaces responses, chosen by their status, for example with error pages of your own",
  reason: workInProgressReason,
  traits: { keepsPath: true, changesMessages: true, readsLate: true },
  perRoute: CustomResponseSchema,
  checks: [
    checkEach(CustomResponseSchema, ({ customResponseMatcher }, report) => {
      if (customResponseMatcher === undefined)
        report(["custom_response_matcher"], "is missing: no response would be replaced", "MissingField");
    }),
  ],
  nested: [
    "envoy.type.matcher.v3.HttpRequestHeaderMatchInput",
    "envoy.type.matcher.v3.HttpResponseHeaderMatchInput",
    "envoy.type.matcher.v3.HttpResponseLocalReplyMatchInput",
    "envoy.type.matcher.v3.HttpResponseStatusCodeClassMatchInput",
    "envoy.type.matcher.v3.HttpResponseStatusCodeMatchInput",
    "envoy.extensions.http.custom_response.local_response_policy.v3.LocalResponsePolicy",
  ],
  replay: () => ({ branches: [{ on: "filter", text: "a custom response, if its matcher selects one" }] }),
});
