import type { ApiServer } from "../../cluster/kubernetes/index.ts";
import { counted, printable } from "../../core/lib/index.ts";
import { doctorChecks } from "./checks/list.ts";
import { createClusterFacts, type DoctorOptions } from "./cluster-facts.ts";
import { createClusterReader, UnreadableError } from "./reader.ts";
import { type DoctorResult, unknownResult } from "./result.ts";

export type DoctorReport = {
  readonly server: string;
  readonly namespace: string;
  readonly results: readonly (DoctorResult & { readonly check: string })[];
};

/** Runs all checks of `gatewright doctor`. Throws only if the API server stops responding. */
export async function runDoctorChecks(api: ApiServer, options: DoctorOptions): Promise<DoctorReport> {
  const cluster = createClusterFacts(createClusterReader(api), options);
  const results = await Promise.all(
    Object.entries(doctorChecks).map(async ([check, run]) =>
      (await run(cluster).catch(resultOfFailure)).map((result) => Object.assign({ check }, result)),
    ),
  );
  return { server: api.address, namespace: options.namespace, results: results.flat() };
}

function resultOfFailure(error: unknown): readonly DoctorResult[] {
  if (error instanceof UnreadableError) return [unknownResult(error.message)];
  throw error;
}

const widths = { verdict: 9, check: 19 };

export const formatDoctorReport = ({ results }: DoctorReport): string =>
  results
    .flatMap(({ verdict, check, message, advice }) => [
      `${verdict.padEnd(widths.verdict)}${check.padEnd(widths.check)}${printable(message)}\n`,
      advice === undefined ? "" : `${" ".repeat(widths.verdict + widths.check)}to do: ${printable(advice)}\n`,
    ])
    .join("");

export function formatDoctorSummary({ server, results }: DoctorReport): string {
  const nouns = { error: "error", warning: "warning", unknown: "incomplete check" };
  const counts = Object.entries(nouns).flatMap(([verdict, noun]) => {
    const { length } = results.filter((each) => each.verdict === verdict);
    return length === 0 ? [] : counted(length, noun);
  });
  return `${counts.join(", ") || "no problems"} in the cluster at ${printable(server)}`;
}
