import { ApiUnreachableError, checkApiServer, ClusterError } from "../../cluster/kubernetes/index.ts";
import { printable, printableLines } from "../../core/lib/index.ts";
import {
  type DoctorReport,
  formatDoctorReport,
  formatDoctorSummary,
  runDoctorChecks,
} from "../../inspect/doctor/index.ts";
import { connectForCommand } from "./connect-command.ts";
import { type ExitCode, exitCodes, type Io } from "./io.ts";
import { defaultController as controllerName } from "./options.ts";
import { productVersion } from "./version.ts";

export type DoctorCommandOptions = {
  readonly kubeconfig?: string;
  readonly context?: string;
  readonly operatorNamespace: string;
  readonly mesh: boolean;
  readonly skipProviders?: boolean;
  readonly production?: boolean;
  readonly strict: boolean;
  readonly output: "text" | "json";
};

export async function runDoctor(options: DoctorCommandOptions, io: Io): Promise<ExitCode> {
  let diagnosis: DoctorReport;
  try {
    diagnosis = await diagnose(options, io);
  } catch (error) {
    if (!(error instanceof ClusterError) && !(error instanceof ApiUnreachableError)) throw error;
    io.err(`error: ${printable(error.message)}\n`);
    return exitCodes.failed;
  }
  if (options.output === "json") io.out(printableLines(`${JSON.stringify(diagnosis, undefined, 2)}\n`));
  else {
    io.out(formatDoctorReport(diagnosis));
    io.err(`${formatDoctorSummary(diagnosis)}\n`);
  }
  const verdicts = new Set(diagnosis.results.map(({ verdict }) => verdict));
  if (verdicts.has("error") || (options.strict && verdicts.has("warning"))) return exitCodes.problems;
  return verdicts.has("unknown") ? exitCodes.cannotSay : exitCodes.ok;
}

async function diagnose(
  { operatorNamespace: namespace, mesh, skipProviders = false, production = false, ...where }: DoctorCommandOptions,
  io: Io,
): Promise<DoctorReport> {
  if (!/^[a-z0-9]([-a-z0-9]*[a-z0-9])?$/.test(namespace))
    throw new ClusterError(`--operator-namespace: "${namespace}" is not the name of a namespace`);
  const { api } = await connectForCommand(where, io);
  try {
    const reached = await checkApiServer(api);
    if (reached.kind !== "reachable") throw new ClusterError(reached.message);
    return await runDoctorChecks(api, {
      namespace,
      mesh,
      skipsProviders: skipProviders,
      isProduction: production,
      controllerName,
      kubernetesVersion: reached.version,
      version: productVersion(),
      nowMs: Date.now(),
    });
  } finally {
    api.close();
  }
}
