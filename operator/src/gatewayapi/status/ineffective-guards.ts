// Warns about a guard that an earlier one makes useless: a second login by the same header, or a looser limit.
import { describeRoute, type FilterList, keyOfOrigin, type RequestFilter, type Route } from "../../core/ir/index.ts";
import { type FilterWarning, headerUseOf, rateOf, traitsOf } from "../../filters/index.ts";
import { coversPaths } from "../../access/index.ts";

const titleOf = ({ origin }: RequestFilter): string => `HTTPFilter ${keyOfOrigin(origin)}`;
const describeOrigin = ({ origin }: Route): string => describeRoute(origin.kind, keyOfOrigin(origin));

/** Whether one of the filter's exceptions may exempt all of the rule's requests. */
const exemptsRule = ({ except = [] }: RequestFilter, { match }: Route): boolean =>
  except.some(({ path, methods, clients }) => !methods && !clients && (!path || coversPaths(path, match.path)));

const remedyFor = (other: RequestFilter, { origin }: Route): string =>
  `to replace ${titleOf(other)} there, add {routes: [{name: ${origin.name}, namespace: ${origin.namespace}}]} to its except`;

/** Warns about a guard that was probably meant to replace one of the `earlier` ones. */
export function* warnOfEarlierGuards(
  filter: RequestFilter,
  earlier: FilterList,
  route: Route,
): Generator<FilterWarning> {
  const { authenticates, limit } = traitsOf(filter);
  if ((authenticates ?? limit) === undefined || exemptsRule(filter, route)) return;
  const others = earlier.filter(
    (each) => each.origin && titleOf(each) !== titleOf(filter) && !exemptsRule(each, route),
  );
  for (const other of others) {
    const header = sharedCredentialHeader(filter, other);
    if (header !== undefined)
      yield [
        "two-logins",
        `this filter runs in addition to ${titleOf(other)} for ${describeOrigin(route)}, and both read the one header ${header}, so only credentials that both accept can pass; ${remedyFor(other, route)}`,
      ];
    if (isLooserLimit(filter, other))
      yield [
        "looser-limit",
        `this filter has no effect for ${describeOrigin(route)}: limits add up, and ${titleOf(other)} allows fewer requests; ${remedyFor(other, route)}`,
      ];
  }
}

/** The header in which one authentication filter expects a password, and the other expects its own credentials. */
function sharedCredentialHeader(one: RequestFilter, other: RequestFilter): string | undefined {
  const [own = [], others = []] = [one, other].map((authFilter) => headerUseOf(authFilter)?.schemes);
  const all = [...own, ...others];
  const header = all.find(({ scheme }) => scheme === "Basic")?.header;
  return own.length > 0 && others.length > 0 && all.every((each) => each.header === header) ? header : undefined;
}

/** Whether a limit can refuse no request that the `other` one has let through. */
function isLooserLimit(limit: RequestFilter, other: RequestFilter): boolean {
  const [own, outer] = [limit, other].map(rateOf);
  if (own === undefined || outer === undefined || traitsOf(limit).limit !== traitsOf(other).limit) return false;
  return [own.keys, ""].includes(outer.keys) && own.perSecond > outer.perSecond && own.burst >= outer.burst;
}
