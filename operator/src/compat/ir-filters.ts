// The shapes that filters had in the IR of earlier releases, and those releases' lists of filter names. Today all
// filters have one shape, and traits replace the lists.
import type { RequestFilter } from "../core/ir/index.ts";
import {
  type ExternalAuth as Auth,
  extensionFilterNames,
  reroutesByRequestData,
  restrictsAccess,
  type ServerCall,
  type FilterTraits,
  traitsOf,
  traitsOfName,
} from "../filters/index.ts";
import { unsupportedGuards } from "../gatewayapi/filters/guard.ts";

export { defaultExtensionFilters, extensionFilterNames } from "../filters/index.ts";
export { withRateLimitCounter as countedFor } from "../gatewayapi/filters/index.ts";

type Calling<Kind, Config> = Config & { readonly kind: Kind; readonly cluster: string };

/** @deprecated Use `RequestFilter`. */
export type ExternalAuth = Calling<"external-auth", Auth & { readonly authority: string }>;
/** @deprecated Use `RequestFilter`. */
export type ForwardAuth = Calling<
  "forward-auth",
  ServerCall & { readonly method: string; readonly responseHeaders: readonly string[]; readonly signInUrl?: string }
>;
/** @deprecated Use `RequestFilter`. */
export type ErrorPages = Calling<"error-pages", ServerCall & { readonly statuses: readonly number[] }>;
/** @deprecated One of `extensionFilterNames`. */
export type ExtensionFilterName = `envoy.filters.http.${string}`;

/** @deprecated */
export const mayWait = (filter: RequestFilter): boolean => traitsOf(filter).isInstant !== true;

const namesWhere = (has: (traits: FilterTraits) => boolean | undefined): readonly string[] =>
  extensionFilterNames.filter((name) => has(traitsOfName(name)));

/** @deprecated This list and the following ones name only Envoy's filters, and lack Gatewright's own. */
export const guardFilters = [...namesWhere(({ isGuard }) => isGuard), ...unsupportedGuards];
export const accessGuards = [...namesWhere(restrictsAccess), ...unsupportedGuards];
export const authenticationFilters = namesWhere(({ authenticates }) => authenticates);
export const changingExtensionFilters = namesWhere(({ changesMessages }) => changesMessages);
export const instantExtensionFilters = namesWhere(({ isInstant }) => isInstant);
export const reselectingExtensionFilters = namesWhere(({ reselectsRoute }) => reselectsRoute);
export const restrictingFilters = namesWhere(({ isGuard, restricts }) => isGuard ?? restricts);
export const routeChoosingExtensionFilters = namesWhere(reroutesByRequestData);
