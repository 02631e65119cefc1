// Fetches Wasm and dynamic modules in the agent, the sidecar of an Envoy. An assignment is the operator's instruction
// to keep one module ready. If its source fails, the agent downloads the operator's copy.
import { existsSync } from "node:fs";
import type { AgentAssignments } from "../delivery/index.ts";
import {
  hostArchitecture,
  isSignatureReason,
  type RunningModuleStore,
  type WantedModule,
} from "../../modules/index.ts";
import {
  type Assignment,
  fetchingAssignmentOf,
  mirrorPrefix,
  type ModuleResolution,
  type ModuleSupply,
  resolveModule,
} from "../relay/index.ts";

/** The agent's modules. They are kept when the connection to the operator ends. */
export type AgentModules = ModuleSupply & {
  readonly architecture: string;
  readonly assign: (assignments: AgentAssignments) => void;
  /** Call it when a new Envoy has connected, which runs no module yet. */
  readonly reset: () => void;
  readonly onChange: (listener: () => void) => () => void;
};

export function createAgentModules(store: RunningModuleStore, architecture = hostArchitecture): AgentModules {
  let assignments: AgentAssignments = new Map();
  let byId: ReadonlyMap<string, Assignment> = new Map();
  /** The files that Envoy may have loaded, by the id of their assignment. */
  const filesGivenToEnvoy = new Map<string, Extract<ModuleResolution, { kind: "ready" }>>();
  /**
   * The assignments for which the agent uses the operator's copy from now on, because their source has failed, is slow,
   * or now has a build whose signature is refused.
   */
  let idsUsingMirror = new Set<string>();

  function syncStore(): void {
    const wanted = new Map<string, WantedModule>();
    for (const [id, { request, policy, mirrored, isUnavailable }] of assignments) {
      if (id !== fetchingAssignmentOf(id)) continue;
      const state = store.state(id);
      if (state?.kind === "failed" && (state.reason === "FetchFailed" || isSignatureReason(state.reason)))
        idsUsingMirror.add(id);
      const canUseMirror =
        mirrored !== undefined && (request.kind === "wasm" || mirrored.architecture === architecture);
      const chosenRequest = canUseMirror && idsUsingMirror.has(id) ? mirrored.request : request;
      // The operator's copy needs no signature here: the operator has verified it, and names it by its hash.
      const signatures = chosenRequest.url.startsWith(mirrorPrefix) ? undefined : policy.signatures;
      if (isUnavailable !== true) wanted.set(id, { request: chosenRequest, policy: { ...policy, signatures } });
    }
    store.want(wanted);
  }
  // Registered before all other listeners, so that a failed assignment switches to the operator's copy before Envoy can
  // hear of the failure.
  store.onChange(syncStore);

  return {
    architecture,
    reset: () => filesGivenToEnvoy.clear(),
    assign: (next) => {
      assignments = next;
      byId = new Map([...next].map(([id, wanted]) => [id, { ...wanted, id, wanted }]));
      for (const id of filesGivenToEnvoy.keys()) if (!next.has(id)) filesGivenToEnvoy.delete(id);
      idsUsingMirror = idsUsingMirror.intersection(next);
      syncStore();
    },
    orders: () => byId,
    resolve: (id) => {
      const assignment = assignments.get(id);
      if (assignment === undefined) return { kind: "pending" };
      if (assignment.isUnavailable === true) return { kind: "failed", failOpen: assignment.request.failOpen === true };
      const resolution = resolveModule(store, fetchingAssignmentOf(id), assignment);
      if (resolution.kind === "ready") filesGivenToEnvoy.set(id, resolution);
      return resolution;
    },
    // Envoy can still use a deleted file that it has loaded: the dynamic loader knows a library by its path.
    lost: (id) => {
      const file = filesGivenToEnvoy.get(id);
      return file && !existsSync(file.path) ? file : undefined;
    },
    failure: (id) => {
      const state = store.state(id);
      return state?.kind === "failed" ? { reason: state.reason, message: state.message } : undefined;
    },
    hurry: (id) => {
      if (store.state(fetchingAssignmentOf(id))?.kind !== "pending") return;
      idsUsingMirror.add(fetchingAssignmentOf(id));
      syncStore();
    },
    onChange: store.onChange,
  };
}
