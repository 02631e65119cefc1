// Reports what changes where both a route and its Gateway have a policy. In Envoy Gateway, a request passes a single
// list of filters. In Gatewright, it passes those of its Gateway, and then those of its route.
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

const positionOf = ({ field }: PolicyFilter): number => rejectingFeatures.indexOf(field.feature);

const isGlobalLimit = ({ purpose }: PolicyFilter): boolean => purpose.startsWith("global-limit");

const without = (filters: readonly PolicyFilter[], others: readonly PolicyFilter[]): readonly PolicyFilter[] =>
  filters.filter(({ key }) => !others.some((other) => other.key === key));

/** The headers in which an authentication filter passes the user's identity to the backend. */
const headersOf = ({ field }: PolicyFilter): readonly string[] => [
  ...["forwardUsernameHeader", "forwardClientIDHeader"].flatMap((name) => field.at(name).text ?? []),
  ...field.at("http.headersToBackend").texts,
  ...field
    .at("providers")
    .items.flatMap((provider) => provider.at("claimToHeaders").items)
    .flatMap((copy) => copy.at("header").text ?? []),
];

export function noteStackedPolicies({ routes, notes }: AttachingConversion, kinds: readonly PolicyIndex[]): void {
  for (const route of routes)
    for (const listener of route.listeners.filter(({ isHttp }) => isHttp))
      for (const rule of route.rules) {
        const parts = kinds.map(({ filtersOf, above, chain }) => {
          const [upper, policies] = [filtersOf([above(listener) ?? []].flat()), chain(route, rule, listener)];
          const wanted = filtersOf(policies);
          const lacking = without(upper, wanted);
          // Guards are replaced together.
          const skipped = lacking.some(({ field }) => isGuardFeature(field))
            ? upper.filter((each) => isGuardFeature(each.field) || lacking.includes(each))
            : lacking;
          const first = without(upper, skipped);
          return { policy: policies.at(-1), first, later: without(wanted, first), lacking };
        });
        for (const { policy: source, later, lacking } of parts) {
          for (const early of parts.flatMap(({ first }) => first))
            for (const { field } of later.filter(
              (each) => positionOf(each) >= 0 && positionOf(each) < positionOf(early),
            ))
              notes.add(
                { source, topic: "order" },
                "differs",
                `${field.feature} runs after ${early.field.feature} of ${describeObject(early.field.source)}, not before it, so a request that both refuse gets the other filter's response`,
              );
          if ([parts.flatMap(({ first }) => first), later].every((filters) => filters.some(isGlobalLimit)))
            notes.add(
              { source, topic: "rateLimit.global" },
              "differs",
              "a request that a global limit of the Gateway refuses does not count for this policy's limits",
            );
          for (const header of new Set(lacking.flatMap(headersOf)).difference(new Set(later.flatMap(headersOf))))
            notes.add(
              { source, topic: "skipped-login" },
              "differs",
              `the backend never gets a client's own ${header}, since the Gateway's authentication filter removes that header even on routes that skip the filter`,
            );
        }
      }
}
