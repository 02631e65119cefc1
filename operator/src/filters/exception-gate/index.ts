import type { RequestFilter } from "../../core/ir/index.ts";
import { type FilterDefinition, gateName, hostWideResponse } from "../kit/index.ts";

/**
 * A gate is a no-op filter that stands for an HTTPFilter which sets a property of a rule, such as a timeout, and has
 * `except`. A request that matches an exception gets a mark in filter state, which selects a copy of the rule without
 * the property.
 */
export const exceptionGate: FilterDefinition<string> = {
  name: gateName,
  traits: { isInstant: true },
  build: () => ({ filters: [] }),
  replays: {},
};

/** `config` is the kind of the setting, such as `cors` or `idleTimeout`. */
export const gateOf = (filter: Required<Pick<RequestFilter, "origin" | "except">>, config: string): RequestFilter => ({
  filter: gateName,
  config,
  origin: filter.origin,
  except: filter.except,
});

/** Whether this is a gate of a fixed response, which may be a refusal. */
export const gatesDirectResponse = ({ filter, config }: RequestFilter): boolean =>
  filter === gateName && (config === "answer" || config === hostWideResponse);

/**
 * A second gate for a fixed response, with those of its exceptions that name no path and no route. Its mark stays true
 * wherever a rewrite leads. Undefined if that would be all of the exceptions, or none.
 */
export function hostWideGateOf(gate: RequestFilter): RequestFilter | undefined {
  const except = gate.except?.filter(({ path, routes }) => (path ?? routes) === undefined) ?? [];
  const isNeeded = gatesDirectResponse(gate) && except.length > 0 && except.length !== gate.except?.length;
  return isNeeded ? { ...gate, config: hostWideResponse, except } : undefined;
}
