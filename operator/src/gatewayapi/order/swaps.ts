// Compares two filters of a list, for status messages: why the second must run first (`mustRunFirstReason`), and what
// changes if they run in the opposite of their written order (`swapEffectOf`).
import type { RequestFilter } from "../../core/ir/index.ts";
import {
  describeMetadataEntry,
  type FilterTraits,
  hasOrderNeed,
  headerUseOf,
  isEnvoyFilter,
  isRateLimit,
  keepsPath,
  mayPauseStream,
  restrictsAccess,
  setsTrustedHeaders,
  traitsOf,
} from "../../filters/index.ts";
import type { WrittenFilter } from "../views.ts";
import { givesClaims, providesClaimsFor } from "./claims.ts";
import { metadataCopiedFrom, metadataDependencyOn } from "./metadata.ts";

type TitledFilter = { readonly title: string; readonly filter: RequestFilter; readonly traits: FilterTraits };

const toTitledFilter = ({ title }: WrittenFilter, filter: RequestFilter): TitledFilter => ({
  title,
  filter,
  traits: traitsOf(filter),
});
const headersWrittenBy = (filter: RequestFilter): readonly string[] => headerUseOf(filter)?.writes ?? [];
const readsHeader = (filter: RequestFilter, header: string): boolean => headerUseOf(filter)?.reads(header) === true;

/** Whether part of a body may be missed while the filter pauses the request. A local rate limit decides at once. */
export function pausesRequests(filter: RequestFilter): boolean {
  const { limit, isGuard } = traitsOf(filter);
  return mayPauseStream(filter) && !(limit === "local" && isGuard);
}

/** Why `second` must run before `first`, if it must. `earlier` are the filters that run before both. */
export function mustRunFirstReason(first: WrittenFilter, second: WrittenFilter, earlier: readonly RequestFilter[]) {
  if (first.filter === undefined || second.filter === undefined) return undefined;
  const [one, other] = [toTitledFilter(first, first.filter), toTitledFilter(second, second.filter)];
  if (hasOrderNeed(other.traits, "wholeBody") && !hasOrderNeed(one.traits, "wholeBody") && pausesRequests(one.filter))
    return `${other.title} must get the whole body, and ${one.title} may hold the request while it arrives`;
  const changesPath = one.traits.changesMessages && !one.traits.reselectsRoute && !keepsPath(one.filter);
  if (other.traits.reselectsRoute && changesPath)
    return `${other.title} selects the route again, and ${one.title} may change the path`;
  const entry = metadataDependencyOn(one.filter, other.filter, earlier);
  if (entry !== undefined)
    return `${one.title} depends on ${describeMetadataEntry(entry)}, which ${other.title} writes`;
  return identityOrderReason(one, other, earlier) ?? headerOrderReason(one, other, earlier);
}

function identityOrderReason(
  reader: TitledFilter,
  authFilter: TitledFilter,
  earlier: readonly RequestFilter[],
): string | undefined {
  const { title, filter, traits } = reader;
  if (hasOrderNeed(traits, "claims") && givesClaims(authFilter.filter, filter) && !providesClaimsFor(earlier, filter))
    return `${title} needs the claims that ${authFilter.title} verifies`;
  const givesClient = (each: FilterTraits) =>
    hasOrderNeed(traits, "client")
      ? each.provides === "client"
      : hasOrderNeed(traits, "identity") && each.authenticates === true;
  return givesClient(authFilter.traits) && !earlier.map(traitsOf).some(givesClient)
    ? `${title} counts requests by the client that ${authFilter.title} identifies`
    : undefined;
}

/**
 * A guard must not check a header that a later filter sets as trusted, since it would see the client's value. There are
 * two exemptions: a script may prepare credentials for authentication, and one authentication filter may precede
 * another.
 */
function headerOrderReason(
  reader: TitledFilter,
  writer: TitledFilter,
  earlier: readonly RequestFilter[],
): string | undefined {
  const { isGuard, authenticates, changesMessages } = reader.traits;
  if (!isGuard || changesMessages || !setsTrustedHeaders(writer.traits)) return undefined;
  if (authenticates && writer.traits.authenticates) return undefined;
  const trustedHeaders = earlier.filter((each) => setsTrustedHeaders(traitsOf(each))).flatMap(headersWrittenBy);
  const header = headersWrittenBy(writer.filter).find(
    (name) => readsHeader(reader.filter, name) && !trustedHeaders.includes(name),
  );
  return header && `${reader.title} reads ${header}, which a client can forge until ${writer.title} has set it`;
}

const mayRespond = ({ isGuard, restricts, limitsBody }: FilterTraits): boolean =>
  (isGuard ?? restricts ?? limitsBody) === true;

