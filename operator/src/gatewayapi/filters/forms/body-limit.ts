import type { BodyLimit } from "@gatewright/crd-types/config/v1";
import { parseQuantity } from "../../../core/lib/index.ts";
import type { TypedForm } from "./typed-form.ts";

/** A quantity may be written as a number. */
const bytesOf = ({ maxSize }: { readonly maxSize: string | number }): number => parseQuantity(String(maxSize)) ?? 0;

export const bodyLimit: TypedForm<BodyLimit> = {
  filter: "envoy.filters.http.body_size_limit",
  problem: (spec) =>
    Number.isSafeInteger(bytesOf(spec)) && bytesOf(spec) > 0
      ? undefined
      : { field: "maxSize", message: `${spec.maxSize} is not a whole number of bytes above 0, such as 8Mi` },
  config: (spec) => ({
    "@type": "type.googleapis.com/envoy.extensions.filters.http.body_size_limit.v3.BodySizeLimit",
    maxRequestBytes: bytesOf(spec),
  }),
};
