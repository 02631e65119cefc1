import type { Graph } from "../core/lib/index.ts";
import { type InEffect, type TranslationInputs, type LastKnownGood, toSavedMeshConfig } from "../gatewayapi/index.ts";

/**
 * Adapts a translation step to the deprecated input `inEffect`, the last known good objects. Today `memory` has them.
 */
export const takingInEffect =
  <Rest extends readonly unknown[], Result>(step: (graph: Graph, inputs: TranslationInputs, ...rest: Rest) => Result) =>
  (graph: Graph, inputs: TranslationInputs, ...rest: Rest): Result => {
    const { inEffect } = inputs;
    if (inEffect === undefined) return step(graph, inputs, ...rest);
    const memory = { get: (name: string) => entryOf(name, inEffect, inputs) };
    const running = inEffect.extensions && { runningExtensions: inEffect.extensions };
    return step(graph, { ...inputs, memory, ...running }, ...rest);
  };

function entryOf(name: string, inEffect: InEffect, { store }: TranslationInputs): LastKnownGood | undefined {
  const [kind, key = ""] = name.split(" ");
  if (kind === "GatewayClass") {
    const before = inEffect.classes.get(key);
    return before && { kind, key, config: before.mesh ?? toSavedMeshConfig() };
  }
  if (kind === "XMesh") {
    const config = inEffect.meshes?.get(key);
    return config && { kind, key, config };
  }
  if (kind === "Secret") {
    const certificate = inEffect.certificates?.get(key);
    return certificate && { kind, key, certificate };
  }
  const proxy = inEffect.deployments.get(key);
  const present = { uid: store.objects.Gateway.get(key)?.metadata.uid ?? "", className: "" };
  const served = inEffect.gatewayClasses?.get(key) ?? (proxy && present);
  const requireGuards = inEffect.guardedGateways?.get(key) === true;
  // A deployment differs from `spec.proxy` only in that its choices have the type `string`.
  const spec: object = { proxy, requireGuards };
  const settings = proxy && { config: toSavedMeshConfig({ spec }) };
  return served && { kind: "Gateway", key, ...served, ...settings };
}
