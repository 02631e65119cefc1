import type { ModuleFailure, WantedModule } from "../../modules/index.ts";

/** The code that one extension asks for. Its id is the same in all replicas, and reveals no credentials. */
export type Order = {
  readonly id: string;
  readonly wanted: WantedModule;
  /** Envoys are switching away from it. */
  readonly isReplaced?: boolean;
  /** It is not among the last good revisions, so it stands in for nothing. */
  readonly isWithdrawn?: boolean;
  /** Envoys other than `first` run the order `instead`, or no module if that is "". Only they are told so, and no others are named. */
  readonly held?: { readonly first: readonly string[]; readonly instead: string } | undefined;
};

export type OrderFailure = ModuleFailure & { readonly order: string };
