// `diff` reports request classes: sets of requests that are routed alike, as routes see them. This file detects when
// Envoy, a filter or an extension changes requests before routing, so that clients may send them differently.
import { headerUseOf, traitsOf } from "../../filters/index.ts";
import { testsIn } from "./condition.ts";
import type { RequestClass } from "./derive.ts";
import { describeFilter } from "./filters.ts";
import { filtersOfChain } from "./rule-outcomes.ts";

const envoySetHeaders = /^header (host$|x-forwarded-|x-envoy-|x-request-id$)/;

const causeCache = new WeakMap<RequestClass["siblings"], string | undefined>();

/** Why requests may change before routing; undefined if nothing changes them. Cached for each host. */
export function preRoutingChangeReason(requestClass: RequestClass): string | undefined {
  if (!causeCache.has(requestClass.siblings)) causeCache.set(requestClass.siblings, findPreRoutingChange(requestClass));
  return causeCache.get(requestClass.siblings);
}

function findPreRoutingChange({ selected, siblings }: RequestClass): string | undefined {
  const routes = siblings.flat().filter(({ isAdded }) => !isAdded);
  const matchedParts = [...new Set(routes.flatMap(({ when }) => testsIn(when).map(({ on: part }) => part)))].filter(
    (part) => part.includes(" "),
  );
  const setByEnvoy = matchedParts.find((part) => envoySetHeaders.test(part));
  if (setByEnvoy !== undefined) return `Envoy sets the ${setByEnvoy} before routing`;
  for (const selection of selected) {
    const { configuration, host } = selection;
    const program = host?.rerouting && filtersOfChain(selection).find(({ type }) => type === "program");
    if (program) return `${program.name} may move requests to another rule`;
    for (const filter of host?.filters ?? []) {
      const { writes = [], writesUnnamed, removesUnnamed } = headerUseOf(filter) ?? {};
      const changesAny = writesUnnamed ?? removesUnnamed ?? traitsOf(filter).changesAnyHeader;
      const subject = matchedParts.find((part) => changesAny ?? writes.includes(part.replace("header ", "")));
      if (subject) return `${describeFilter(configuration, filter).name} may change the ${subject} before routing`;
    }
  }
  return undefined;
}
