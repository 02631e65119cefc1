import type { Change } from "../../core/store/index.ts";
import { isBackendKind } from "../../gatewayapi/index.ts";
import { createDanglingReferences, type DisplayedProblem } from "../overview/index.ts";
import type { FindingReporter } from "./reporter.ts";

type DanglingOptions = {
  readonly reporter: FindingReporter;
  readonly controllerName: string;
  readonly isComplete: boolean;
};

/** Reports dangling references in valid objects. */
export function reportDanglingReferences(
  changes: readonly Change[],
  { reporter, controllerName, isComplete }: DanglingOptions,
): void {
  const dangling = createDanglingReferences(controllerName, () => undefined, { isComplete });
  dangling.apply(changes);
  reportDanglingProblems(dangling.problems(), reporter);
}

export function reportDanglingProblems(dangling: readonly DisplayedProblem[], reporter: FindingReporter): void {
  for (const { object = "", field = "", message, subject } of dangling) {
    const [kind = "", key = ""] = object.split(" ");
    // A backend without endpoints is not reported: the cluster creates EndpointSlices and pods, so files rarely have
    // them.
    if (isBackendKind(kind)) continue;
    if (subject === undefined) reporter.report({ kind, key, field, message, rule: "no-effect", severity: "warning" });
    else reporter.reportProblem(kind, key, { reason: "", field, message, subject });
  }
}
