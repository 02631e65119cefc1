// In a repository, one cause often concerns many objects. It gets one warning, which names the other places.
import { counted } from "../../core/lib/index.ts";
import type { WrittenObject } from "./documents.ts";
import type { Finding, ObjectIdentity } from "./finding.ts";
import type { Input } from "./input.ts";

type Context = {
  readonly inputs: readonly Input[];
  readonly objects: readonly (WrittenObject & ObjectIdentity)[];
  readonly isComplete: boolean;
};

/** The rules whose message names a cause outside of the object. */
const sharedRules = /^(not-among-files|not-rendered|no-effect|unserved-listener)$/;
const maxPlaces = 10;

const installsChart = ({ kind, value }: Context["objects"][number]): boolean =>
  kind === "HelmRelease" || "helmCharts" in value || (kind === "Application" && /"chart":/.test(JSON.stringify(value)));

/** `findings` are sorted. Those of a file that the user has named stay as they are. */
export function withEachCauseOnce(findings: readonly Finding[], context: Context): readonly Finding[] {
  const found = new Set(context.inputs.flatMap(({ name, isFound }) => (isFound ? name : [])));
  if (found.size === 0) return findings;
  const hasCharts = context.objects.some(installsChart);
  function causeOf(finding: Finding): unknown {
    const { severity, rule, message, file, field } = finding;
    if (severity === "error" || !found.has(file)) return finding;
    if (rule === "duplicate-object") return "installations";
    if (rule === "not-among-files" && hasCharts && field.includes(".backendRefs[")) return "charts";
    return sharedRules.test(rule) ? `${rule} ${message}` : finding;
  }
  return [...Map.groupBy(findings, causeOf)].flatMap(([cause, [first, ...others]]): readonly Finding[] => {
    if (first === undefined) return [];
    if (cause === "installations") {
      const rest =
        others.length === 0 ? "" : `, and ${counted(others.length, "more object is", "more objects are")} repeated`;
      const message = `${first.message}${rest}: the folder seems to hold several installations, and only each first copy is translated`;
      return [{ ...first, message, severity: context.isComplete ? "error" : "warning" }];
    }
    if (others.length === 0) return [first];
    const places = others.slice(0, maxPlaces).map(({ file, line }) => `${file}:${line}`);
    const also = `likewise ${places.join(", ")}${others.length > maxPlaces ? ` and ${others.length - maxPlaces} more` : ""}`;
    const advice = cause === "charts" ? "a chart that is not rendered may have it" : first.hint;
    return [{ ...first, hint: advice === undefined ? also : `${advice}; ${also}` }];
  });
}
