// Envoy Gateway has one filter chain, in which guards see the headers that earlier filters have changed. In Gatewright,
// the filters of a Gateway run before those of a route, and header_mutation runs after guards. If a guard would
// therefore see the client's own value, the requests get 403 until the user decides.
import { keyOf, type SourceObject } from "../input/objects.ts";
import { denial } from "../report/notes.ts";
import { closedFilter, describe } from "./conversion.ts";
import { type Field, specOf } from "./field.ts";
import { anyHeader, headerUsersIn, overlap, readBy, setBy, textsAt } from "./guard-headers.ts";
import { attachToListeners, type Placing } from "./placement.ts";
import type { Policies } from "./policies.ts";
import { type Listener, routeKinds } from "./topology.ts";

const idOf = (source: SourceObject) => `${source.kind}/${keyOf(source)}`;

/**
 * The objects that read or set a header before `early` has changed it. `guards` are the kinds of policies that have
 * guards.
 */
function earlierUsers({ routes }: Placing, early: Field, listeners: readonly Listener[], guards: readonly Policies[]) {
  // These are left out, so the guards of routes miss them too.
  const isPartial = ["mutations", "removeOnMatch"].some((name) => early.at(name).isSet);
  const changed = isPartial
    ? [anyHeader]
    : ["set.name", "add.name", "addIfAbsent.name", "remove"].flatMap((path) => textsAt(early, path));
  const policies = guards.flatMap(({ all, above }) =>
    isPartial ? all : listeners.flatMap((each) => above(each) ?? []),
  );
  const fields = [early.source, ...policies].flatMap(headerUsersIn);
  const matching = routes.filter(
    (route) =>
      route.listeners.some((listener) => listeners.includes(listener)) &&
      route.rules.some((rule) => overlap(changed, textsAt(rule, "matches.headers.name"))),
  );
  const using = fields.filter((field) => overlap(changed, [...readBy(field), ...setBy(field)]));
  return [...new Set([...using, ...matching].map(({ source }) => source))];
}

/**
 * Makes a listener fail closed if a guard or a route's match on it would not see the changes of `earlyRequestHeaders`.
 */
export function checkEarlyHeaders(placing: Placing, client: Policies, guards: readonly Policies[]): void {
  const served = placing.listeners.filter(({ isHttp }) => isHttp);
  for (const ofGateway of Map.groupBy(served, ({ gateway }) => gateway).values())
    for (const [policy, listeners] of Map.groupBy(ofGateway, client.above)) {
      if (policy === undefined) continue;
      const early = specOf(policy).at("headers.earlyRequestHeaders");
      const answers = earlierUsers(placing, early, listeners, guards).map((user) =>
        placing.notes.ask(
          { ...early.subject, topic: `${early.topic}/${idOf(user)}` },
          `${describe(user)} uses these headers before they are changed, so it gets what the client has sent`,
          { ...denial, ignore: "it does not depend on these changes" },
          "blocked",
        ),
      );
      if (answers.some((answer) => answer !== "ignore")) attachToListeners(placing, closedFilter(early), listeners);
    }
}

/**
 * Refuses to convert a route's authentication if it sets a header that a guard of the Gateway, which runs first, reads.
 */
export function checkRouteLogins(placing: Placing, security: Policies, others: readonly Policies[]): void {
  const { routes, listeners, lookup, verdicts } = placing;
  const check = (policy: SourceObject | undefined, earlier: readonly Field[]) => {
    for (const login of headerUsersIn(policy))
      for (const guard of earlier.filter((each) => overlap(readBy(each), setBy(login))))
        verdicts.refuse(
          login,
          `${guard.feature} of ${describe(guard.source)} runs first, so it gets the client's values of the headers that ${login.feature} sets: attach that policy to routes`,
          { ignore: "that policy does not depend on these headers" },
        );
  };
  for (const route of routes)
    for (const listener of route.listeners.filter(({ isHttp }) => isHttp))
      for (const rule of route.rules) {
        const own = security.chain(route, rule, listener).at(-1);
        if (own === security.above(listener)) continue;
        const earlier = others.flatMap(({ above, chain }) => {
          const wanted = chain(route, rule, listener).flatMap(headerUsersIn).flatMap(readBy);
          return headerUsersIn(above(listener)).filter((guard) => overlap(readBy(guard), wanted));
        });
        check(own, earlier);
      }
  // A route that the input lacks can be on any listener, and gets no copy of the Gateway's `authorization`.
  const ofListeners = ({ above }: Policies) => [...new Set(listeners.map(above))].flatMap(headerUsersIn);
  const authorizations = ofListeners(security).filter(({ feature }) => feature === "authorization");
  const anywhere = [...authorizations, ...others.flatMap(ofListeners)];
  for (const [target, policy] of security.winners)
    if (routeKinds.includes(target.kind) && lookup(target.kind, keyOf(target)) === undefined) check(policy, anywhere);
}
