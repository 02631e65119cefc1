// Builds the condition `Programmed` for the mesh, and says why no Envoy of a Gateway or of the mesh runs.
import { configurationTraits, gatewayOf, nodesConfiguration } from "../core/ir/index.ts";
import { falseCondition, summaryCondition, trueCondition } from "./conditions.ts";
import type { TranslationInputs } from "./inputs.ts";
import { formatList } from "./messages.ts";
import type { DesiredCondition } from "./views.ts";

export const meshNotRunningReason = "MeshNotRunning";
export const captureFailedReason = "CaptureFailed";

/** Says on how many nodes the mesh runs. Undefined if that is not known, as in `check`. */
export function meshProgrammedCondition({
  meshNodes,
  proxyStates,
}: Pick<TranslationInputs, "meshNodes"> & Partial<Pick<TranslationInputs, "proxyStates">>):
  | DesiredCondition
  | undefined {
  const nodes = meshNodes?.get(nodesConfiguration);
  if (nodes === undefined) return undefined;
  // Other faults of single nodes are reported only on the XMesh, since each fault would otherwise rewrite the status of
  // every route of the mesh.
  const behind = proxyStates?.get(gatewayOf(nodesConfiguration))?.behind;
  const tooOld = behind?.reason === "EnvoyTooOld" ? `; ${behind.message}` : "";
  if (nodes.kind === "none")
    return summaryCondition(
      "Programmed",
      meshNotRunningReason,
      `the mesh applies on no node: ${nodes.message}${tooOld}`,
    );
  const { ready, total, failing = [] } = nodes;
  const applies = `the mesh applies on ${ready} of ${total} nodes`;
  if (failing.length > 0) {
    const effect =
      "so requests from pods on those nodes bypass routes and filters, or fail; run gatewright doctor to find the cause";
    return summaryCondition(
      "Programmed",
      captureFailedReason,
      `${applies}: the capture test fails on ${formatList(failing)}, ${effect}`,
    );
  }
  const gap = ready < total ? "; the mesh's pod is not ready on the other nodes" : "";
  return trueCondition("Programmed", "Programmed", `${applies}${gap}${tooOld}`);
}

function meshRunsOnNoNode({ meshNodes }: Pick<TranslationInputs, "meshNodes">): boolean {
  const nodes = meshNodes?.get(nodesConfiguration);
  return nodes?.kind === "none" || nodes?.ready === 0;
}

/**
 * Adds `Programmed` to the conditions of an accepted object that only the mesh applies, and makes `Accepted` false
 * while the mesh runs on no node.
 */
export function withMeshProgrammed(
  conditions: readonly DesiredCondition[],
  inputs: Pick<TranslationInputs, "meshNodes">,
): readonly DesiredCondition[] {
  const accepted = conditions.find(({ type, status }) => type === "Accepted" && status === "True");
  const programmed = accepted && meshProgrammedCondition(inputs);
  if (programmed === undefined) return conditions;
  const { reason, message } = programmed;
  const verdict = meshRunsOnNoNode(inputs) ? falseCondition("Accepted", { reason, message }) : accepted;
  return [...conditions.map((each) => (each === accepted ? (verdict ?? each) : each)), programmed];
}

/** The conditions of something that the Envoys of a Gateway, or of the mesh, apply. */
export const withEnvoyConditions = (
  gateway: string,
  conditions: readonly DesiredCondition[],
  inputs: Pick<TranslationInputs, "meshNodes">,
): readonly DesiredCondition[] =>
  configurationTraits(gateway).parentKind === "Service" ? withMeshProgrammed(conditions, inputs) : conditions;

/** Why no Envoy of a Gateway, or of the mesh, runs. Undefined if one does, or if that is not known. */
export function whyNoEnvoyRuns(
  inputs: Pick<TranslationInputs, "meshNodes" | "proxyStates">,
  gateway: string,
): string | undefined {
  if (configurationTraits(gateway).parentKind !== "Gateway")
    return meshRunsOnNoNode(inputs) ? meshProgrammedCondition(inputs)?.message : undefined;
  const state = inputs.proxyStates.get(gateway);
  return state?.kind === "pending" && !state.hasReadyEnvoy ? `no Envoy of Gateway ${gateway} is ready` : undefined;
}
