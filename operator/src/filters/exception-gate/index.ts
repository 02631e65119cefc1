import type { RequestFilter } from "../../core/ir/index.ts";
import { exceptionGateName, type FilterDefinition, hostWideResponseGateKind } from "../kit/index.ts";

/**
 * Lets some requests skip a setting of a rule, such as a timeout, whose HTTPFilter has `except`. A route's settings are
 * fixed, so the rule gets a second Envoy route without the setting. The gate is a no-op filter that carries the
 * exceptions: a request that matches one gets a flag in filter state, on which the second route matches.
 */
export const exceptionGate: FilterDefinition<string> = {
  name: exceptionGateName,
  traits: { isInstant: true },
  build: () => ({ filters: [] }),
  replays: {},
};

/** `config` is the kind of the setting, such as `cors` or `idleTimeout`. */
export const createExceptionGate = (
  filter: Required<Pick<RequestFilter, "origin" | "except">>,
  config: string,
): RequestFilter => ({
  filter: exceptionGateName,
  config,
  origin: filter.origin,
  except: filter.except,
});

/** Whether this is a gate of a fixed response, which may be a refusal. */
export const isDirectResponseGate = ({ filter, config }: RequestFilter): boolean =>
  filter === exceptionGateName && (config === "answer" || config === hostWideResponseGateKind);

/**
 * A second gate for a fixed response, with those of its exceptions that name no path and no route. Its flag stays true
 * wherever a rewrite leads. Undefined if that would be all of the exceptions, or none.
 */
export function hostWideGateOf(gate: RequestFilter): RequestFilter | undefined {
  const except = gate.except?.filter(({ path, routes }) => (path ?? routes) === undefined) ?? [];
  const isNeeded = isDirectResponseGate(gate) && except.length > 0 && except.length !== gate.except?.length;
  return isNeeded ? { ...gate, config: hostWideResponseGateKind, except } : undefined;
}