/** What changes if `second` runs before `first`. Undefined if no client, backend or server can observe a difference. */
export function swapEffectOf(first: WrittenFilter, second: WrittenFilter): string | undefined {
  if (second.does === "cors" || (second.filter && traitsOf(second.filter).isCors))
    return first.filter && mayRespond(traitsOf(first.filter)) ? `preflight requests skip ${first.title}` : undefined;
  if (second.filter === undefined) return undefined;
  const other = toTitledFilter(second, second.filter);
  if (first.filter === undefined || traitsOf(first.filter).storesResponses) return effectOnForwarding(first, other);
  const one = toTitledFilter(first, first.filter);
  return effectOnResponses(one, other) ?? effectOnHeaders(one, other) ?? effectOnBodies(one, other);
}

/** The effect on what Envoy does after all filters: it changes the request, or responds in place of the backend. */
function effectOnForwarding({ title, does, headers = [] }: WrittenFilter, { filter, traits }: TitledFilter) {
  if (does === "cors") return undefined;
  if (does !== "change")
    return mayRespond(traits) ? `it can refuse requests that ${title} would respond to` : undefined;
  const seesAll = traits.changesAnyHeader === true;
  const isAccessPolicy = restrictsAccess(traits) && traits.isInstant && !traits.authenticates;
  const seesUrl = seesAll || isAccessPolicy || (filter.servers !== undefined && traits.limit === undefined);
  const unseen = headers.find((name) => seesAll || readsHeader(filter, name) || (name.startsWith(":") && seesUrl));
  if (unseen !== undefined) return `it sees ${unseen.replace(":", "the ")} as the client sent it`;
  const overridden = headers.find((name) => headersWrittenBy(filter).includes(name));
  return overridden && `${title} overrides its change of ${overridden}`;
}

function effectOnResponses(first: TitledFilter, second: TitledFilter): string | undefined {
  const { title, traits } = first;
  if (second.traits.replacesResponses && traits.replacesResponses) return `its pages replace those of ${title}`;
  if (second.traits.replacesResponses && mayRespond(traits)) return `it also replaces the errors of ${title}`;
  if (!mayRespond(second.traits)) return undefined;
  if (traits.replacesResponses) return `${title} does not replace its errors`;
  if (!mayRespond(traits)) return undefined;
  if (isRateLimit(second.traits)) return `the limit also counts the requests that ${title} refuses`;
  if (isRateLimit(traits)) return `the limit does not count the requests that ${second.title} refuses`;
  // A valid `geoIP` refuses no request, so only its headers can matter to an authentication filter.
  if (traits.provides === "country" && second.traits.authenticates && second.filter.servers === undefined)
    return undefined;
  return second.filter.servers === undefined
    ? `a request that both refuse gets its response, not that of ${title}`
    : `its server also gets the requests that ${title} refuses, and may respond to them`;
}

function effectOnHeaders(first: TitledFilter, second: TitledFilter): string | undefined {
  const uses = ({ filter, traits }: TitledFilter, header: string) =>
    traits.changesAnyHeader ?? (readsHeader(filter, header) || headersWrittenBy(filter).includes(header));
  const unseen = headersWrittenBy(first.filter).find((header) => uses(second, header));
  if (unseen !== undefined) return `it sees ${unseen} as the client sent it`;
  const changed = headersWrittenBy(second.filter).find((header) => uses(first, header));
  if (changed !== undefined) return `${first.title} sees ${changed} as ${second.title} leaves it`;
  // We do not know which names a script or metadata uses, so we assume that a guard may depend on them.
  const mayPassDataTo = (writer: TitledFilter, { filter, traits }: TitledFilter) =>
    (writer.traits.changesAnyHeader &&
      writer.traits.changesMessages &&
      (traits.writesMetadata ?? traits.changesMessages)) ??
    (writer.traits.writesMetadata && traits.isGuard && !traits.authenticates && isEnvoyFilter(filter));
  const passesDataTo = (writer: TitledFilter, reader: TitledFilter) =>
    metadataCopiedFrom(writer.filter, reader.filter).length > 0 || mayPassDataTo(writer, reader);
  if (passesDataTo(first, second)) return `it does not see what ${first.title} sets`;
  return passesDataTo(second, first) ? `${first.title} sees what ${second.title} sets` : undefined;
}

function effectOnBodies(first: TitledFilter, second: TitledFilter): string | undefined {
  const changes = ({ traits }: TitledFilter) => traits.changesMessages === true && traits.isInstant !== true;
  const uses = (each: TitledFilter) => changes(each) || (each.traits.readsBody ?? each.traits.limitsBody) === true;
  if (changes(first) && uses(second)) return `it sees the body before ${first.title} has changed it`;
  return changes(second) && uses(first) ? `${first.title} sees the body as ${second.title} has changed it` : undefined;
}
