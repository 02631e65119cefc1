// Runs `gatewright import`, which converts from ingress-nginx or Envoy Gateway, and prints its report.
import { collectInputs, withRenderedText } from "../../inspect/check/index.ts";
import {
  formatImportReport,
  hasIngress,
  ImportError,
  type ImportInput,
  type ImportReport,
  type ImportRunOptions,
  needsAttention,
  parseInputs,
  readEnvoyGatewayObjects,
  readIngressNginxObjects,
  replaySavedProbes,
  type ReportFormat,
  runImport,
  unfilledPlaceholders,
} from "../../migrate/import/index.ts";
import { ApiUnreachableError, ClusterError } from "../../cluster/kubernetes/index.ts";
import { fieldOf, messageOf, printable, printableLines } from "../../core/lib/index.ts";
import { connectForCommand } from "./connect-command.ts";
import { type ExitCode, exitCodes, type Io } from "./io.ts";
import { OptionFileError, readPlaceholderValues } from "./option-files.ts";

export type ImportCommandOptions = Omit<ImportRunOptions, "env" | "tell" | "print"> & {
  readonly context?: string;
  readonly kubeconfig?: string;
  readonly values?: string;
  readonly output: ReportFormat;
  readonly verbose: boolean;
};

export async function runImportCommand(
  paths: readonly string[],
  flags: ImportCommandOptions,
  io: Io,
): Promise<ExitCode> {
  const { out, ...rest } = flags;
  const options: ImportCommandOptions = out === "-" ? rest : flags;
  try {
    const report = await run(paths, options, io);
    (options.out === undefined ? io.err : io.out)(formatImportReport(report, options.output, options.verbose));
    return needsAttention(report) ? exitCodes.problems : exitCodes.ok;
  } catch (error) {
    const isExpected =
      [ImportError, OptionFileError, ClusterError, ApiUnreachableError].some((kind) => error instanceof kind) ||
      fieldOf(error, "syscall") !== undefined;
    if (!isExpected) throw error;
    io.err(`error: ${printableLines(messageOf(error))}\n`);
    return exitCodes.failed;
  }
}

async function run(paths: readonly string[], flags: ImportCommandOptions, io: Io): Promise<ImportReport> {
  const { out, context, check, prove, log } = flags;
  const options = { ...flags, env: io.env, print: io.out, tell: (line: string) => io.err(`${printable(line)}\n`) };
  if (check && out === undefined) throw new ImportError("--check needs --out");
  if (context !== undefined && paths.length > 0) throw new ImportError("give files or --context, not both");
  if (context !== undefined) return runImport(await readClusterInput(flags, io), options);
  if (paths.length === 0 && prove && out !== undefined && log === undefined) return replaySavedProbes(out, options);
  if (paths.length === 0) throw new ImportError("give files, folders, - or --context");
  const read = await collectInputs(paths, io.readStdin);
  if (read.kind === "unreadable") throw new ImportError(read.message);
  // Stop if a file cannot be read: otherwise hosts would lack rules and guards, and the output folder would lose files.
  const unreadable = read.inputs.flatMap((input) => ("message" in input ? `${input.name}: ${input.message}` : []));
  if (unreadable.length > 0) throw new ImportError([...unreadable, "nothing is imported"].join("\n"));
  const input = parseInputs(read.inputs.map(withRenderedText), await readPlaceholderValues(flags.values, io));
  for (const warning of unfilledPlaceholders(input)) options.tell(`warning: ${warning}`);
  return runImport(input, options);
}

async function readClusterInput(options: ImportCommandOptions, io: Io): Promise<ImportInput> {
  const { api } = await connectForCommand(options, io);
  try {
    const nginxInput = options.from === "envoy-gateway" ? undefined : await readIngressNginxObjects(api);
    return nginxInput && (options.from !== undefined || hasIngress(nginxInput))
      ? nginxInput
      : await readEnvoyGatewayObjects(api);
  } finally {
    api.close();
  }
}
