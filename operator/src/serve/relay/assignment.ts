import type { ModuleFailure, WantedModule } from "../../modules/index.ts";

/**
 * A Wasm or dynamic module that a TrafficExtension asks for, and that Envoys must keep ready. Its id is the same in all
 * replicas, and reveals no credentials.
 */
export type Assignment = {
  readonly id: string;
  readonly wanted: WantedModule;
  /** The hash of the build that the shared resources name. An Envoy of another platform gets another file. */
  readonly published?: string | undefined;
  /** Set while Envoys are switching away from this assignment. */
  readonly isReplaced?: boolean;
  /** Set if this is not one of the last good revisions, so that it must not serve as a fallback for another. */
  readonly isWithdrawn?: boolean;
  /**
   * Set during a canary rollout. `first` names the canary Envoys, which alone run this assignment. The others run the
   * assignment whose id is `instead`, or no module if that is "". In the assignments for a single Envoy, it is set only
   * if that Envoy must wait, and `first` is empty.
   */
  readonly held?: { readonly first: readonly string[]; readonly instead: string } | undefined;
};

/** `order` is the id of the assignment. Agents send it, and replicas store it, under that name. */
export type AssignmentFailure = ModuleFailure & { readonly order: string };
