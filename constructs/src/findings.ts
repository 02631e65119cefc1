// Collects the errors and warnings of a cdk8s app, from `gatewright check` and from our own lints, attaches each to its
// construct, and drops those that the app has suppressed with `acknowledge`.
import type { Finding } from "@gatewright/check";
import { acknowledgedBy } from "@gatewright/crd-types/internal";
import { ApiObject } from "cdk8s";
import type { IConstruct } from "constructs";
import { type ConstructProblem, missingValues, mistakesOf, unquotedNumbers } from "./app-mistakes.ts";
import { type Edit, editsIn } from "./copies.ts";
import { type Examination, examine } from "./examine.ts";
import { hintsIn } from "./hints.ts";
import { givenSpecOf, resolutionOf } from "./kubernetes-object.ts";
import { hintForMissing, useAt } from "./missing-objects.ts";
import { mistakesOfOutput } from "./output-files.ts";
import { hintForNamedPort } from "./ports.ts";
import { render } from "./rendered.ts";
import type { Problem } from "./resolve.ts";
import { type Cluster, clusterNameOf } from "./settings.ts";
import { asWritten, unwrittenObjects } from "./written.ts";
import { whileUnchanged } from "./unchanged.ts";

const acknowledged = new WeakMap<IConstruct, Set<string>>();

/**
 * Declares that the errors and warnings of these rules are expected, for a construct and everything in it. Each message
 * ends with the name of its rule, such as `[no-effect]`.
 */
export function acknowledge(construct: IConstruct, ...rules: readonly [string, ...string[]]): void {
  acknowledged.set(construct, new Set([...(acknowledged.get(construct) ?? []), ...rules]));
}

const isReported = ({ construct, rule }: Pick<ConstructProblem, "construct" | "rule">): boolean =>
  !construct.node.scopes.some((scope) => acknowledged.get(scope)?.has(rule));

/** The checks of manifests read the annotation themselves. This reads it for the warnings that only apps have. */
const isUnannotated = ({ construct, severity, rule }: ConstructProblem): boolean =>
  severity === "error" ||
  !ApiObject.isApiObject(construct) ||
  !acknowledgedBy({ metadata: construct.metadata.toJson() }).includes(rule);

/**
 * The problems of one cluster that are not acknowledged. The examination is undefined if the cluster's objects cannot
 * be read.
 */
export const problemsIn = (cluster: Cluster) => whileUnchanged(() => findProblems(cluster));

function findProblems(cluster: Cluster): {
  readonly problems: readonly ConstructProblem[];
  readonly examination?: Examination;
} {
  const { objects } = cluster;
  const refProblems = objects.flatMap((construct) =>
    resolutionOf(construct).problems.map((problem) => ({ ...problem, construct })),
  );
  // An object with a wrong reference cannot be written, and without it the checks would mislead.
  const errors = refProblems.filter(({ severity }) => severity === "error");
  if (errors.length > 0) return { problems: errors };
  const own = objects.map(render);
  const missing = objects.flatMap((object, index) => missingValues(object, own[index]?.object)).filter(isReported);
  if (missing.length > 0) return { problems: missing };
  const examination = examine(cluster, asWritten(cluster, own));
  const byPath = new Map(objects.map((object) => [object.node.path, object]));
  const appProblems = [
    ...refProblems,
    ...mistakesOf(cluster),
    ...objects.flatMap((object, index) => unquotedNumbers(object, own[index]?.object)),
  ];
  const problems = [
    ...appProblems.filter(isUnannotated),
    ...examination.findings().flatMap((finding) => {
      const object = byPath.get(finding.name);
      // An annotation cannot silence a problem that this app causes in another app's object.
      return problemOf(finding, object, examination).filter((each) => object === undefined || isUnannotated(each));
    }),
  ];
  return { problems: problems.filter(isReported), examination };
}

function problemOf(
  finding: Finding,
  object: ApiObject | undefined,
  examination: Examination,
): readonly ConstructProblem[] {
  const { cluster } = examination;
  const { severity, name, field, rule } = finding;
  const hint = hintFor(finding, object, cluster);
  // The default list of allowed filters is long, and says nothing about an unknown class.
  const text = inAppTerms(severity === "warning" ? finding.message.replace(/; allowed are .*/, "") : finding.message);
  const message = hint ? `${text} (${hint})` : text;
  if (object === undefined) {
    const scope = name === "" ? cluster.root : cluster.objects.find(({ chart }) => chart.node.path === name)?.chart;
    if (scope !== undefined) return [{ construct: scope, severity, field, rule, message }];
    const effect = `the app affects another app's object (${name}): ${field === "" ? "" : `${field}: `}${message}`;
    const names = examination.causesOf(finding);
    const causes: readonly IConstruct[] = cluster.objects.filter(({ node }) => names.includes(node.path));
    const problem = { severity: "warning", field: "", rule, message: effect } as const;
    return (causes.length > 0 ? causes : [cluster.root]).map((construct) => ({ ...problem, construct }));
  }
  if (rule === "RefNotPermitted" && isGrantedElsewhere(object, field, examination)) return [];
  return [{ construct: object, severity, field, rule, message }];
}

