// Turns a problem from translation into a finding of `check`, with a file position, a rule and a severity.
import { isImpossibleKey } from "../../core/kubernetes-facts/index.ts";
import { type CauseSubject, type Problem, ruleOfWarning } from "../../gatewayapi/index.ts";
import { parseFieldPath, type WrittenObject } from "./documents.ts";
import type { ObjectIdentity } from "./finding.ts";
import { type RuleId, ruleOfReason } from "../../core/ir/index.ts";
import type { FindingCollector } from "./collector.ts";

export type TranslationFinding = {
  /** The object's kind, such as `HTTPRoute`; `key` names the object. Objects that are in no file get no findings. */
  readonly kind: string;
  readonly key: string;
  readonly field: string;
  readonly rule: RuleId;
  readonly message: string;
  readonly severity?: "error" | "warning";
  readonly hint?: string;
  /** The other object that the finding is about. */
  readonly subject?: CauseSubject;
};

export type FindingReporter = {
  readonly report: (finding: TranslationFinding) => void;
  /**
   * Reports a problem, and derives its rule and severity. A reference to an object outside the files is only a warning,
   * unless `isComplete` is set.
   */
  readonly reportProblem: (kind: string, key: string, problem: Problem) => void;
};

export type ReporterOptions = {
  readonly collector: FindingCollector;
  /** The objects in the files, by `kind key`. */
  readonly written: {
    readonly get: (name: string) => (Omit<WrittenObject, "value"> & ObjectIdentity) | undefined;
    readonly has: (name: string) => boolean;
    readonly values: () => Iterable<ObjectIdentity>;
  };
  /** If true, the files are taken to be all that the cluster has, so a reference to any other object is an error. */
  readonly isComplete: boolean;
  /** Set if the cluster may have a MeshConfig that allows more filters than the files show. */
  readonly mayAllowMore: boolean;
  /** The objects that the cluster is known to have although the files lack them, each as `kind key`. */
  readonly existing?: ReadonlySet<string> | undefined;
};

const meshConfigHint = "the MeshConfig of the GatewayClass may allow it, but that MeshConfig is not in the files";
const loginHint =
  "in the cluster, an authentication filter that is not in the files may run before it; with --complete this is an error";
const impossibleNameHint = "no object can have this name; each %XX is a character that names must not contain";
const impossibleNameRule = (reason: string): RuleId => (reason === "" ? "not-among-files" : ruleOfReason(reason));
const missingHint = "a cluster may have it; with --complete this is an error";

export function createFindingReporter({
  collector,
  written,
  isComplete,
  mayAllowMore: mayHaveMeshConfig,
  existing,
}: ReporterOptions): FindingReporter {
  const namespaces = new Set([...written.values()].map(({ namespace }) => namespace));

  function report({ kind, key, field, rule, message, severity = "error", hint }: TranslationFinding): void {
    const object = written.get(`${kind} ${key}`);
    if (object === undefined) return;
    const { document, path, group, namespace, name } = object;
    const { line, column } = collector.isUnderLimit(document.file)
      ? document.locate([...path, ...parseFieldPath(field)])
      : { line: 1, column: 1 };
    const identity = { group, kind: object.kind, namespace, name };
    const at = { severity, file: document.file, line, column };
    collector.add({ ...at, ...identity, field, rule, message, ...(hint !== undefined && { hint }) });
  }

  function reportProblem(kind: string, key: string, problem: Problem): void {
    const { reason, field = "spec", message, subject, hint } = problem;
    const finding = { kind, key, field, message, ...(hint !== undefined && { hint }) };
    if (problem.isWarning === true) return report({ ...finding, rule: ruleOfWarning(problem), severity: "warning" });
    if (reason === "ClaimsUnknown" && !isComplete)
      return report({ ...finding, rule: reason, severity: "warning", hint: loginHint });
    if (subject === undefined) return report({ ...finding, rule: ruleOfReason(reason) });
    // A variable such as `${DOMAIN/./-}` becomes a valid name later.
    if (isImpossibleKey(subject.key) && !subject.key.includes("${"))
      return report({ ...finding, rule: impossibleNameRule(reason), hint: impossibleNameHint });
    switch (subject.trouble) {
      case "missing":
        return reportMissing(finding, subject);
      case "not-granted":
        return reportMissingGrant(finding, subject);
      case "not-allowed":
        return report({
          ...finding,
          rule: ruleOfReason(reason),
          ...(mayHaveMeshConfig && { severity: "warning", hint: meshConfigHint }),
        });
      case "invalid":
        // An HTTPFilter reports its own problems.
        if (subject.kind !== "HTTPFilter") report({ ...finding, rule: ruleOfReason(reason) });
    }
  }

  function reportMissing(finding: Omit<TranslationFinding, "rule">, { kind, key }: CauseSubject): void {
    // The object is in the files, but translation lacks it because it is invalid. It has its own finding for that.
    if (written.has(`${kind} ${key}`)) return;
    if (existing?.has(`${kind} ${key}`)) return;
    const severity = isComplete ? "error" : "warning";
    report({ ...finding, rule: "not-among-files", severity, ...(!isComplete && { hint: missingHint }) });
  }

  function reportMissingGrant(finding: Omit<TranslationFinding, "rule">, { kind, key }: CauseSubject): void {
    const namespace = key.slice(0, key.indexOf("/"));
    const mayBeGranted = !isComplete && !namespaces.has(namespace);
    // The owner of that object also owns its ReferenceGrants.
    if (mayBeGranted && existing?.has(`${kind} ${key}`)) return;
    const hint = `the ReferenceGrant belongs in namespace ${namespace}, and the files contain no object of that namespace`;
    report({ ...finding, rule: "RefNotPermitted", ...(mayBeGranted && { severity: "warning", hint }) });
  }

  return { report, reportProblem };
}
