// Reports what changes where a request meets several policies. In Envoy Gateway, it passes a single list of filters. In
// Gatewright, it passes those of its Gateway, and then those of its route, each in phases.
import { describeObject, type PolicyFilter } from "./conversion.ts";
import type { AttachingConversion } from "./attachment.ts";
import type { PolicyIndex } from "./policies.ts";
import { isGuardFeature } from "./verdicts.ts";

/** The features that can refuse a request, in the order in which Envoy Gateway runs them. */
const rejectingFeatures = [
  "faultInjection",
  "csrf",
  "extAuth",
  "apiKeyAuth",
  "basicAuth",
  "oidc",
  "jwt",
  "requestBuffer",
  "authorization",
  "rateLimit",
];

const executionIndexOf = ({ field }: PolicyFilter): number => rejectingFeatures.indexOf(field.feature);

const isGlobalLimit = ({ purpose }: PolicyFilter): boolean => purpose.startsWith("global-limit");

const subtractFilters = (filters: readonly PolicyFilter[], others: readonly PolicyFilter[]): readonly PolicyFilter[] =>
  filters.filter(({ key }) => !others.some((other) => other.key === key));

/** The headers in which an authentication filter passes the user's identity to the backend. */
const identityHeadersOf = ({ field }: PolicyFilter): readonly string[] => [
  ...["forwardUsernameHeader", "forwardClientIDHeader"].flatMap((name) => field.at(name).text ?? []),
  ...field.at("http.headersToBackend").texts,
  ...field
    .at("providers")
    .items.flatMap((provider) => provider.at("claimToHeaders").items)
    .flatMap((copy) => copy.at("header").text ?? []),
];

export function noteStackedPolicies(
  { routes, notes }: AttachingConversion,
  policyIndexes: readonly PolicyIndex[],
): void {
  for (const route of routes)
    for (const listener of route.listeners.filter(({ isHttp }) => isHttp))
      for (const rule of route.rules) {
        const parts = policyIndexes.map(({ filtersOf, above, chain }) => {
          const [listenerFilters, policies] = [filtersOf([above(listener) ?? []].flat()), chain(route, rule, listener)];
          const desiredFilters = filtersOf(policies);
          const replacedFilters = subtractFilters(listenerFilters, desiredFilters);
          // Guards are replaced together.
          const skipped = replacedFilters.some(({ field }) => isGuardFeature(field))
            ? listenerFilters.filter((each) => isGuardFeature(each.field) || replacedFilters.includes(each))
            : replacedFilters;
          const gatewayFilters = subtractFilters(listenerFilters, skipped);
          return {
            policy: policies.at(-1),
            first: gatewayFilters,
            later: subtractFilters(desiredFilters, gatewayFilters),
            lacking: replacedFilters,
          };
        });
        for (const { policy: source, later: routeFilters, lacking: replacedFilters } of parts) {
          for (const gatewayFilter of parts.flatMap(({ first: gatewayFilters }) => gatewayFilters))
            for (const { field } of routeFilters.filter(
              (each) => executionIndexOf(each) >= 0 && executionIndexOf(each) < executionIndexOf(gatewayFilter),
            ))
              notes.add(
                { source, topic: "order" },
                "differs",
                `${field.feature} runs after ${gatewayFilter.field.feature} of ${describeObject(gatewayFilter.field.source)}, not before it, so a request that both refuse gets the other filter's response`,
              );
          if (
            [parts.flatMap(({ first: gatewayFilters }) => gatewayFilters), routeFilters].every((filters) =>
              filters.some(isGlobalLimit),
            )
          )
            notes.add(
              { source, topic: "rateLimit.global" },
              "differs",
              "a request that a global limit of the Gateway refuses does not count for this policy's limits",
            );
          for (const header of new Set(replacedFilters.flatMap(identityHeadersOf)).difference(
            new Set(routeFilters.flatMap(identityHeadersOf)),
          ))
            notes.add(
              { source, topic: "skipped-login" },
              "differs",
              `the backend never gets a client's own ${header}, since the Gateway's authentication filter removes that header even on routes that skip the filter`,
            );
        }
      }
}

/** The features whose phase can come before that of a health check. */
const checksOfClients = /^(extAuth|apiKeyAuth|basicAuth|oidc|jwt|authorization)$/;

/** Envoy Gateway answers health checks before all guards, so a load balancer may lack what these ask for. */
export function confirmGuardedHealthChecks(
  { listeners, notes }: AttachingConversion,
  client: PolicyIndex,
  security: PolicyIndex,
): void {
  for (const listener of listeners.filter(({ isHttp }) => isHttp)) {
    const filtersAt = ({ filtersOf, above }: PolicyIndex) => filtersOf([above(listener) ?? []].flat());
    const check = filtersAt(client).find(({ field }) => field.feature === "healthCheck");
    const guard = filtersAt(security).find(({ field }) => checksOfClients.test(field.feature));
    if (check && guard)
      notes.confirm(
        check.field.subject,
        `${guard.field.feature} of ${describeObject(guard.field.source)} may refuse these requests first: let your load balancer check a listener without guards, or only connect`,
      );
  }
}