function hintFor({ severity, rule, field, message, hint }: Finding, object: ApiObject | undefined, cluster: Cluster) {
  if (object && /(\.port|\.port\.number) in body must be of type integer: "string"/.test(message))
    return hintForNamedPort(useAt(object, field)?.origin);
  if (rule === "not-among-files" && object) return hintForMissing(object, field, cluster);
  if (rule === "duplicate-object" && object)
    return 'if the two go to different clusters, name the cluster of each chart with setCluster(chart, "NAME"), or with the context gatewright.dev/cluster';
  if (rule === "NotAllowed" && severity === "warning" && hint?.includes("MeshConfig"))
    return "the MeshConfig of the GatewayClass may allow it; add both to the app, or to the setting `surroundings`";
  return hint && inAppTerms(hint);
}

/** Rewords a message of `gatewright check`, which mentions files and flags, for an app. */
const inAppTerms = (text: string): string =>
  text
    .replace(/^(duplicate of the object in .*):1$/, "$1")
    .replaceAll("the files", "the app and its surroundings")
    .replaceAll("--complete", "the setting `isComplete`");

/**
 * The owner of an object also owns its ReferenceGrants. So if even the surroundings lack the object, they may lack its
 * grant too.
 */
function isGrantedElsewhere(object: ApiObject, field: string, { cluster, outside }: Examination): boolean {
  const use = useAt(object, field);
  if (use?.origin === undefined || cluster.settings.isComplete === true) return false;
  const isOwnNamespace = cluster.objects.some(({ metadata }) => metadata.namespace === use.namespace);
  return !isOwnNamespace && outside().includes(`${use.kind} ${use.namespace}/${use.name}`);
}

export type Report = {
  /** `isStrict` says that the problem fails the synthesis even if it is a warning. */
  readonly problems: readonly (ConstructProblem & { readonly isStrict: boolean })[];
  readonly notes: readonly string[];
};

const hasStrictSetting = ({ settings: { strict } }: Cluster): boolean => strict === true || strict === "all";

/** Checks each of these clusters of an app. What several clusters have in common is reported once. */
export const reportOn = (clusters: readonly Cluster[]): Report => whileUnchanged(() => buildReport(clusters));

function buildReport(clusters: readonly Cluster[]): Report {
  const results = clusters.map((cluster) => ({ cluster, ...problemsIn(cluster) }));
  const found = results.flatMap(({ cluster, problems }) => problems.map((problem) => ({ cluster, problem })));
  const alike = Map.groupBy(found, ({ problem }) => `${problem.construct.node.path} ${describeProblem(problem)}`);
  const problems = [...alike.values()].flatMap((group) => {
    const problem = (group.find((each) => each.problem.severity === "error") ?? group[0])?.problem;
    if (problem === undefined) return [];
    const isStrict = group.some(({ cluster }) => hasStrictSetting(cluster));
    const names = new Set(group.map(({ cluster }) => cluster.name));
    if (clusterNameOf(problem.construct) !== undefined || names.size === clusters.length)
      return { ...problem, isStrict };
    // An object that is deployed to all clusters need not be used in each.
    if (problem.rule === "no-effect" && /refers to it|has this class/.test(problem.message)) return [];
    return { ...problem, isStrict, message: `in the cluster ${[...names].join(", ")}: ${problem.message}` };
  });
  const [first] = clusters;
  const isStrict = clusters.some(hasStrictSetting);
  const canBeWritten = first !== undefined && results.every(({ examination }) => examination !== undefined);
  const fileProblems = (canBeWritten ? [...mistakesOfOutput(first.root), ...unwrittenObjects(first.root)] : [])
    .filter(isReported)
    .filter(isUnannotated);
  const notes = results.flatMap(({ cluster: { name, objects }, examination }) =>
    (examination?.notes() ?? [])
      .filter(({ rule }) => objects.some((construct) => isReported({ construct, rule })))
      .map(({ rule, message }) => `${name === undefined ? "" : `in the cluster ${name}, `}${message} [${rule}]`),
  );
  return {
    problems: [...problems, ...fileProblems.map((problem) => ({ ...problem, isStrict }))],
    notes: [
      ...notes,
      ...clusters.flatMap(({ objects }) => objects.flatMap(laterEdits)),
      ...clusters
        .flatMap(({ objects }) => hintsIn(objects))
        .filter(isReported)
        .map(({ construct, field, message, rule }) => `[${construct.node.path}] ${field}: ${message} [${rule}]`),
    ],
  };
}

const effectsOfEdits: Readonly<Record<Edit, string>> = {
  filled: "the app added to this value after passing it, and the output has the addition",
  extended: "the app added to this value and passed it again, and only the later use has the addition",
  changed: "the app changed this value after passing it, which has no effect",
};

function laterEdits(construct: ApiObject): readonly string[] {
  const rule = "later-edit";
  return (isReported({ construct, rule }) ? editsIn(givenSpecOf(construct)) : []).map(
    ({ field, edit }) =>
      `[${construct.node.path}] ${field}: ${effectsOfEdits[edit]}; pass a finished copy or a Lazy [${rule}]`,
  );
}

/** A problem in one line, without its construct. It ends with the rule by which it can be acknowledged, if there is one. */
export const describeProblem = ({ field, message, rule }: Problem): string =>
  `${field === "" ? "" : `${field}: `}${message}${rule === "construct" ? "" : ` [${rule}]`}`;
