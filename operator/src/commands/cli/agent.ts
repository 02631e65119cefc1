import { Command, Option } from "commander";
import type { AgentOptions } from "../../serve/agent/index.ts";
import { createLogger, type LogFormat, type LogLevel, messageOf, printable } from "../../core/lib/index.ts";
import { type ExitCode, exitCodes, type Io, type SetExitCode } from "./io.ts";
import { logFormatOption, logLevelOption, rootNamespace, wholeNumberParser } from "./options.ts";

type AgentFlags = Omit<AgentOptions, "logger" | "cacheFolder"> & {
  readonly moduleCache: string;
  readonly logLevel?: LogLevel;
  readonly logFormat: LogFormat;
};

const parsePort = wholeNumberParser(1, 65_535);

export const addOperatorAccessOptions = (command: Command): Command =>
  command
    .option("--ads-name <host>", "host name of the operator's xDS server", `gatewright.${rootNamespace}.svc`)
    .option(
      "--ads-host <host>",
      "connect to this host or IP address instead; the server's certificate must still match --ads-name",
    )
    .option("--ads-port <port>", "port of the operator's xDS server", parsePort, 18_000)
    .option("--identity-folder <dir>", "the folder with tls.crt, tls.key and ca.crt", "/etc/gatewright/identity");

export function agentCommand(io: Io, finish: SetExitCode): Command {
  return addOperatorAccessOptions(new Command("agent"))
    .description("Pass xDS between an Envoy and the operator, and fetch and verify the modules that Envoy needs.")
    .option("--socket <path>", "the Unix socket on which Envoy connects", "/var/lib/gatewright/xds.sock")
    .option(
      "--module-cache <dir>",
      "where modules are kept; Envoy must see the same path",
      "/var/lib/gatewright/modules",
    )
    .addOption(
      new Option("--architecture <name>", "Envoy's processor (default: this machine's)").choices(["amd64", "arm64"]),
    )
    .option("--metrics-port <port>", "port of /metrics, for Prometheus (default: none)", parsePort)
    .addOption(logLevelOption())
    .addOption(logFormatOption())
    .addHelpText("after", helpFooter)
    .action(async (options: AgentFlags) => finish(await runAgent(io, options)));
}

const helpFooter = `
The operator adds an agent to each proxy pod if the MeshConfig has spec.modules.delivery: Agent.

Exit codes: 0 stopped by a signal, 2 could not run.
`;

async function runAgent(
  io: Io,
  { logLevel = "info", logFormat, moduleCache, ...options }: AgentFlags,
): Promise<ExitCode> {
  const logger = createLogger({ level: logLevel, format: logFormat, write: io.err });
  const shutdown = Promise.withResolvers<void>();
  const stopListening = io.onEndRequest(shutdown.resolve);
  // Imported lazily, so that help and usage errors are fast.
  const { startAgent } = await import("../../serve/agent/index.ts");
  try {
    const agent = await startAgent({ ...options, cacheFolder: moduleCache, logger });
    await shutdown.promise;
    await agent.close();
    return exitCodes.ok;
  } catch (error) {
    io.err(`error: the agent cannot run: ${printable(messageOf(error))}\n`);
    return exitCodes.failed;
  } finally {
    stopListening();
  }
}
