// Runs the suite's program in the lab's network, and reads what it prints as it comes.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createWriteStream } from "node:fs";
import path from "node:path";
import { createInterface } from "node:readline";
import { goEnvironment } from "../../codegen/src/go/go.ts";
import { addresses, etcdUrl, type Lab } from "../lab/index.ts";
import { profiles as allProfiles, hasMesh, implementation, meshName } from "./implementation.ts";
import { createOutcomes, type Outcome } from "./outcome.ts";

export type SuiteOptions = {
  readonly program: string;
  readonly gatewayClass: string;
  readonly profiles: readonly string[];
  readonly runTests: readonly string[];
  readonly ownTests: boolean;
  readonly features: string | undefined;
  readonly parallel: number;
  readonly debug: boolean;
  readonly version: string;
  readonly report: string | undefined;
  /** The command that collects diagnostics for a failed test. */
  readonly onFailure: readonly string[];
  readonly logFile: string;
  readonly signal: AbortSignal;
};

export type SuiteResult = {
  readonly outcomes: readonly Outcome[];
  /** The exit code; undefined if the program was killed. */
  readonly code: number | undefined;
  /** Its output outside tests. */
  readonly rest: readonly string[];
  readonly unfinished: readonly string[];
};

function suiteArguments(
  options: Omit<SuiteOptions, "program" | "ownTests" | "onFailure" | "logFile" | "signal">,
): string[] {
  const { runTests, features, report } = options;
  const { organization, project, url, contact } = implementation;
  return [
    "-test.v=test2json",
    "-test.timeout=90m",
    `-test.parallel=${options.parallel}`,
    // The suite's own option would disable reading features from the GatewayClass.
    ...(runTests.length === 0 ? [] : [`-test.run=^TestConformance$/^(${runTests.join("|")})$`]),
    `--gateway-class=${options.gatewayClass}`,
    ...(hasMesh(options.profiles) ? [`--mesh-name=${meshName}`] : []),
    `--conformance-profiles=${options.profiles.join(",")}`,
    ...(features === undefined ? [] : [features === "all" ? "--all-features" : `--supported-features=${features}`]),
    `--usable-address=${addresses.usable}`,
    "--unusable-address=unusable.example.com",
    // Keep them for diagnosis; the caller removes them.
    "--cleanup-base-resources=false",
    `--debug=${options.debug}`,
    ...(report === undefined
      ? []
      : [
          `--organization=${organization}`,
          `--project=${project}`,
          `--url=${url}`,
          `--version=${options.version}`,
          `--contact=${contact}`,
          `--report-output=${report}`,
        ]),
  ];
}

export type Listener = {
  readonly outcome: (outcome: Outcome) => void;
  /** Called with a progress message if no test has finished for a while. */
  readonly silence: (present: string) => void;
};

/** Whether all profiles are chosen, or all those of gateways, for which the suite skips the mesh's tests by itself. */
const runsAll = (chosen: readonly string[]): boolean =>
  allProfiles.every((profile) => chosen.includes(profile) || (hasMesh([profile]) && !hasMesh(chosen)));

const silenceMs = 20_000;

export async function runSuite(lab: Lab, options: SuiteOptions, listener: Listener): Promise<SuiteResult> {
  const [program = "", ...args] = lab.inside([options.program, ...suiteArguments(options)]);
  const suite = spawn(program, args, {
    cwd: path.dirname(options.logFile),
    env: {
      ...lab.environment,
      CONFORMANCE_ON_FAILURE: JSON.stringify(options.onFailure),
      ...(options.ownTests && { CONFORMANCE_OWN_TESTS: "1", CONFORMANCE_ETCD: etcdUrl }),
      // Ten tests count for no profile; they are run with all.
      CONFORMANCE_ONLY_PROFILES: runsAll(options.profiles) ? "" : options.profiles.join(","),
    },
    stdio: ["ignore", "pipe", "pipe"],
    // Ctrl-C reaches this process, which ends it.
    detached: true,
  });
  const converter = spawn("go", ["tool", "test2json", "-t"], {
    cwd: import.meta.dirname,
    env: { ...process.env, ...goEnvironment },
    stdio: ["pipe", "pipe", "inherit"],
    detached: true,
  });
  const end = () => suite.kill("SIGKILL");
  options.signal.addEventListener("abort", end);
  if (options.signal.aborted) end();

  const log = createWriteStream(options.logFile);
  const outcomes = createOutcomes((outcome) => {
    pulse.refresh();
    listener.outcome(outcome);
  });
  const pulse = setInterval(() => listener.silence(outcomes.present()), silenceMs);
  // Early errors, such as a panic or an unknown option, go to standard error.
  suite.stderr.on("data", (chunk: Buffer) => {
    log.write(chunk);
    outcomes.rest.push(...chunk.toString("utf8").trimEnd().split("\n"));
  });
  suite.stdout.on("data", (chunk: Buffer) => log.write(chunk));
  suite.stdout.pipe(converter.stdin);
  converter.stdin.on("error", () => undefined);
  const lines = createInterface({ input: converter.stdout }).on("line", (line) => outcomes.addLine(line));
  const [[code]] = await Promise.all([once(suite, "close"), once(converter, "close"), once(lines, "close")]);
  clearInterval(pulse);
  options.signal.removeEventListener("abort", end);
  log.end();
  return {
    outcomes: outcomes.outcomes,
    code: typeof code === "number" ? code : undefined,
    rest: outcomes.rest,
    unfinished: outcomes.unfinished(),
  };
}
