import type { Graph } from "../core/lib/index.ts";
import { createTranslation as translate, type Inputs } from "../gatewayapi/index.ts";
import { convertIr, withKind } from "./filter-shapes.ts";

export * from "../gatewayapi/index.ts";
export { parseBackendKey } from "./gatewayapi-backends.ts";
export {
  /** @deprecated Use `Rejection`. */
  type Rejection as Refusal,
  /** @deprecated Use `validateExtension`. */
  validateExtension as judgeExtension,
  /** @deprecated Use `validateFilter`. */
  validateFilter as judgeFilter,
  /** @deprecated Use `validateMeshConfig`. */
  validateMeshConfig as judgeMeshConfig,
} from "../gatewayapi/index.ts";

/** Creates a translation as earlier releases did, with the filters of its virtual hosts in their earlier shape. */
export function createTranslation(graph: Graph, inputs: Inputs) {
  const translation = translate(graph, inputs);
  return { ...translation, ir: convertIr(graph, translation.ir, withKind) };
}

export type Translation = ReturnType<typeof createTranslation>;
export { ownerLabels } from "./gatewayapi-backends.ts";
