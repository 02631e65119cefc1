import { createDanglingReferences, type Problem } from "../overview/index.ts";
import type { Change } from "../../core/store/index.ts";
import type { Reporter } from "./reporter.ts";
import { isBackendKind } from "../../gatewayapi/index.ts";

export type DanglingOptions = {
  readonly reporter: Reporter;
  readonly controllerName: string;
  readonly isComplete: boolean;
};

/** Reports dangling references in valid objects. */
export function tellDanglingReferences(
  changes: readonly Change[],
  { reporter, controllerName, isComplete }: DanglingOptions,
): void {
  const dangling = createDanglingReferences(controllerName, () => undefined, { isComplete });
  dangling.apply(changes);
  tellDangling(dangling.problems(), reporter);
}

export function tellDangling(dangling: readonly Problem[], reporter: Reporter): void {
  for (const { object = "", field = "", message, subject } of dangling) {
    const [kind = "", key = ""] = object.split(" ");
    // A backend without endpoints is not reported: the cluster creates EndpointSlices and pods, so files rarely have
    // them.
    if (isBackendKind(kind)) continue;
    if (subject === undefined) reporter.tell({ kind, key, field, message, rule: "no-effect", severity: "warning" });
    else reporter.tellProblem(kind, key, { reason: "", field, message, subject });
  }
}
