import { ImportError } from "../import-error.ts";
import type { SourceObject } from "../input/objects.ts";
import { noAnswer, sendAll } from "./client.ts";
import {
  differingAspects,
  formatAspects,
  formatProbe,
  type Mismatch,
  type Outcome,
  type Proof,
  usualAddress,
} from "./proof.ts";
import { type RigOptions, withRig } from "./rig.ts";
import type { Plan, Trial } from "./trials.ts";

export type ProveOptions = Omit<RigOptions, "ports"> & {
  /** Addresses of the old controller: at most one for each scheme. */
  readonly against: readonly URL[];
  readonly onProgress: (sent: number, total: number) => void;
};

type Result = { readonly trial: Trial; readonly got: Outcome };

/**
 * Sends the plan's probes through an Envoy, and compares the answers with the expected ones. `kept` are the trials to
 * save for later runs: where the report names a difference from nginx, they expect Envoy's answer.
 */
export async function prove(
  objects: readonly SourceObject[],
  plan: Plan,
  options: ProveOptions,
): Promise<{ readonly proof: Proof; readonly kept: readonly Trial[] }> {
  const results: Result[] = [];
  let sent = 0;
  const problems = await withRig(objects, { ...options, ports: plan.ports }, async (rig) => {
    for (const [gateway, trials] of Map.groupBy(plan.trials, (trial) => trial.gateway)) {
      const outcomes = await rig.send(
        gateway,
        trials.map(({ probe }) => probe),
        () => options.onProgress(++sent, plan.trials.length),
      );
      for (const [index, trial] of trials.entries()) results.push({ trial, got: outcomes[index] ?? {} });
    }
    return rig.problems;
  });
  const old = await askOldController(results, options.against);
  const judged = results.map((result) => {
    const { trial, got } = result;
    const aspects = differingAspects(trial.expected, got);
    const differences = aspects.map((aspect) => trial.explain?.(got, aspect));
    const wrong = aspects.filter((_, index) => differences[index] === undefined);
    const mismatch =
      wrong.length > 0
        ? mismatchOf(result, wrong)
        : aspects.length === 0
          ? againstOld(result, old.get(trial))
          : undefined;
    return { ...result, aspects, mismatch, difference: mismatch ? undefined : differences[0] };
  });
  const brief = (outcome: Outcome) => [outcome["status"], outcome["location"]].filter(Boolean).join(" ");
  const proof: Proof = {
    requests: judged.length,
    same: judged.filter(({ aspects, mismatch }) => aspects.length === 0 && !mismatch).length,
    named: [...Map.groupBy(judged, ({ difference }) => difference)].flatMap(([difference, [first, ...others]]) =>
      difference && first ? { difference, count: others.length + 1, example: mismatchOf(first, first.aspects) } : [],
    ),
    mismatches: judged.flatMap(({ mismatch }) => mismatch ?? []),
    problems,
    skippedLines: plan.skippedLines,
    sideBySide: results.flatMap(({ trial, got }) => {
      const before = old.get(trial);
      return before ? { request: formatProbe(trial.probe), old: brief(before), new: got["service"] ?? brief(got) } : [];
    }),
  };
  const kept = judged
    .filter(({ trial }) => !trial.isFromLog)
    .map(({ trial, got, aspects, difference }): Trial => {
      const changed = Object.fromEntries(
        aspects.map((aspect) => [aspect, aspect === "pods" ? ["1", "2"] : (got[aspect] ?? "")]),
      );
      return difference
        ? {
            ...trial,
            expected: "status" in changed || "service" in changed ? changed : { ...trial.expected, ...changed },
          }
        : trial;
    });
  return { proof, kept };
}

const mismatchOf = ({ trial: { host, rule, probe, expected }, got }: Result, aspects: readonly string[]): Mismatch => ({
  host,
  rule,
  request: formatProbe(probe),
  expected: formatAspects(expected, aspects),
  got: formatAspects(got, aspects),
});

/**
 * Whether a trial may be sent to the running ingress-nginx. Real applications are behind it, so it gets only plain GET
 * and HEAD requests, and none from logs.
 */
const isHarmless = ({ probe, isFromLog }: Trial): boolean =>
  !isFromLog &&
  ["GET", "HEAD"].includes(probe.method) &&
  Object.keys(probe.headers).length === 0 &&
  probe.address === usualAddress &&
  !(probe.burst ?? probe.session ?? probe.outage ?? probe.port ?? probe.hasCertificate);

async function askOldController(
  results: readonly Result[],
  urls: readonly URL[],
): Promise<ReadonlyMap<Trial, Outcome | undefined>> {
  const answers = new Map<Trial, Outcome | undefined>();
  for (const { protocol, hostname, port, origin } of urls) {
    const trials = results
      .map(({ trial }) => trial)
      .filter((trial) => `${trial.probe.scheme}:` === protocol && isHarmless(trial));
    const target = {
      address: hostname.replaceAll(/[[\]]/g, ""),
      portOf: () => Number(port || (protocol === "https:" ? 443 : 80)),
      usesProxyProtocol: false,
    };
    const outcomes = await sendAll(
      target,
      trials.map(({ probe }) => probe),
    );
    if (outcomes.length > 0 && outcomes.every(({ status }) => status === noAnswer))
      throw new ImportError(`--against ${origin}: no answer`);
    for (const [index, trial] of trials.entries()) answers.set(trial, outcomes[index]);
  }
  return answers;
}

/**
 * Compares an outcome with the old controller's. An application may answer anything, so a forwarded request is a
 * mismatch only if the old controller denies it.
 */
function againstOld({ trial, got }: Result, old: Outcome | undefined): Mismatch | undefined {
  if (old === undefined || (got["service"] && !["401", "403"].includes(old["status"] ?? ""))) return undefined;
  const expected = { status: old["status"] ?? "", location: old["location"] ?? "" };
  const aspects = differingAspects(expected, got);
  return aspects.length === 0
    ? undefined
    : mismatchOf({ trial: { ...trial, rule: `${trial.rule}, against the old controller`, expected }, got }, aspects);
}
