import type { ConfigurationKey, GatewayKey } from "../../core/ir/index.ts";

/** What one pass of the reconcile loop has changed. */
export type Round = {
  /** Increases by one with each round. */
  readonly sequence: number;
  /** The time from the first change until everything was published. */
  readonly durationMs: number;
  /** Configurations with published changes. */
  readonly proxies: readonly ConfigurationKey[];
  /**
   * Gateways whose entries in `ir.proxies`, `unclaimed` or `waiting` have changed, removed ones included: their proxies
   * may have to be deployed or deleted.
   */
  readonly wanted: ReadonlySet<GatewayKey>;
  /** Changed and removed keys of `statuses`. */
  readonly statuses: ReadonlySet<string>;
  /** Set for the first rounds with `startsFast`, which compute no statuses. A missing status then means nothing. */
  readonly lacksStatuses?: true;
  /** Changed and removed keys of `xds.problems`. */
  readonly problems: ReadonlySet<string>;
};
