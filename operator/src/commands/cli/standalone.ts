import { availableParallelism } from "node:os";
import { Command, Option } from "commander";
import { type LogFormat, type LogLevel, printable } from "../../core/lib/index.ts";
import type { StandaloneEnd } from "../../standalone/index.ts";
import { type ExitCode, exitCodes, type Io, type SetExitCode } from "./io.ts";
import {
  classOption,
  controllerOption,
  logFormatOption,
  logLevelOption,
  rootNamespace,
  wholeNumberParser,
} from "./options.ts";
import { productVersion } from "./version.ts";

type StandaloneFlags = {
  readonly envoy?: string;
  readonly statusDir?: string;
  readonly bind: string;
  readonly adminPort?: number;
  readonly accessLog?: string | true;
  readonly dashboard?: boolean;
  readonly dashboardPort?: number;
  readonly concurrency: number;
  readonly drainSeconds: number;
  readonly gatewayClass: string;
  readonly controllerName: string;
  readonly strict: boolean;
  readonly plain: boolean;
  readonly logLevel?: LogLevel;
  readonly logFormat: LogFormat;
};

export function standaloneCommand(io: Io, finish: SetExitCode): Command {
  return new Command("standalone")
    .description(
      "Serve Gateways from Kubernetes YAML on this machine, with an Envoy for each, and follow changes of the files.",
    )
    .argument("<dir...>", "folders or files to read and to watch")
    .addOption(envoyOption())
    .option("--status-dir <dir>", "write the status of each object to <dir>/<kind>/<namespace>/<name>.yaml")
    .option("--bind <address>", "the address of Gateways without spec.addresses", "127.0.0.1")
    .addOption(adminPortOption())
    .option("--access-log [file]", "log requests to this file, or to standard output")
    .option("--dashboard", "serve a read-only dashboard on 127.0.0.1, and print its link")
    .addOption(dashboardPortOption())
    .addOption(concurrencyOption())
    .addOption(drainOption())
    .addOption(classOption())
    .addOption(controllerOption())
    .option("--strict", "exit with code 1 if there are problems after reading all files", false)
    .option("--plain", "print lines instead of a table on a terminal", false)
    .addOption(logLevelOption("warn while the table is shown, otherwise info"))
    .addOption(logFormatOption())
    .addHelpText("after", examples)
    .action(async (paths: string[], options: StandaloneFlags) => finish(reportEnd(io, await run(io, paths, options))));
}

const examples = `
Examples:
  gatewright standalone ./manifests
  gatewright standalone ./manifests --dashboard
  gatewright standalone ./base ./local --status-dir ./status
  gatewright standalone ./manifests --bind 0.0.0.0 --access-log --plain

Exit codes: 0 stopped by a signal, 1 problems with --strict, 2 could not run.
`;

/** More worker threads rarely help on a developer's machine. */
const defaultConcurrency = Math.min(2, availableParallelism());

export const envoyOption = (): Option =>
  new Option("--envoy <path>", "the Envoy to run; also GATEWRIGHT_ENVOY (default: found in PATH, or downloaded)");

const adminPortOption = (): Option =>
  new Option("--admin-port <port>", "open Envoys' admin interfaces on loopback, starting with this port").argParser(
    wholeNumberParser(1, 65_535),
  );

const dashboardPortOption = (): Option =>
  new Option("--dashboard-port <port>", "the dashboard's port (default: a free one)")
    .argParser(wholeNumberParser(0, 65_535))
    .implies({ dashboard: true });

const concurrencyOption = (): Option =>
  new Option("--concurrency <threads>", "worker threads of each Envoy")
    .argParser(wholeNumberParser(1, 1024))
    .default(defaultConcurrency);

const drainOption = (): Option =>
  new Option("--drain-seconds <seconds>", "how long requests in flight may take after a stop signal")
    .argParser(wholeNumberParser(0, 3600))
    .default(5);

async function run(io: Io, paths: readonly string[], options: StandaloneFlags): Promise<StandaloneEnd> {
  const { accessLog, logFormat, controllerName } = options;
  const accessLogPath = accessLog === true ? "stdout" : accessLog;
  // Imported lazily, so that help and usage errors are fast.
  const { runStandalone } = await import("../../standalone/index.ts");
  return runStandalone({
    paths,
    envoyPath: options.envoy,
    statusFolder: options.statusDir,
    bindAddress: options.bind,
    adminPort: options.adminPort,
    ...(options.dashboard && { dashboard: { port: options.dashboardPort ?? 0, version: productVersion() } }),
    concurrency: options.concurrency,
    drainMs: options.drainSeconds * 1000,
    gatewayClass: options.gatewayClass,
    settings: {
      controllerName,
      rootNamespace,
      isOnlyController: true,
      ...(accessLogPath === undefined ? {} : { accessLogPath }),
    },
    strict: options.strict,
    terminal: options.plain || logFormat === "json" ? undefined : io.terminal,
    log: { level: options.logLevel, format: logFormat },
    out: io.out,
    err: io.err,
    env: io.env,
    onEndRequest: io.onEndRequest,
  });
}

export function reportEnd(io: Io, end: StandaloneEnd): ExitCode {
  if (end.kind === "failed") io.err(`error: ${printable(end.message)}\n`);
  return { ended: exitCodes.ok, problems: exitCodes.problems, failed: exitCodes.failed }[end.kind];
}
