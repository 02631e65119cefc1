import {
  type IPTagging,
  IPTagging_IPTagSchema,
  IPTaggingSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/ip_tagging/v3/ip_tagging_pb";
import { type FilterReplay, unpack } from "../../core/replay/index.ts";
import { checkEach, checkHeaderIsMutable, checkHeaderValues, envoyFilter } from "../kit/index.ts";

const headerOf = ({ ipTagHeader }: IPTagging): string => ipTagHeader?.header.toLowerCase() ?? "x-envoy-ip-tags";

const replay: FilterReplay = (config, request) => {
  request.unsettled.add(headerOf(unpack(IPTaggingSchema, config)));
  return {};
};

export const ipTagging = envoyFilter({
  name: "envoy.filters.http.ip_tagging",
  does: "sets a header that tells the backend which of the configured networks the client is in",
  reason: "changes one header of its own requests",
  byDefault: true,
  traits: { isInstant: true, reselectsRoute: true, tagsClients: true },
  perRoute: IPTaggingSchema,
  prepare: (config) => ({ describesClient: [headerOf(config)] }),
  checks: [
    checkEach(IPTagging_IPTagSchema, ({ ipTagName }, report) => checkHeaderValues({ ip_tag_name: ipTagName }, report)),
    checkEach(IPTaggingSchema, ({ ipTags, ipTagsDatasource, ipTagHeader }, report) => {
      if (ipTagsDatasource !== undefined)
        report(["ip_tags_datasource"], "is not supported: it names a file; use ipTags", "NotSupported");
      else if (ipTags.length === 0) report(["ip_tags"], "is missing");
      if (ipTagHeader !== undefined && ipTagHeader.header !== "")
        checkHeaderIsMutable(ipTagHeader.header, ["ip_tag_header", "header"], report);
    }),
  ],
  replay,
});
