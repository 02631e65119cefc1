// Renders and checks a cdk8s app for the test assertions (`Routing`, `Exposure`, `RoutingDiff`), and throws on errors.
import { Construct, type IConstruct } from "constructs";
import { type Examination, examine } from "../examine.ts";
import { describeProblem, problemsIn } from "../findings.ts";
import { clusterOf } from "../settings.ts";

/** The app-wide warnings that mean that the checks could not examine the app. */
const fatalRules = new Set(["internal", "duplicate-object"]);

/**
 * Renders the whole cluster that `scope` is deployed to. Throws if it has errors, or if the checks could not examine
 * it.
 */
export function examineValidApp(caller: string, scope: IConstruct): Examination {
  if (!Construct.isConstruct(scope)) throw new TypeError(`${caller}: pass an app, or a construct in one`);
  const cluster = clusterOf(caller, scope);
  if (cluster.objects.length === 0) throw new Error(`${caller}: the app has no objects; create its charts first`);
  if (!cluster.isChecked) return examine(cluster);
  const { problems, examination } = problemsIn(cluster);
  const errors = problems
    .filter(
      ({ severity, rule, construct }) => severity === "error" || (construct === cluster.root && fatalRules.has(rule)),
    )
    .map((problem) => `\n  [${problem.construct.node.path}] ${describeProblem(problem)}`);
  if (errors.length > 0) throw new Error(`${caller}: the app has errors:${errors.join("")}`);
  return examination ?? examine(cluster);
}

/** Ends a report with the notes that say which placeholder each sample stands for. */
export function withLateValues(text: string, ...examinations: readonly Examination[]): string {
  const notes = examinations.flatMap((each) => each.notes()).filter(({ rule }) => rule === "late-value");
  const lines = new Set(notes.map(({ message }) => `Note: ${message}.`));
  return lines.size === 0 ? text : [text.trimEnd(), ...lines, ""].join("\n");
}
