import assert from "node:assert/strict";
import type { RuleId } from "../../../operator/src/core/ir/index.ts";
import { ruleOfWarning } from "../../../operator/src/gatewayapi/index.ts";
import { findingsOf, translatedOf } from "./versions.ts";

/** The rules of `check` that no status has, by the reason. */
export const rulesOfFiles: readonly RuleId[] = [
  // The text of the files, which a cluster never stores if it is invalid
  ...([
    "file",
    "yaml",
    "not-an-object",
    "not-rendered",
    "duplicate-object",
    "unknown-kind",
    "unserved-version",
  ] as const),
  ...(["metadata", "unknown-field", "overlay", "schema", "cel", "cel-not-judged", "crd", "builtin"] as const),
  // What the files lack, and their kinds that the operator does not watch
  ...(["not-among-files", "lost-guard"] as const),
  // Predictions. A status has the outcome.
  ...(["envoy", "plain-http"] as const),
  ...(["server-refuses", "server-accepts", "server-not-asked", "internal"] as const),
];

/**
 * The warnings of `check`, each as `Kind namespace/name field [rule] message`. Fails unless the statuses have the same.
 * The manifests must have their Gateways.
 */
export function warningsOfBoth(text: string): readonly string[] {
  const findings = findingsOf(text).map((each) => ({
    ...each,
    object: `${each.kind} ${[each.namespace, each.name].filter(Boolean).join("/")}`,
  }));
  const { statuses } = translatedOf(text);
  const warnings = findings.filter(
    ({ severity, rule, message, object }) =>
      // An EndpointSlice, or a route without a parent of ours, has no status of ours.
      statuses.get(object) !== undefined &&
      severity === "warning" &&
      !rulesOfFiles.includes(rule) &&
      !/^[A-Z]/.test(rule) &&
      !isAboutAbsence(message),
  );
  // A condition shows only its first warnings, and the rest are among the problems.
  const isInStatus = ({ object, message }: (typeof findings)[number]) =>
    JSON.stringify(statuses.get(object) ?? {}).includes(JSON.stringify(message).slice(1, -1));
  const format = ({ object, field, rule, message }: (typeof findings)[number]) =>
    `${object} ${field} [${rule}] ${message}`;
  assert.deepEqual(warnings.filter((each) => !isInStatus(each)).map(format), [], "only check has these");
  const onlyInStatuses = [...statuses.keys()].flatMap((object) =>
    (statuses.get(object)?.problems ?? [])
      .filter(({ isWarning }) => isWarning)
      .filter(({ message }) => !findings.some((each) => each.object === object && each.message.includes(message)))
      .map((problem) => `${object} [${ruleOfWarning(problem)}] ${problem.message}`),
  );
  assert.deepEqual(onlyInStatuses, [], "only statuses have these");
  return warnings.map(format);
}

/** What follows from the files' lack of any reference to an object. */
const isAboutAbsence = (message: string): boolean => message.startsWith("no route or listener refers");
