import { Command, Option } from "commander";
import { createLogger, type LogFormat, type LogLevel, messageOf, printable } from "../../core/lib/index.ts";
import { type ExitCode, exitCodes, type Io, type SetExitCode } from "./io.ts";
import { logFormatOption, logLevelOption, wholeNumberParser } from "./options.ts";

type CaptureTestFlags = {
  readonly service: string;
  readonly port: number;
  readonly nodeAddress?: string;
  readonly logLevel?: LogLevel;
  readonly logFormat: LogFormat;
};

export function captureTestCommand(io: Io, finish: SetExitCode): Command {
  return new Command("capture-test")
    .description("Test whether the mesh captures the requests of this pod. The charts run it on each node.")
    .requiredOption("--service <host>", "the --test-service of `gatewright node`")
    .addOption(
      new Option(
        "--port <port>",
        "the --health-port of `gatewright node`; this pod serves its result at /readyz on the same port",
      )
        .argParser(wholeNumberParser(1, 65_535))
        .default(15_020),
    )
    .option("--node-address <ip>", "an IP address of the node; the node reports which pods to dial for the mTLS test")
    .addOption(logLevelOption())
    .addOption(logFormatOption())
    .addHelpText("after", "\nExit codes: 0 stopped by a signal, 2 could not run.\n")
    .action(async (options: CaptureTestFlags) => finish(await run(io, options)));
}

async function run(
  io: Io,
  { service, port, nodeAddress, logLevel = "info", logFormat }: CaptureTestFlags,
): Promise<ExitCode> {
  const { runCaptureTest } = await import("../capture-test/index.ts");
  const logger = createLogger({ level: logLevel, format: logFormat, write: io.err });
  const ending = new AbortController();
  const stopListening = io.onEndRequest(() => ending.abort());
  try {
    await runCaptureTest({ service, port, nodeAddress, logger, ending: ending.signal });
    return exitCodes.ok;
  } catch (error) {
    io.err(`error: ${printable(messageOf(error))}\n`);
    return exitCodes.failed;
  } finally {
    stopListening();
  }
}
