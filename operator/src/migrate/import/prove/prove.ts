// Runs `gatewright import --prove`: sends probes (test requests) through an Envoy that serves the imported objects.
import { ImportError } from "../import-error.ts";
import type { SourceObject } from "../input/objects.ts";
import { noResponse, sendProbes } from "./client.ts";
import {
  defaultClientAddress,
  differingAspects,
  formatAspects,
  formatProbe,
  type ProbeOutcome,
  type Proof,
  type ProofMismatch,
} from "./proof.ts";
import { type TestRigOptions, withTestRig } from "./rig.ts";
import type { ProofPlan, TestCase } from "./plan.ts";

export type ProveOptions = Omit<TestRigOptions, "ports"> & {
  /** Addresses of the old controller: at most one for each scheme. */
  readonly against: readonly URL[];
  readonly onProgress: (sent: number, total: number) => void;
};

type ProbeResult = { readonly testCase: TestCase; readonly got: ProbeOutcome };

/** `kept` are the test cases to save for later runs. For a reported difference, they expect Envoy's response. */
export async function runProof(
  objects: readonly SourceObject[],
  plan: ProofPlan,
  options: ProveOptions,
): Promise<{ readonly proof: Proof; readonly kept: readonly TestCase[] }> {
  const results: ProbeResult[] = [];
  let sent = 0;
  const problems = await withTestRig(objects, { ...options, ports: plan.ports }, async (rig) => {
    for (const [gateway, testCases] of Map.groupBy(plan.testCases, (testCase) => testCase.gateway)) {
      const outcomes = await rig.send(
        gateway,
        testCases.map(({ probe }) => probe),
        () => options.onProgress(++sent, plan.testCases.length),
      );
      for (const [index, testCase] of testCases.entries()) results.push({ testCase, got: outcomes[index] ?? {} });
    }
    return rig.problems;
  });
  const oldResponses = await probeOldController(results, options.against);
  const evaluated = results.map((result) => {
    const { testCase, got } = result;
    const aspects = differingAspects(testCase.expected, got);
    const differences = aspects.map((aspect) => testCase.explain?.(got, aspect));
    const unexplained = aspects.filter((_, index) => differences[index] === undefined);
    const mismatch =
      unexplained.length > 0
        ? mismatchOf(result, unexplained)
        : aspects.length === 0
          ? compareWithOld(result, oldResponses.get(testCase))
          : undefined;
    return { ...result, aspects, mismatch, difference: mismatch ? undefined : differences[0] };
  });
  const summarizeOutcome = (outcome: ProbeOutcome) =>
    [outcome["status"], outcome["location"]].filter(Boolean).join(" ");
  const proof: Proof = {
    requests: evaluated.length,
    same: evaluated.filter(({ aspects, mismatch }) => aspects.length === 0 && !mismatch).length,
    named: [...Map.groupBy(evaluated, ({ difference }) => difference)].flatMap(([difference, [first, ...others]]) =>
      difference && first ? { difference, count: others.length + 1, example: mismatchOf(first, first.aspects) } : [],
    ),
    mismatches: evaluated.flatMap(({ mismatch }) => mismatch ?? []),
    problems,
    skippedLines: plan.skippedLines,
    sideBySide: results.flatMap(({ testCase, got }) => {
      const before = oldResponses.get(testCase);
      return before
        ? {
            request: formatProbe(testCase.probe),
            old: summarizeOutcome(before),
            new: got["service"] ?? summarizeOutcome(got),
          }
        : [];
    }),
  };
  const kept = evaluated
    .filter(({ testCase }) => !testCase.isFromLog)
    .map(({ testCase, got, aspects, difference }): TestCase => {
      const changed = Object.fromEntries(
        aspects.map((aspect) => [aspect, aspect === "pods" ? ["1", "2"] : (got[aspect] ?? "")]),
      );
      return difference
        ? {
            ...testCase,
            expected: "status" in changed || "service" in changed ? changed : { ...testCase.expected, ...changed },
          }
        : testCase;
    });
  return { proof, kept };
}

const mismatchOf = (
  { testCase: { host, rule, probe, expected }, got }: ProbeResult,
  aspects: readonly string[],
): ProofMismatch => ({
  host,
  rule,
  request: formatProbe(probe),
  expected: formatAspects(expected, aspects),
  got: formatAspects(got, aspects),
});

/**
 * Whether a test case may be sent to the running ingress-nginx. Real applications are behind it, so it gets only plain GET
 * and HEAD requests, and none from logs.
 */
const isSafeForLiveController = ({ probe, isFromLog }: TestCase): boolean =>
  !isFromLog &&
  ["GET", "HEAD"].includes(probe.method) &&
  Object.keys(probe.headers).length === 0 &&
  probe.address === defaultClientAddress &&
  !(probe.burst ?? probe.session ?? probe.outage ?? probe.port ?? probe.hasCertificate);

async function probeOldController(
  results: readonly ProbeResult[],
  urls: readonly URL[],
): Promise<ReadonlyMap<TestCase, ProbeOutcome | undefined>> {
  const responses = new Map<TestCase, ProbeOutcome | undefined>();
  for (const { protocol, hostname, port, origin } of urls) {
    const testCases = results
      .map(({ testCase }) => testCase)
      .filter((testCase) => `${testCase.probe.scheme}:` === protocol && isSafeForLiveController(testCase));
    const target = {
      address: hostname.replaceAll(/[[\]]/g, ""),
      portOf: () => Number(port || (protocol === "https:" ? 443 : 80)),
      usesProxyProtocol: false,
    };
    const outcomes = await sendProbes(
      target,
      testCases.map(({ probe }) => probe),
    );
    if (outcomes.length > 0 && outcomes.every(({ status }) => status === noResponse))
      throw new ImportError(`--against ${origin}: no answer`);
    for (const [index, testCase] of testCases.entries()) responses.set(testCase, outcomes[index]);
  }
  return responses;
}

/**
 * Compares an outcome with the old controller's. An application may return anything, so a forwarded request is a
 * mismatch only if the old controller denies it.
 */
function compareWithOld(
  { testCase, got }: ProbeResult,
  oldResponses: ProbeOutcome | undefined,
): ProofMismatch | undefined {
  if (oldResponses === undefined || (got["service"] && !["401", "403"].includes(oldResponses["status"] ?? "")))
    return undefined;
  const expected = { status: oldResponses["status"] ?? "", location: oldResponses["location"] ?? "" };
  const aspects = differingAspects(expected, got);
  return aspects.length === 0
    ? undefined
    : mismatchOf(
        { testCase: { ...testCase, rule: `${testCase.rule}, against the old controller`, expected }, got },
        aspects,
      );
}
