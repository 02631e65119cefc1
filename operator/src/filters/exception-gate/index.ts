import type { RequestFilter } from "../../core/ir/index.ts";
import { type Filter, gateName } from "../kit/index.ts";

/**
 * A placeholder among a host's filters for an HTTPFilter that sets a property of a rule. It has that filter's
 * exceptions and does nothing else. A request that skips it gets a mark, which selects a copy of the rule without the
 * property.
 */
export const exceptionGate: Filter<string> = {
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
