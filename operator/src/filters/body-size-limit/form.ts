import { bytesOfSize, type TypedForm } from "../kit/index.ts";

export const form: TypedForm<"bodyLimit"> = {
  field: "bodyLimit",
  problem: ({ maxSize }) =>
    Number.isSafeInteger(bytesOfSize(maxSize)) && bytesOfSize(maxSize) > 0
      ? undefined
      : { field: "maxSize", message: `${maxSize} is not a whole number of bytes above 0, such as 8Mi` },
  config: ({ maxSize }) => ({
    "@type": "type.googleapis.com/envoy.extensions.filters.http.body_size_limit.v3.BodySizeLimit",
    maxRequestBytes: bytesOfSize(maxSize),
  }),
};
