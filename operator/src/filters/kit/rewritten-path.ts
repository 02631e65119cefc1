// Stores a route's regex-rewritten path in metadata, for scripts that need it before the router rewrites. It uses
// `header_to_metadata`, since CEL would compile the pattern for each request.
import { HeaderValueOption_HeaderAppendAction as Action } from "@gatewright/crd-types/proto/envoy/config/core/v3/base_pb";
import { ConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/header_to_metadata/v3/header_to_metadata_pb";
import { packAny } from "../../core/proto/index.ts";
import type { NamedFilter } from "./filter.ts";
import { writeHeader } from "./messages.ts";
import { buildRequestHeaderMutation } from "./spellings.ts";

/** The namespace of the metadata with the new path, and the start of the names of the filters that compute it. */
export const rewriteNamespace = "gatewright.rewrite";

export type Substitution = { readonly pattern: string; readonly substitution: string };

const tempPathHeader = "x-gatewright-path";

/** The filters that store the result of each substitution under its key. Envoy stores no path of 8 KiB or more. */
export function buildRewrittenPathFilters(byKey: readonly (readonly [string, Substitution])[]): readonly NamedFilter[] {
  const copy = writeHeader(tempPathHeader, "%PATH(NQ:PATH)%", Action.OVERWRITE_IF_EXISTS_OR_ADD);
  const requestRules = byKey.map(([key, { pattern, substitution }], index) => ({
    header: tempPathHeader,
    onHeaderPresent: {
      metadataNamespace: rewriteNamespace,
      key,
      regexValueRewrite: { pattern: { regex: pattern }, substitution },
    },
    remove: index === byKey.length - 1,
  }));
  return [
    buildRequestHeaderMutation([copy], `${rewriteNamespace}.old`),
    { name: `${rewriteNamespace}.new`, typedConfig: packAny(ConfigSchema, { requestRules }) },
  ];
}
