// What a run of mocha reports to the runner, and the summary of all runs.
import { existsSync, readFileSync } from "node:fs";

export type TestResult = {
  readonly file: string;
  readonly title: string;
  readonly outcome: "passed" | "failed" | "skipped";
  /** Since the test before it ended, so that it includes the hooks. */
  readonly durationMs: number;
  /** The error of a failed test, or what the machine lacks for a skipped one. */
  readonly why?: string;
};

/** The variable that names the file into which the reporter writes each result, as a line of JSON. */
export const resultsVariable = "GATEWRIGHT_TEST_RESULTS";

/** Returns the results that the reporter has written so far. */
export function readResults(file: string): readonly TestResult[] {
  const lines = existsSync(file) ? readFileSync(file, "utf8").split("\n") : [];
  return lines.slice(0, -1).map((line) => JSON.parse(line));
}

export function describeNeeds(results: readonly TestResult[]): readonly string[] {
  const skipped = results.filter(({ outcome, why }) => outcome === "skipped" && why !== undefined);
  return [...Map.groupBy(skipped, ({ why }) => why)].map(
    ([need, { length }]) => `${need} is missing: ${length} skipped`,
  );
}

/** The last line of every run. */
export function formatCounts(results: readonly TestResult[]): string {
  const count = (outcome: TestResult["outcome"]) => results.filter((result) => result.outcome === outcome).length;
  return `${count("passed")} passed, ${count("failed")} failed, ${count("skipped")} skipped`;
}

/** The summary repeats the start of each error, because a CI system may keep only the end of the output. */
export function describeFailure({ file, title, why = "" }: TestResult): readonly string[] {
  const lines = why.split("\n").filter((line) => line.trim() !== "");
  return [`${file}: ${title}`, ...lines.slice(0, 12).map((line) => `    ${line.slice(0, 600)}`)];
}

/** `rest` says how to run the tests that were left out. */
export function formatSummary(results: readonly TestResult[], rest: readonly string[], slowest = 10): string {
  const files = [...Map.groupBy(results, ({ file }) => file)].map(([file, all]) => ({
    file,
    durationMs: all.reduce((sum, { durationMs }) => sum + durationMs, 0),
    skipped: all.filter(({ outcome }) => outcome === "skipped").length,
  }));
  const longest = <T extends { readonly durationMs: number }>(all: readonly T[], name: (each: T) => string) =>
    all
      .toSorted((a, b) => b.durationMs - a.durationMs)
      .slice(0, slowest)
      .map((each) => `${(each.durationMs / 1000).toFixed(0).padStart(5)} s  ${name(each)}`);
  const sections = {
    "the slowest files": longest(files, ({ file }) => file),
    "the slowest tests": longest(results, ({ file, title }) => `${file}: ${title}`),
    skipped: files
      .filter(({ skipped }) => skipped > 0)
      .map((each) => `${String(each.skipped).padStart(5)}  ${each.file}`),
    "on this machine": describeNeeds(results),
    failed: results.filter(({ outcome }) => outcome === "failed").flatMap(describeFailure),
    "to run the other tests": rest,
  };
  const parts = Object.entries(sections).flatMap(([heading, lines]) =>
    lines.length === 0 ? [] : [[`${heading}:`, ...lines].join("\n  ")],
  );
  return [...parts, formatCounts(results)].join("\n\n");
}
