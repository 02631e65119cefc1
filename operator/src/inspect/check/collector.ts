import { more } from "../../core/lib/index.ts";
import { type Finding, noObject } from "./finding.ts";

/** Collects the findings of all steps. */
export type FindingCollector = {
  readonly add: (finding: Finding) => void;
  /** Whether findings in this file are still reported. If not, callers can skip locating them. */
  readonly isUnderLimit: (file: string) => boolean;
  /** The reported findings, with the number of omitted ones. */
  readonly findings: () => readonly Finding[];
};

/** Collects findings. Those beyond `maxFindings` in one file are only counted. */
export function createFindingCollector(maxFindings = 1_000): FindingCollector {
  const reported: Finding[] = [];
  const counts = new Map<string, number>();
  const omittedByFile = new Map<string, { count: number; severity: Finding["severity"] }>();
  const isUnderLimit = (file: string): boolean => (counts.get(file) ?? 0) < maxFindings;

  function add(finding: Finding): void {
    const { file, severity } = finding;
    if (isUnderLimit(file)) {
      counts.set(file, (counts.get(file) ?? 0) + 1);
      reported.push(finding);
      return;
    }
    const rest = omittedByFile.get(file) ?? { count: 0, severity };
    omittedByFile.set(file, { count: rest.count + 1, severity: severity === "error" ? severity : rest.severity });
  }

  return {
    add,
    isUnderLimit,
    findings: () => [
      ...reported,
      ...[...omittedByFile].map(([file, { count, severity }]): Finding => {
        const message = `… and ${more(count, "problem")} in this file: fix some of these to see ${count === 1 ? "it" : "them"}`;
        return { ...noObject, severity, file, line: 1, column: 1, field: "", rule: "file", message };
      }),
    ],
  };
}
