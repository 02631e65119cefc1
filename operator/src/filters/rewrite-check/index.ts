// Refuses a request whose `pathRewrite` would create a dot segment, as `/thumbs/$1` does with `../admin`. The router
// rewrites after all filters, and does not normalize the result. So `header_to_metadata` makes the same substitution in
// advance, so that a script can check the result. CEL could make it too, but would compile the pattern for each
// request.
import { HeaderValueOption_HeaderAppendAction as Action } from "@gatewright/crd-types/proto/envoy/config/core/v3/base_pb";
import { ConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/header_to_metadata/v3/header_to_metadata_pb";
import { textOf } from "../../core/lib/index.ts";
import { packAny } from "../../core/proto/index.ts";
import { answers, type FilterReplay, replaceRegex, splitPath } from "../../core/replay/index.ts";
import { buildScript, contextOf, type Filter, luaFiles, mutatingRequest, writeHeader } from "../kit/index.ts";

export { mayCreateDotSegment } from "./segments.ts";

/** The namespace of the metadata with the new path, and the start of the names of the filters that compute it. */
export const rewriteNamespace = "gatewright.rewrite";

const header = "x-gatewright-path";
const source = luaFiles("rewrite-check/refuse.lua");

const replay: FilterReplay = (config, request) => {
  const { pattern, substitution } = contextOf(config);
  const path = replaceRegex(textOf(pattern), textOf(substitution), splitPath(request.path).path);
  return /(?:[/\\]|%2f|%5c)(?:\.|%2e){1,2}(?:[/\\;]|%2f|%5c|$)/i.test(path)
    ? answers(400, "lua_response", `pathRewrite gives ${path}, which has a dot segment`)
    : {};
};

export const rewriteCheck: Filter<{ readonly pattern: string; readonly substitution: string }> = {
  name: "rewriteCheck",
  traits: { isInstant: true },
  build: ({ config: { pattern, substitution } }) => {
    const copy = writeHeader(header, "%PATH(NQ:PATH)%", Action.OVERWRITE_IF_EXISTS_OR_ADD);
    const regexValueRewrite = { pattern: { regex: pattern }, substitution };
    const onHeaderPresent = { metadataNamespace: rewriteNamespace, key: "path", regexValueRewrite };
    const typedConfig = packAny(ConfigSchema, { requestRules: [{ header, onHeaderPresent, remove: true }] });
    return {
      filters: [
        mutatingRequest([copy], `${rewriteNamespace}.old`),
        { name: `${rewriteNamespace}.new`, typedConfig },
        buildScript("dot_segment", source, { pattern, substitution }),
      ],
    };
  },
  replays: { dot_segment: replay },
};
