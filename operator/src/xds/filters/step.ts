import type { Origin } from "../../core/ir/index.ts";
import type { NamedFilter } from "../../filters/index.ts";
import type { Predicate } from "./predicates.ts";

/** A group of Envoy HTTP filters that run together, with the facts that decide where in the chain it can run. */
export type FilterStep = {
  readonly filters: readonly NamedFilter[];
  /** Set if the step may hold back a request or a response. */
  readonly waits?: true;
  /** Set if Envoy skips the step unless the route has a backend. */
  readonly needsBackend?: true;
  /** Set if the step verifies credentials. */
  readonly authenticates?: true;
  /** Runs instead for an upgrade, such as a WebSocket. */
  readonly forUpgrades?: readonly NamedFilter[];
  /** Runs instead of `filters` on a rule without a backend, whose buffer is smaller. */
  readonly withoutBackend?: readonly NamedFilter[];
  /** Set for a limit that counts across routes, so that its instance is in the route table. */
  readonly limit?: { readonly counter: string; readonly origin: Origin };
  /** Set for a rate limit that counts across the parts of a split route table, and so only in its backstop. */
  readonly spansParts?: true;
  /** The step's HTTPFilter, if the step also runs before TrafficExtensions of phase AUTHZ. */
  readonly early?: Origin;
  /** Set if some requests skip the step. */
  readonly exception?: StepException;
};

/** The requests that skip a step. */
export type StepException = {
  /** The key of the filter state that flags a request as skipping. It is the same for all steps of one filter. */
  readonly mark: string;
  readonly predicate: Predicate;
  /**
   * Set for the filter's first step, which evaluates the exception. For a request that skips the filter, these filters
   * run in place of all its steps.
   */
  readonly instead?: readonly NamedFilter[];
};
