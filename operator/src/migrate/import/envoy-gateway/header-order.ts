// Finds the guards that would see other request headers after an import from Envoy Gateway, which has a single filter
// chain. In Gatewright, the filters of a Gateway run before those of a route, and header_mutation runs after guards. If
// a guard would therefore see the client's own value, the requests get 403 until the user decides.
import { namespacedName, type SourceObject } from "../input/objects.ts";
import { denyChoice } from "../report/notes.ts";
import { describeObject, failClosedFilter } from "./conversion.ts";
import { type SpecField, specFieldOf } from "./field.ts";
import { anyHeader, headerFeaturesOf, headersOverlap, headersReadBy, headersSetBy, textsAt } from "./guard-headers.ts";
import { type AttachingConversion, attachToListeners } from "./attachment.ts";
import type { PolicyIndex } from "./policies.ts";
import { routeKinds, type SourceListener } from "./topology.ts";

const objectId = (source: SourceObject) => `${source.kind}/${namespacedName(source)}`;

/**
 * The objects that read or set a header before `earlyHeaders` has changed it. `guards` are the kinds of policies that
 * have guards.
 */
function findEarlyHeaderUsers(
  { routes }: AttachingConversion,
  earlyHeaders: SpecField,
  listeners: readonly SourceListener[],
  guards: readonly PolicyIndex[],
) {
  // These are left out, so the guards of routes miss them too.
  const hasUnimportedEdits = ["mutations", "removeOnMatch"].some((name) => earlyHeaders.at(name).isSet);
  const changed = hasUnimportedEdits
    ? [anyHeader]
    : ["set.name", "add.name", "addIfAbsent.name", "remove"].flatMap((path) => textsAt(earlyHeaders, path));
  const policies = guards.flatMap(({ all, above }) =>
    hasUnimportedEdits ? all : listeners.flatMap((each) => above(each) ?? []),
  );
  const fields = [earlyHeaders.source, ...policies].flatMap(headerFeaturesOf);
  const matching = routes.filter(
    (route) =>
      route.listeners.some((listener) => listeners.includes(listener)) &&
      route.rules.some((rule) => headersOverlap(changed, textsAt(rule, "matches.headers.name"))),
  );
  const using = fields.filter((field) => headersOverlap(changed, [...headersReadBy(field), ...headersSetBy(field)]));
  return [...new Set([...using, ...matching].map(({ source }) => source))];
}

/**
 * Makes a listener fail closed if a guard or a route's match on it would not see the changes of `earlyRequestHeaders`.
 */
export function checkEarlyHeaders(
  context: AttachingConversion,
  client: PolicyIndex,
  guards: readonly PolicyIndex[],
): void {
  const served = context.listeners.filter(({ isHttp }) => isHttp);
  for (const ofGateway of Map.groupBy(served, ({ gateway }) => gateway).values())
    for (const [policy, listeners] of Map.groupBy(ofGateway, client.above)) {
      if (policy === undefined) continue;
      const earlyHeaders = specFieldOf(policy).at("headers.earlyRequestHeaders");
      const answers = findEarlyHeaderUsers(context, earlyHeaders, listeners, guards).map((user) =>
        context.notes.ask(
          { ...earlyHeaders.subject, topic: `${earlyHeaders.topic}/${objectId(user)}` },
          `${describeObject(user)} uses these headers before they are changed, so it gets what the client has sent`,
          { ...denyChoice, ignore: "it does not depend on these changes" },
          "blocked",
        ),
      );
      if (answers.some((answer) => answer !== "ignore"))
        attachToListeners(context, failClosedFilter(earlyHeaders), listeners);
    }
}

/**
 * Refuses to convert a route's authentication if it sets a header that a guard of the Gateway, which runs first, reads.
 */
export function checkRouteAuthOrder(
  context: AttachingConversion,
  security: PolicyIndex,
  others: readonly PolicyIndex[],
): void {
  const { routes, listeners, lookup, verdicts } = context;
  const check = (policy: SourceObject | undefined, earlier: readonly SpecField[]) => {
    for (const authFeature of headerFeaturesOf(policy))
      for (const guard of earlier.filter((each) => headersOverlap(headersReadBy(each), headersSetBy(authFeature))))
        verdicts.refuse(
          authFeature,
          `${guard.feature} of ${describeObject(guard.source)} runs first, so it gets the client's values of the headers that ${authFeature.feature} sets: attach that policy to routes`,
          { ignore: "that policy does not depend on these headers" },
        );
  };
  for (const route of routes)
    for (const listener of route.listeners.filter(({ isHttp }) => isHttp))
      for (const rule of route.rules) {
        const routePolicy = security.chain(route, rule, listener).at(-1);
        if (routePolicy === security.above(listener)) continue;
        const earlier = others.flatMap(({ above, chain }) => {
          const wanted = chain(route, rule, listener).flatMap(headerFeaturesOf).flatMap(headersReadBy);
          return headerFeaturesOf(above(listener)).filter((guard) => headersOverlap(headersReadBy(guard), wanted));
        });
        check(routePolicy, earlier);
      }
  // A route that the input lacks can be on any listener, and gets no copy of the Gateway's `authorization`.
  const ofListeners = ({ above }: PolicyIndex) => [...new Set(listeners.map(above))].flatMap(headerFeaturesOf);
  const authorizations = ofListeners(security).filter(({ feature }) => feature === "authorization");
  const guardsOfAnyListener = [...authorizations, ...others.flatMap(ofListeners)];
  for (const [target, policy] of security.winners)
    if (routeKinds.includes(target.kind) && lookup(target.kind, namespacedName(target)) === undefined)
      check(policy, guardsOfAnyListener);
}
