import { BodySizeLimitSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/body_size_limit/v3/body_size_limit_pb";
import { bodyLimitEffect, unpack } from "../../core/replay/index.ts";
import { envoyFilter } from "../kit/index.ts";
import { form } from "./form.ts";

export const bodySizeLimit = envoyFilter({
  name: "envoy.filters.http.body_size_limit",
  refusals: /^(body_size_limit|request_payload_too_large)/,
  does: "returns 413 if a request's body is too large, without buffering bodies",
  reason: "can only refuse requests",
  byDefault: true,
  traits: { keepsPath: true, keepsHeaders: true, isGuard: true, limitsBody: true },
  perRoute: BodySizeLimitSchema,
  prepare: ({ maxRequestBytes }) => ({ maxBodyBytes: Number(maxRequestBytes ?? Infinity) }),
  form,
  replay: (config, request) =>
    bodyLimitEffect(request, `the body has more than ${unpack(BodySizeLimitSchema, config).maxRequestBytes} bytes`),
});
