import { type MeshConfig, MeshConfigReasonInvalid } from "@gatewright/crd-types/config/v1";
import type { Proxy } from "../core/ir/index.ts";
import { bytesOfSize } from "../filters/index.ts";
import type { Problem } from "./problem.ts";

/** What a class lets each namespace have in flight. */
export function inFlightBudgetOf(mesh: MeshConfig | undefined): Pick<Proxy, "namespaceBudget"> {
  const { requests, bufferedBytes: size = 0 } = mesh?.spec?.namespaceBudget ?? {};
  const bufferedBytes = bytesOfSize(size);
  const namespaceBudget = { ...(requests && { requests }), ...(bufferedBytes >= 2 ** 20 && { bufferedBytes }) };
  return Object.keys(namespaceBudget).length === 0 ? {} : { namespaceBudget };
}

export function inFlightBudgetProblems(mesh: MeshConfig): readonly Problem[] {
  const size = mesh.spec?.namespaceBudget?.bufferedBytes;
  if (size === undefined || inFlightBudgetOf(mesh).namespaceBudget?.bufferedBytes !== undefined) return [];
  const message = `${size} is not a size of at least 1Mi; no limit applies`;
  return [{ reason: MeshConfigReasonInvalid, field: "spec.namespaceBudget.bufferedBytes", message }];
}
