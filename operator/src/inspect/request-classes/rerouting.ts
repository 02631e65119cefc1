import { headerUseOf, traitsOf } from "../../filters/index.ts";
import { testsIn } from "./condition.ts";
import type { RequestClass } from "./derive.ts";
import { describeFilter } from "./filters.ts";
import { filtersOfChain } from "./rule-outcomes.ts";

/** The headers that Envoy itself sets or removes before routing. */
const ownHeaders = /^header (host$|x-forwarded-|x-envoy-|x-request-id$)/;

const known = new WeakMap<RequestClass["siblings"], string | undefined>();

/**
 * Classes describe requests as routes see them. If something changes requests before routing, this says why clients may
 * send them differently.
 */
export function whyRerouted(of: RequestClass): string | undefined {
  if (!known.has(of.siblings)) known.set(of.siblings, findCause(of));
  return known.get(of.siblings);
}

function findCause({ selected, siblings }: RequestClass): string | undefined {
  const routes = siblings.flat().filter(({ isAdded }) => !isAdded);
  const tested = [...new Set(routes.flatMap(({ when }) => testsIn(when).map(({ on }) => on)))].filter((on) =>
    on.includes(" "),
  );
  const own = tested.find((on) => ownHeaders.test(on));
  if (own !== undefined) return `Envoy sets the ${own} before routing`;
  for (const selection of selected) {
    const { configuration, host } = selection;
    const program = host?.rerouting && filtersOfChain(selection).find(({ type }) => type === "program");
    if (program) return `${program.name} may move requests to another rule`;
    for (const filter of host?.filters ?? []) {
      const { writes = [], writesUnnamed, removesUnnamed } = headerUseOf(filter) ?? {};
      const changesAny = writesUnnamed ?? removesUnnamed ?? traitsOf(filter).changesAnyHeader;
      const subject = tested.find((on) => changesAny ?? writes.includes(on.replace("header ", "")));
      if (subject) return `${describeFilter(configuration, filter).name} may change the ${subject} before routing`;
    }
  }
  return undefined;
}
