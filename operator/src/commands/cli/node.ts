import { availableParallelism, hostname } from "node:os";
import { Command, Option } from "commander";
import { createLogger, type LogFormat, type LogLevel, printable } from "../../core/lib/index.ts";
import type { NodeEnd } from "../../mesh/node/index.ts";
import { type ExitCode, exitCodes, type Io, type SetExitCode } from "./io.ts";
import { logFormatOption, logLevelOption, rootNamespace, wholeNumberParser } from "./options.ts";

type NodeFlags = {
  readonly envoy?: string;
  readonly nodeAddress?: string;
  readonly nodeName?: string;
  readonly capturePort: number;
  readonly healthPort: number;
  readonly metricsPort: number;
  readonly sourceAddress: "client" | "node";
  readonly testService?: string;
  readonly adsName: string;
  readonly adsPort: number;
  readonly adsSocket?: string;
  readonly identityFolder: string;
  readonly tokenFile?: string;
  readonly folder: string;
  readonly concurrency: number;
  readonly drainSeconds: number;
  readonly handoverSeconds?: number;
  readonly logLevel?: LogLevel;
  readonly logFormat: LogFormat;
};

const portOption = (flag: string, description: string, defaultPort: number): Option =>
  new Option(`${flag} <port>`, description).argParser(wholeNumberParser(1, 65_535)).default(defaultPort);

export function nodeCommand(io: Io, finish: SetExitCode): Command {
  return new Command("node")
    .description(
      "Apply routes whose parent is a Service to the requests of this node's pods. Runs in the node's network, with the capability NET_ADMIN.",
    )
    .option("--envoy <path>", "the Envoy to run; also GATEWRIGHT_ENVOY (default: found in PATH, or downloaded)")
    .option("--node-address <ip,...>", "the node's IP addresses; also NODE_IPS")
    .option("--node-name <name>", "the node's name; also NODE_NAME (default: the host name)")
    .addOption(portOption("--capture-port", "port on which Envoy receives captured connections", 15_001))
    .addOption(portOption("--health-port", "port of /healthz and /readyz", 15_020))
    .addOption(portOption("--metrics-port", "port of /metrics, with Envoy's statistics for Prometheus", 15_090))
    .addOption(
      new Option("--source-address <whose>", "the address that backends see")
        .choices(["client", "node"])
        .default("client"),
    )
    .option("--test-service <host>", "the Service that `gatewright capture-test` calls from a pod of this node")
    .option("--ads-name <host>", "host name of the operator's xDS server", `gatewright.${rootNamespace}.svc`)
    .addOption(portOption("--ads-port", "port of the operator's xDS server", 18_000))
    .option("--ads-socket <path>", "connect to an xDS server at this Unix socket instead, without mTLS")
    .option("--identity-folder <dir>", "the folder with tls.crt, tls.key and ca.crt", "/etc/gatewright/identity")
    .addOption(
      new Option(
        "--token-file <path>",
        "this pod's token for the audience gatewright.dev/node, with which the node gets a certificate of its own",
      ).conflicts("adsSocket"),
    )
    .option("--folder <dir>", "a folder for Envoy's files, which only this user may access", "/tmp/gatewright-node")
    .addOption(
      new Option("--concurrency <threads>", "worker threads of Envoy")
        .argParser(wholeNumberParser(1, 1024))
        .default(Math.min(2, availableParallelism())),
    )
    .addOption(
      new Option("--drain-seconds <seconds>", "how long requests in flight may take after a stop signal")
        .argParser(wholeNumberParser(0, 3600))
        .default(20),
    )
    .addOption(
      new Option(
        "--handover-seconds <seconds>",
        "take over from a running process, and drain for this long after handing over to the next one",
      ).argParser(wholeNumberParser(0, 86_400)),
    )
    .addOption(logLevelOption())
    .addOption(logFormatOption())
    .addHelpText("after", "\nExit codes: 0 stopped by a signal, 2 could not run.\n")
    .action(async (options: NodeFlags) => finish(reportEnd(io, await run(io, options))));
}

async function run(io: Io, options: NodeFlags): Promise<NodeEnd> {
  const { env, onEndRequest } = io;
  const {
    logLevel,
    logFormat,
    nodeAddress,
    nodeName,
    capturePort,
    adsName,
    adsPort,
    adsSocket,
    identityFolder,
    ...rest
  } = options;
  // Imported lazily, so that help and usage errors are fast.
  const { runNode } = await import("../../mesh/node/index.ts");
  return runNode({
    ...rest,
    addresses: (nodeAddress ?? env["NODE_IPS"] ?? "").split(",").map((address) => address.trim()),
    nodeName: nodeName ?? env["NODE_NAME"] ?? hostname(),
    port: capturePort,
    ...(adsSocket === undefined
      ? { ads: { address: adsName, port: adsPort }, identityFolder }
      : { ads: { path: adsSocket } }),
    logger: createLogger({ level: logLevel ?? "info", format: logFormat, write: io.err }),
    env,
    onEndRequest,
  });
}

function reportEnd(io: Io, end: NodeEnd): ExitCode {
  if (end.kind === "failed") io.err(`error: ${printable(end.message)}\n`);
  return end.kind === "failed" ? exitCodes.failed : exitCodes.ok;
}
