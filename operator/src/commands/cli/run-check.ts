// Runs `gatewright check`, which validates manifests offline, and optionally with a real Envoy or a dry run.
import {
  type Channel,
  check,
  type CheckOptions,
  checkWithEnvoy,
  collectInputs,
  compareWithCluster,
  formatCheckSummary,
  formatFindings,
  type Input,
  type OutputFormat,
  planCheckWithSamples,
  sortAndDeduplicate,
  withConstructPaths,
} from "../../inspect/check/index.ts";
import { type ApiServer, ApiUnreachableError, checkApiServer, ClusterError } from "../../cluster/kubernetes/index.ts";
import { printable, printableLines } from "../../core/lib/index.ts";
import { connectForCommand } from "./connect-command.ts";
import { type ExitCode, exitCodes, type Io } from "./io.ts";
import { OptionFileError, readPlaceholderValues } from "./option-files.ts";
import { rootNamespace } from "./options.ts";
import { productVersion } from "./version.ts";

export type CheckCommandOptions = {
  readonly output: OutputFormat;
  readonly strict: boolean;
  readonly complete: boolean;
  readonly channel: Channel;
  readonly overlay?: string;
  /** The minor release of Kubernetes, such as 37. */
  readonly kubernetesVersion: number;
  readonly values?: string;
  readonly envoy: boolean;
  readonly context?: string;
  readonly kubeconfig?: string;
  readonly gatewayClass: string;
  readonly controllerName: string;
};

export async function runCheck(paths: readonly string[], options: CheckCommandOptions, io: Io): Promise<ExitCode> {
  const { context } = options;
  try {
    if (context === undefined) return await checkPaths(paths, options, io);
    const api = await connect(context, options, io);
    try {
      return await checkPaths(paths, options, io, api);
    } finally {
      api.close();
    }
  } catch (error) {
    if (!(error instanceof ClusterError || error instanceof ApiUnreachableError || error instanceof OptionFileError))
      throw error;
    io.err(`error: ${printable(error.message)}\n`);
    return exitCodes.failed;
  }
}

async function connect(context: string, { kubeconfig }: CheckCommandOptions, io: Io): Promise<ApiServer> {
  const where = { context, ...(kubeconfig !== undefined && { kubeconfig }) };
  const { api } = await connectForCommand(where, io);
  const reached = await checkApiServer(api);
  if (reached.kind === "reachable") return api;
  api.close();
  throw new ClusterError(reached.message);
}

/** Runs the check with a real Envoy. Returns undefined if there is none, after it has printed the reason. */
async function checkWithLocalEnvoy(inputs: readonly Input[], options: CheckOptions, io: Io) {
  const { resolveSupportedEnvoy, validateConfig } = await import("../../serve/envoy/index.ts");
  const envoy = await resolveSupportedEnvoy({ env: io.env, report: (line) => io.err(`${printable(line)}\n`) });
  if (envoy.kind === "unavailable") {
    io.err(`error: ${printableLines(envoy.message)}\n`);
    return undefined;
  }
  if (envoy.warning !== undefined) io.err(`warning: ${printable(envoy.warning)}\n`);
  return await checkWithEnvoy(inputs, options, (config) => validateConfig(envoy.path, config));
}

async function checkPaths(
  paths: readonly string[],
  options: CheckCommandOptions,
  io: Io,
  api?: ApiServer,
): Promise<ExitCode> {
  const { output, strict, complete, channel, kubernetesVersion, gatewayClass, controllerName } = options;
  const read = await collectInputs(paths, io.readStdin);
  if (read.kind === "unreadable") {
    io.err(`error: ${printable(read.message)}\n`);
    return exitCodes.failed;
  }
  const settings = {
    channel,
    // A dry run finds out by itself whether the cluster has the overlay's field.
    hasOverlay: options.overlay !== undefined || api !== undefined,
    kubernetesMinor: kubernetesVersion,
    isComplete: complete,
    controllerName,
    gatewayClass,
    rootNamespace,
    nowMs: Date.now(),
    values: await readPlaceholderValues(options.values, io),
  };
  const run = async (each: CheckOptions) =>
    options.envoy ? checkWithLocalEnvoy(read.inputs, each, io) : check(read.inputs, each);
  const asWritten = await run(settings);
  const again = asWritten && planCheckWithSamples(read.inputs, settings, asWritten);
  const checked = again ? await run(again.options).then((result) => result && again.report(result)) : asWritten;
  if (checked === undefined) return exitCodes.failed;
  if (checked.objects.length === 0 && checked.findings.length === 0) {
    io.err(
      `error: no objects in ${printable(paths.map((path) => (path === "-" ? "standard input" : path)).join(", "))}\n`,
    );
    return exitCodes.failed;
  }
  const dryRunFindings = api === undefined ? [] : await compareWithCluster(checked, api);
  const result = {
    ...checked,
    findings: withConstructPaths(sortAndDeduplicate([...checked.findings, ...dryRunFindings])),
  };
  const isColoured = io.terminal !== undefined && (io.env["NO_COLOR"] ?? "") === "";
  io.out(formatFindings(output, result, { isStrict: strict, isColoured, version: productVersion() }));
  if (output === "text") io.err(`${formatCheckSummary(result)}\n`);
  const fails = result.findings.some(({ severity }) => strict || severity === "error");
  return fails ? exitCodes.problems : exitCodes.ok;
}
