import type { Change } from "../../core/store/index.ts";
import { isKept, prunedGuardWarning } from "../../gatewayapi/index.ts";
import type { Reporter } from "./reporter.ts";

/** Warns of the guards that a GitOps tool may prune while it keeps their targets. */
export function tellPrunedGuards(changes: readonly Change[], reporter: Reporter): void {
  const kept = changes.flatMap(({ kind, object }) =>
    object && isKept(object.metadata) ? { kind, metadata: object.metadata } : [],
  );
  for (const { kind, key, object } of changes) {
    if (object?.kind !== "HTTPFilter" && object?.kind !== "TrafficExtension") continue;
    const { message, remedy = "" } = prunedGuardWarning(object, kept) ?? {};
    if (message === undefined) continue;
    reporter.tell({ kind, key, field: "metadata", severity: "warning", rule: "pruned-guard", message, hint: remedy });
  }
}
