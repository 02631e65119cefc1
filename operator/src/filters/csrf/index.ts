import { fromBinary } from "@bufbuild/protobuf";
import { CsrfPolicySchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/csrf/v3/csrf_pb";
import { possibleResponseEffect } from "../../core/replay/index.ts";
import { envoyFilter } from "../kit/index.ts";

export const csrf = envoyFilter({
  name: "envoy.filters.http.csrf",
  refusals: /^csrf_/,
  does: "refuses state-changing requests that come from a page of another site",
  reason: "can only refuse requests",
  byDefault: true,
  traits: { isInstant: true, keepsHeaders: true, isGuard: true },
  perRoute: CsrfPolicySchema,
  opaqueWarningsOf: ({ value }) =>
    fromBinary(CsrfPolicySchema, value).additionalOrigins.flatMap(({ matchPattern: { value: pattern } }, index) => {
      const text = typeof pattern === "object" ? ("regex" in pattern ? pattern.regex : "") : (pattern ?? "");
      const message = `additionalOrigins[${index}] never matches: Envoy compares only an origin's host and port, so leave out the scheme`;
      return /^\^?https?\??:\\?\/\\?\/[^|]*$/.test(text) ? { rule: "futile-setting", message } : [];
    }),
  replay: (_, { method }) =>
    ["POST", "PUT", "DELETE", "PATCH"].includes(method)
      ? possibleResponseEffect(403, "the origin is missing or is another site")
      : {},
});
