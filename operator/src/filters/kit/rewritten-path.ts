// The router rewrites after all filters. So `header_to_metadata` makes the same substitution in advance, for a script
// that needs the result. CEL could make it too, but would compile the pattern for each request.
import { HeaderValueOption_HeaderAppendAction as Action } from "@gatewright/crd-types/proto/envoy/config/core/v3/base_pb";
import { ConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/header_to_metadata/v3/header_to_metadata_pb";
import { packAny } from "../../core/proto/index.ts";
import type { NamedFilter } from "./filter.ts";
import { writeHeader } from "./messages.ts";
import { mutatingRequest } from "./spellings.ts";

/** The namespace of the metadata with the new path, and the start of the names of the filters that compute it. */
export const rewriteNamespace = "gatewright.rewrite";

export type Substitution = { readonly pattern: string; readonly substitution: string };

const header = "x-gatewright-path";

/** The filters that store the result of each substitution under its key. Envoy stores no path of 8 KiB or more. */
export function storingRewrites(byKey: readonly (readonly [string, Substitution])[]): readonly NamedFilter[] {
  const copy = writeHeader(header, "%PATH(NQ:PATH)%", Action.OVERWRITE_IF_EXISTS_OR_ADD);
  const requestRules = byKey.map(([key, { pattern, substitution }], index) => ({
    header,
    onHeaderPresent: {
      metadataNamespace: rewriteNamespace,
      key,
      regexValueRewrite: { pattern: { regex: pattern }, substitution },
    },
    remove: index === byKey.length - 1,
  }));
  return [
    mutatingRequest([copy], `${rewriteNamespace}.old`),
    { name: `${rewriteNamespace}.new`, typedConfig: packAny(ConfigSchema, { requestRules }) },
  ];
}
