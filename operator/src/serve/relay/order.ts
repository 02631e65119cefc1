import type { ModuleFailure, WantedModule } from "../../modules/index.ts";

/** The code that one extension asks for. Its id is the same in all replicas, and reveals no credentials. */
export type Order = {
  readonly id: string;
  readonly wanted: WantedModule;
  /** Set while Envoys are switching away from this order. */
  readonly isReplaced?: boolean;
  /** Set if this is not one of the last good revisions, so that it must not stand in for another. */
  readonly isWithdrawn?: boolean;
  /**
   * Set while only the Envoys `first` run this order. The others run the order `instead`, or no module if that is "".
   * In the orders for a single Envoy, it is set only if that Envoy must wait, and `first` is empty.
   */
  readonly held?: { readonly first: readonly string[]; readonly instead: string } | undefined;
};

export type OrderFailure = ModuleFailure & { readonly order: string };
