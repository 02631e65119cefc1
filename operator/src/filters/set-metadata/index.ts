import { ConfigSchema as SetMetadataSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/set_metadata/v3/set_metadata_pb";
import { replayNoEffect } from "../../core/replay/index.ts";
import { checkEach, envoyFilter } from "../kit/index.ts";

export const setMetadata = envoyFilter({
  name: "envoy.filters.http.set_metadata",
  does: "adds fixed metadata to requests, for access logs and other filters",
  reason: "writes metadata of its own request only",
  byDefault: true,
  traits: { isInstant: true, writesMetadata: true },
  perRoute: SetMetadataSchema,
  // The configuration itself has the deprecated form of one item.
  setsMetadata: (config, { namespace, key }) =>
    [config, ...config.metadata].some(
      ({ metadataNamespace, value = {} }) => metadataNamespace === namespace && Object.hasOwn(value, key),
    ),
  checks: [
    checkEach(SetMetadataSchema, ({ metadata, value }, report) => {
      if (metadata.length === 0 && value === undefined) report(["metadata"], "is missing", "MissingField");
      for (const [index, item] of metadata.entries())
        if (item.value === undefined && item.typedValue === undefined)
          report(["metadata", index, "value"], "is missing", "MissingField");
    }),
  ],
  replay: replayNoEffect,
});
