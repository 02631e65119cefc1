import { ConfigSchema as HeaderToMetadataSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/header_to_metadata/v3/header_to_metadata_pb";
import { type FilterReplay, unpack } from "../../core/replay/index.ts";
import { envoyFilter, includesMetadataEntry } from "../kit/index.ts";
import { headerToMetadataChecks } from "./checks.ts";
import { form } from "./form.ts";

const replay: FilterReplay = (config, request) => {
  for (const { header, remove } of unpack(HeaderToMetadataSchema, config).requestRules)
    if (remove) request.headers.delete(header.toLowerCase());
  return {};
};

const name = "envoy.filters.http.header_to_metadata";

export const headerToMetadata = envoyFilter({
  name,
  does: "copies headers and cookies to metadata, for access logs and other filters",
  reason: "writes metadata of its own request only",
  byDefault: true,
  traits: { isInstant: true, writesMetadata: true },
  perRoute: HeaderToMetadataSchema,
  prepare: ({ requestRules }) => ({
    changedHeaders: requestRules.flatMap(({ header, remove }) => (remove ? header : [])),
  }),
  setsMetadata: ({ requestRules }, entry) =>
    requestRules.some(({ onHeaderPresent, onHeaderMissing }) =>
      includesMetadataEntry(name, [onHeaderPresent, onHeaderMissing], entry),
    ),
  checks: headerToMetadataChecks,
  form,
  replay,
});
