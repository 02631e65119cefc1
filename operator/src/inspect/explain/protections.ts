// Explains the built-in protections against bypassing a guard: why a request is rerouted, loses a header, or gets no
// exception from a filter. See docs/reference/protections.md.
import type { Route as SentRoute } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import { exceptionHeaderTests, headerRemovalReason, matchesPath, refusals } from "../../access/index.ts";
import type { FilterException, HeaderTest, PathMatch, RequestFilter, Route } from "../../core/ir/index.ts";
import { headerOf, matchesRegex } from "../../core/replay/index.ts";
import {
  ambiguousPathsPattern,
  backendCredentialName,
  canonicalHeaderName,
  hasPathParametersPattern,
  isUnambiguousPath,
} from "../../filters/index.ts";
import { displayName, type ExplainContext, isVisible, originToRef, stepSourceOf } from "./context.ts";
import type { ExplanationDraft } from "./draft.ts";
import { isSkipped } from "./filter-sources.ts";
import { routeLabel, routeMismatch } from "./losing-routes.ts";
import type { ReplayRequest } from "./replay/index.ts";

export const builtinRefusalOf = (route: SentRoute | undefined) =>
  Object.entries(refusals).find(([name]) => name === route?.name)?.[1];

/** Says why a rule gets a request that its match does not accept as written. */
export function explainPathInterpretation({ steps }: ExplanationDraft, rule: Route, request: ReplayRequest): void {
  const by = routeMismatch(rule, request)?.by;
  const pathExplanation = matchesRegex(hasPathParametersPattern, request.path)
    ? "matches without its parameters (;) and kept slashes, which a guarded or failing rule ignores"
    : "matches case-insensitively, as the backend may read the path";
  if (by === "path") steps.push({ label: "path", text: pathExplanation });
  const [, guardedRule] = rule.name.split(" like ");
  if (guardedRule)
    steps.push({
      label: "path",
      text: rule.match.isWidened
        ? `is one that the pattern of ${routeLabel(guardedRule)} seems to mean, so that rule's guards run`
        : `is rewritten to a path of ${routeLabel(guardedRule)}, so that rule's filters run`,
    });
  if (rule.httpsOnly)
    steps.push({
      label: "listener",
      text: `the rule has its guard only at ${rule.httpsOnly}, so it is not served here`,
    });
  if (by === "method") steps.push({ label: "method", text: "matches with the method that an override header names" });
}

const withheldIdentityReason =
  "a filter of another rule sets it for this backend, and does not acknowledge forged-identity";

export function explainRemovedHeaders(
  { steps }: ExplanationDraft,
  route: SentRoute,
  rule: Route,
  { headers }: ReplayRequest,
): void {
  for (const name of route.requestHeadersToRemove.filter((each) => headers.has(each))) {
    const isWithheld = rule.withheldHeaders?.includes(canonicalHeaderName(name));
    const isAskedFor = rule.requestHeaders?.remove.includes(name);
    const reason = isWithheld ? withheldIdentityReason : isAskedFor ? undefined : headerRemovalReason(name);
    if (reason) steps.push({ label: "header", text: `${name} is removed, because ${reason}` });
  }
}

/** Says why a filter runs for a request that matches its exception as written. */
export function explainIgnoredExceptions(
  context: ExplainContext,
  draft: ExplanationDraft,
  filters: readonly RequestFilter[],
  request: ReplayRequest,
) {
  for (const requestFilter of filters) {
    const { filter, origin, except } = requestFilter;
    if (origin === undefined || except === undefined || !isVisible(context, originToRef(origin))) continue;
    const [name, source] = [displayName(context, originToRef(origin)), stepSourceOf(context, originToRef(origin))];
    if (draft.steps.some((step) => step.object === source.object && isSkipped(step))) continue;
    const [reason] =
      filter === backendCredentialName
        ? withheldCredentialReasons(except, request)
        : except.flatMap((each) => ignoredExceptionReasons(each, requestFilter, request));
    if (reason) draft.steps.push({ label: "except", text: `${name} ${reason}`, ...source });
  }
}

const withheldCredentialReasons = (except: readonly FilterException[], { path }: ReplayRequest): readonly string[] =>
  except.some((each) => each.path) && !isUnambiguousPath(path) && matchesRegex(ambiguousPathsPattern(except), path)
    ? ["adds no credential, because the backend may read the path as an excepted one"]
    : [];

function ignoredExceptionReasons(
  entry: FilterException,
  filter: RequestFilter,
  request: ReplayRequest,
): readonly string[] {
  const { path, methods, clients, hostnames, routes } = entry;
  const matches = (match: PathMatch) => matchesPath(match, request.path.replace(/\?.*/, ""));
  if ((clients ?? hostnames) || (path && !matches(path)) || methods?.includes(request.method) === false) return [];
  const because = (cause: string) => [`ignores its exception, because ${cause}`];
  const rewritten = [...(entry.unless ?? []), ...(entry.detours ?? []).map(({ shown }) => shown)];
  if (rewritten.some((each) => matches(each.path)))
    return because("the rule could route the request to a guarded path or backend");
  const failsHeaderTest = ({ header, pattern, isNegated = false }: HeaderTest) =>
    matchesRegex(pattern, header === ":path" ? request.path : headerOf(request, header)) === isNegated;
  return Object.values(routes ? {} : exceptionHeaderTests(entry, filter)).flatMap(({ cause, tests }) =>
    tests.some(failsHeaderTest) ? because(cause) : [],
  );
}
