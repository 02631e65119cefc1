import type { TypedForm } from "../kit/index.ts";

const defaultNamespace = "envoy.lb";

/** https://www.envoyproxy.io/docs/envoy/v1.40.2/configuration/http/http_filters/header_to_metadata_filter */
export const form: TypedForm<"headerToMetadata"> = {
  field: "headerToMetadata",
  config: ({ rules }) => ({
    "@type": "type.googleapis.com/envoy.extensions.filters.http.header_to_metadata.v3.Config",
    requestRules: rules.map(({ header, metadataKey, metadataNamespace = defaultNamespace }) => ({
      header,
      onHeaderPresent: { metadataNamespace, key: metadataKey, type: "STRING" },
    })),
  }),
  fieldMap: {
    requestRules: "rules",
    "requestRules[]": "rules[]",
    "requestRules[].header": "rules[].header",
    "requestRules[].onHeaderPresent.key": "rules[].metadataKey",
    "requestRules[].onHeaderPresent.metadataNamespace": "rules[].metadataNamespace",
  },
};
