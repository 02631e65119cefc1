import type { RequestFilter } from "../../core/ir/index.ts";
import { knownFilters } from "../extension/index.ts";
import { normalizeSchemes } from "./auth-scheme.ts";
import type { NamedFilter } from "./chain.ts";
import { buildErrorPages } from "./error-pages.ts";
import { buildExternalAuth } from "./external-auth.ts";
import { buildForwardAuth } from "./forward-auth.ts";
import { removeForgedHeaders } from "./identity-headers.ts";
import { preservingQuery } from "./query.ts";
import { buildRespond } from "./respond.ts";
import { buildSession } from "./session.ts";
import { skippingUnknownLength } from "./unknown-length.ts";

type FilterOf = { readonly [F in RequestFilter as F["kind"]]: F };

/** Builds the Envoy filter for each kind of rule or listener filter. */
const builders: { readonly [K in keyof FilterOf]: (filter: FilterOf[K]) => NamedFilter | readonly NamedFilter[] } = {
  extension: ({ filter, config }) => {
    const prepared = knownFilters.get(filter)?.prepare(config.value);
    // Translation rejects unknown HTTPFilters. If one gets here, fail closed.
    if (prepared === undefined) return buildRespond({ status: 500 });
    const { identityHeaders, schemes, needsLength } = prepared;
    const own = preservingQuery(filter, prepared);
    return [
      ...(identityHeaders ? removeForgedHeaders(identityHeaders) : []),
      ...normalizeSchemes(schemes),
      ...(needsLength ? skippingUnknownLength(own) : own),
    ];
  },
  "external-auth": buildExternalAuth,
  "forward-auth": buildForwardAuth,
  "error-pages": buildErrorPages,
  session: buildSession,
  respond: buildRespond,
};

export const buildRequestFilter = <K extends keyof FilterOf>(
  filter: FilterOf[K] & { readonly kind: K },
): readonly NamedFilter[] => [builders[filter.kind](filter)].flat();
