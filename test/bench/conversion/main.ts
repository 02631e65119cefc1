// `npm run bench -- conversion`: does what `gatewright import` makes of Envoy Gateway's manifests answer as Envoy Gateway does?
import { createHash } from "node:crypto";
import { mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { parseArgs } from "node:util";
import { messageOf, parseJson } from "../../../operator/src/core/lib/index.ts";
import { buildPrograms } from "../../lab/build.ts";
import { mustRun } from "../../lab/run-command.ts";
import { envoyBinary } from "../../support/envoy.ts";
import { testPrograms } from "../../support/test-programs.ts";
import { bedPrograms } from "../cluster/api-bed.ts";
import { enterOwnNetwork } from "../cluster/own-network.ts";
import { endOnSignals } from "../cluster/program.ts";
import { envoyGateway, moduleFolder } from "../cluster/sides/envoy-gateway.ts";
import { type Case, type LeftOut, readCases } from "./cases.ts";
import type { Observation } from "./client.ts";
import { startEnvoyGateway } from "./envoy-gateway.ts";
import { mapScalars } from "./fields.ts";
import { judge } from "./judge.ts";
import { observeOurs } from "./ours.ts";
import { pairCases } from "./pairs.ts";
import { type Probe, probesOf } from "./probes.ts";
import { formatCase, formatTotals, type Outcome } from "./report.ts";
import { type StandIns, startStandIns } from "./stand-ins.ts";

/** Since 1.8, its tests are a Go module of their own, which has no releases. */
const lastWithTests = "v1.7.4";
const results = path.resolve(import.meta.dirname, "../../../.cache/conversion");

const usage = `Usage: npm run bench -- conversion [options] [NAME…]

Sends the same requests through Envoy Gateway, and through what \`gatewright import\` makes of the manifests of its end-to-end tests.
Exits with 1 if the answers differ and the import's report does not say so. With NAMEs, only manifests whose names contain one of them run.

  --tests FOLDER  test/e2e of a checkout of Envoy Gateway (default: that of its Go module ${lastWithTests})
  --pairs N       in place of these manifests, compare N random pairs of a Gateway's and a route's policy, and some known ones
  --seed N        of the random pairs (default: 1)
  --reuse         take Envoy Gateway's answers from an earlier run, unless the manifests or requests have changed
  --named         also print the differences that the report names
  --help          print this help
`;

export async function compareConversion(args: readonly string[]): Promise<number> {
  const flag = { type: "boolean", default: false } as const;
  const text = { type: "string" } as const;
  const options = { tests: text, pairs: text, seed: text, reuse: flag, named: flag, help: flag };
  const { values, positionals } = parseArgs({ args: [...args], options, allowPositionals: true });
  if (values.help) {
    console.log(usage);
    return 0;
  }
  const [count, seed] = [Number(values.pairs ?? 0), Number(values.seed ?? 1)];
  if (![count, seed].every((each) => Number.isInteger(each) && each >= 0)) {
    console.error("--pairs and --seed take a whole number");
    return 2;
  }
  const isWanted = (name: string) => positionals.length === 0 || positionals.some((part) => name.includes(part));
  // The new network reaches nothing outside, so downloads come first.
  const tests =
    values.pairs === undefined ? (values.tests ?? path.join(await moduleFolder(lastWithTests), "test/e2e")) : undefined;
  await envoyGateway(console.error);
  await buildPrograms([...bedPrograms, testPrograms.rateLimit], { report: console.error });
  await envoyBinary();
  const code = await enterOwnNetwork();
  if (code !== undefined) return code;
  endOnSignals();
  // Clients and stand-ins may have any address.
  await mustRun(["ip", "route", "add", "local", "default", "dev", "lo"]);

  const pairs = tests === undefined ? pairCases(count, seed).filter(({ name }) => isWanted(name)) : [];
  const all = tests === undefined ? pairs : await readCases(tests, isWanted);
  if (all.length === 0) {
    console.error("no manifest has such a name");
    return 2;
  }
  const folder = await mkdtemp(path.join(tmpdir(), "conversion-"));
  const leftOut = all.filter((one) => "reason" in one);
  const cases = new Map(
    all
      .filter((one) => "objects" in one)
      .map((one) => [one, probesOf(one, pairs.find((pair) => pair === one)?.variants)]),
  );
  const standIns = await startStandIns([...cases.keys()], folder);
  const outcomes: Outcome[] = [];
  const theirs = await observeTheirs(cases, { standIns, folder, leftOut, outcomes, reuses: values.reuse });

  for (const [one, expected] of theirs) {
    const probes = cases.get(one) ?? [];
    standIns.use(one);
    const outcome = await observeOurs(one, probes, standIns, path.join(results, one.name)).then(
      ({ notes, observations }): Outcome => ({
        name: one.name,
        requests: probes.map(({ label, objects }, index) => ({
          label,
          ...judge(expected[index] ?? {}, observations[index] ?? {}, objects, notes),
        })),
      }),
      (error: unknown): Outcome => ({ name: one.name, requests: [], failure: messageOf(error) }),
    );
    console.log(formatCase(outcome, values.named));
    outcomes.push(outcome);
  }
  await writeFile(path.join(results, "outcomes.json"), JSON.stringify(outcomes));
  await rm(folder, { recursive: true, force: true });
  console.log(`\n${formatTotals(outcomes, leftOut)}\nThe files and the report of each import are in ${results}.`);
  return outcomes.some(({ failure, requests }) => failure || requests.some(({ kind }) => kind === "unnamed")) ? 1 : 0;
}

/** The key that signs tokens is new in each run. */
const withoutKeys = ({ objects }: Case) =>
  mapScalars(objects, (value) => (String(value).includes('"keys"') ? "" : value));

type Run = {
  readonly standIns: StandIns;
  readonly folder: string;
  readonly reuses: boolean;
  /** Gets the cases that the API server refuses. */
  readonly leftOut: LeftOut[];
  /** Gets the cases that Envoy Gateway fails to serve. */
  readonly outcomes: Outcome[];
};

async function observeTheirs(
  cases: ReadonlyMap<Case, readonly Probe[]>,
  { standIns, folder, reuses, leftOut, outcomes }: Run,
) {
  const fileOf = (one: Case) => {
    const labels = cases.get(one)?.map(({ label }) => label);
    const hash = createHash("sha256")
      .update(JSON.stringify([labels, withoutKeys(one)]))
      .digest("hex")
      .slice(0, 12);
    return path.join(results, "envoy-gateway", `${one.name}.${hash}.json`);
  };
  const observed = new Map<Case, readonly Observation[]>();
  await mkdir(path.join(results, "envoy-gateway"), { recursive: true });
  for (const one of reuses ? cases.keys() : []) {
    const kept = parseJson(await readFile(fileOf(one), "utf8").catch(() => ""));
    if (Array.isArray(kept)) observed.set(one, kept);
  }
  const missing = [...cases.keys()].filter((one) => !observed.has(one));
  if (missing.length === 0) return observed;
  console.error(`starting Envoy Gateway with ${missing.length} manifests; its logs are in ${folder}`);
  await using peer = await startEnvoyGateway(missing, standIns, folder);
  console.error("sending requests through Envoy Gateway");
  for (const one of missing) {
    const refusal = peer.refused.get(one);
    if (refusal !== undefined) {
      leftOut.push({ name: one.name, reason: `the API server refuses it: ${refusal}` });
      continue;
    }
    standIns.use(one);
    try {
      observed.set(one, await peer.observe(one, cases.get(one) ?? []));
      await writeFile(fileOf(one), JSON.stringify(observed.get(one)));
    } catch (error) {
      outcomes.push({ name: one.name, requests: [], failure: messageOf(error) });
      console.log(`${one.name}: FAILED: ${messageOf(error)}`);
    }
  }
  return observed;
}
