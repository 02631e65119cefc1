import { counted, printable } from "../../core/lib/index.ts";
import type { Diagnosis } from "./examine.ts";

const widths = { verdict: 9, check: 19 };

export const formatDiagnosis = ({ results }: Diagnosis): string =>
  results
    .flatMap(({ verdict, check, message, advice }) => [
      `${verdict.padEnd(widths.verdict)}${check.padEnd(widths.check)}${printable(message)}\n`,
      advice === undefined ? "" : `${" ".repeat(widths.verdict + widths.check)}to do: ${printable(advice)}\n`,
    ])
    .join("");

export function summarize({ server, results }: Diagnosis): string {
  const nouns = { error: "error", warning: "warning", unknown: "incomplete check" };
  const counts = Object.entries(nouns).flatMap(([verdict, noun]) => {
    const { length } = results.filter((each) => each.verdict === verdict);
    return length === 0 ? [] : counted(length, noun);
  });
  return `${counts.join(", ") || "no problems"} in the cluster at ${printable(server)}`;
}
