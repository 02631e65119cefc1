import { parseQuantity } from "../../core/lib/index.ts";
import type { TypedForm } from "../kit/index.ts";

/** `maxSize` in bytes. A Kubernetes quantity may be a string or a number. */
const bytesOf = ({ maxSize }: { readonly maxSize: string | number }): number => parseQuantity(String(maxSize)) ?? 0;

export const form: TypedForm<"bodyLimit"> = {
  field: "bodyLimit",
  problem: (spec) =>
    Number.isSafeInteger(bytesOf(spec)) && bytesOf(spec) > 0
      ? undefined
      : { field: "maxSize", message: `${spec.maxSize} is not a whole number of bytes above 0, such as 8Mi` },
  config: (spec) => ({
    "@type": "type.googleapis.com/envoy.extensions.filters.http.body_size_limit.v3.BodySizeLimit",
    maxRequestBytes: bytesOf(spec),
  }),
};
