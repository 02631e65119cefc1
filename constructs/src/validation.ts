// Validates an app's objects at synthesis, as a cluster, Gatewright and Envoy would.
import type { Construct, IConstruct } from "constructs";
import { describeProblem, type Report, reportOn } from "./findings.ts";
import { annotateForGitOps } from "./gitops.ts";
import { watchObjects } from "./kubernetes-object.ts";
import { type Cluster, clustersOf, settingsKey } from "./settings.ts";
import { readSurroundings } from "./surroundings.ts";
import { isInSynthesis, validateOnce } from "./synthesis.ts";
import { asWritten, isReadingChart, watchCharts } from "./written.ts";

const apps = new WeakSet<IConstruct>();
/** The apps that have a high-level construct. Only in these apps do errors fail the synthesis. */
const enforced = new WeakSet<IConstruct>();
const problems = new WeakMap<IConstruct, string[]>();
/** The state in which an app has last passed the checks. */
const passed = new WeakMap<IConstruct, string>();

/** The kinds that route or filter requests. An installation and a Gateway's infrastructure have none of them. */
const routingKinds =
  /^(Gateway|ListenerSet|\w+Route|\w+Filter|TrafficExtension|XBackend|(BackendTLS|Service|X\w+)Policy)$/;

watchCharts();
watchObjects((object) => {
  if (routingKinds.test(object.kind)) checkAtSynth(object.node.root);
});

/**
 * Makes the construct's app check its objects at synthesis. All objects of a cluster are checked together, and once,
 * however many constructs and charts it has.
 */
export function validateAtSynth(construct: Construct): void {
  enforced.add(construct.node.root);
  checkAtSynth(construct.node.root);
}

function checkAtSynth(root: IConstruct): void {
  if (apps.has(root)) return;
  apps.add(root);
  const warned = new Set<string>();
  // This validation returns no errors itself, but hands each to the construct that it concerns: cdk8s validates those
  // after the root, and prefixes each error with the path of the construct that returned it.
  validateOnce(root, () => (isReadingChart() || (enforced.has(root) ? checkAll : tryCheckAll)(root, warned), []));
}

/** An app of only generated constructs must synthesize even if the checks cannot read it, unless it is strict. */
function tryCheckAll(root: IConstruct, warned: Set<string>): void {
  try {
    checkAll(root, warned);
  } catch (error) {
    if (root.node.tryGetContext(settingsKey)?.strict) throw error;
    printOnce(`warning: the app was not checked: ${error instanceof Error ? error.message : String(error)}`, warned);
  }
}

function printOnce(text: string, warned: Set<string>): void {
  if (!warned.has(text)) process.stderr.write(`${text}\n`);
  warned.add(text);
}

/** Everything that the checks read. Undefined if it cannot be read, which the checks then report. */
function stateOf(root: IConstruct, clusters: readonly Cluster[]): string | undefined {
  try {
    const states = clusters.map((each) => [
      each.name,
      { ...each.settings, surroundings: readSurroundings(each) },
      asWritten(each),
    ]);
    return JSON.stringify([enforced.has(root), states]);
  } catch {
    return undefined;
  }
}

function checkAll(root: IConstruct, warned: Set<string>): void {
  const clusters = clustersOf(root).filter(({ isChecked }) => isChecked);
  for (const construct of root.node.findAll()) problems.get(construct)?.splice(0);
  if (clusters.length === 0) return;
  for (const cluster of clusters) if (cluster.settings.gitops) annotateForGitOps(cluster);
  // A tool that writes the charts one by one lets cdk8s validate the whole app for each.
  const state = isInSynthesis(root) ? undefined : stateOf(root, clusters);
  if (state !== undefined && passed.get(root) === state) return;
  const report = reportOn(clusters);
  const fails = ({ severity, isStrict }: Report["problems"][number]) =>
    (severity === "error" && enforced.has(root)) || isStrict;
  if (state !== undefined && !report.problems.some(fails)) passed.set(root, state);
  // The validation of each object reports what is wrong with its references.
  for (const problem of report.problems.filter(({ rule }) => rule !== "construct")) {
    const text = describeProblem(problem);
    if (fails(problem)) problemsOf(problem.construct).push(text);
    else printOnce(`warning: [${problem.construct.node.path}] ${text}`, warned);
  }
  for (const note of report.notes) printOnce(`note: ${note}`, warned);
}

/** The list of errors that the construct's validation will return. The caller adds to it. */
function problemsOf(construct: IConstruct): string[] {
  const known = problems.get(construct);
  if (known !== undefined) return known;
  const own: string[] = [];
  problems.set(construct, own);
  construct.node.addValidation({ validate: () => (isReadingChart() ? [] : own) });
  return own;
}
