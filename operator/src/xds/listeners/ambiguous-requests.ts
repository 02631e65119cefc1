// These HTTP filters return 400 for `..%2F` in paths and for lower-case methods, which a backend may read differently
// than the guards do. They cost CPU, so only Gateways whose settings admit these get them.
//
// A guarded host refuses all methods with lower-case letters. Making each filter case-insensitive instead would not
// cover scripts, external servers and regexes.
import type { HttpFilterSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/network/http_connection_manager/v3/http_connection_manager_pb";
import type { ClientSettings, KeptSlashes } from "../../core/ir/index.ts";
import type { Init } from "../../core/proto/index.ts";
import { buildRespond, escapedSlash, regexHeaderMatcher } from "../../filters/index.ts";
import { allPredicates, badRequestEntry, type ConditionalFilter, headerHas, headerMatches } from "../filters/index.ts";

export const escapedDotsFilterName = "gatewright.escaped-dots";
export const lowerCaseMethodFilterName = "gatewright.method-case";

const slash = `(?:/|${escapedSlash})`;

/**
 * Matches dot segments beside an escaped slash, since a backend that decodes `/a/..%2Fb` serves `/b`. Envoy has
 * resolved those between plain slashes by now.
 */
const hasEscapedDots = allPredicates([
  // This test spares most paths the regex.
  headerHas(":path", "contains", "."),
  headerMatches(":path", String.raw`[^?]*${slash}\.\.?(?:(?:${slash}|[;?]).*)?`),
]);

export const escapedDotsRefusals = ({ keepsEscapedSlashes }: KeptSlashes): readonly ConditionalFilter[] =>
  keepsEscapedSlashes
    ? [{ when: hasEscapedDots, filter: { ...buildRespond({ status: 400 }), name: escapedDotsFilterName } }]
    : [];

/** Refuses methods with lower-case letters. Django and Flask read `delete` as `DELETE`, and guards do not. */
const rejectLowerCaseMethod = badRequestEntry(lowerCaseMethodFilterName, [regexHeaderMatcher(":method", ".*[a-z].*")]);

export const methodCaseFilters = ({ allowsCustomMethods }: ClientSettings): readonly Init<typeof HttpFilterSchema>[] =>
  allowsCustomMethods ? [rejectLowerCaseMethod] : [];
