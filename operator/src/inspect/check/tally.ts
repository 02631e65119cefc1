import { more } from "../../core/lib/index.ts";
import { type Finding, nobody } from "./finding.ts";

/** Collects the findings of all steps. */
export type Tally = {
  readonly add: (finding: Finding) => void;
  /** Whether findings in this file are still reported. If not, callers can skip locating them. */
  readonly isOpen: (file: string) => boolean;
  /** The reported findings, with the number of omitted ones. */
  readonly findings: () => readonly Finding[];
};

/** Collects findings. Those beyond `maxFindings` in one file are only counted. */
export function createTally(maxFindings = 1_000): Tally {
  const told: Finding[] = [];
  const counts = new Map<string, number>();
  const hidden = new Map<string, { count: number; severity: Finding["severity"] }>();
  const isOpen = (file: string): boolean => (counts.get(file) ?? 0) < maxFindings;

  function add(finding: Finding): void {
    const { file, severity } = finding;
    if (isOpen(file)) {
      counts.set(file, (counts.get(file) ?? 0) + 1);
      told.push(finding);
      return;
    }
    const rest = hidden.get(file) ?? { count: 0, severity };
    hidden.set(file, { count: rest.count + 1, severity: severity === "error" ? severity : rest.severity });
  }

  return {
    add,
    isOpen,
    findings: () => [
      ...told,
      ...[...hidden].map(([file, { count, severity }]): Finding => {
        const message = `… and ${more(count, "problem")} in this file: fix some of these to see ${count === 1 ? "it" : "them"}`;
        return { ...nobody, severity, file, line: 1, column: 1, field: "", rule: "file", message };
      }),
    ],
  };
}
