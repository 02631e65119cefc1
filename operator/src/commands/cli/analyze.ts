import { Command, Option } from "commander";
import type { Io, SetExitCode } from "./io.ts";
import { valuesOption } from "./options.ts";
import type { AnalyzeOptions } from "./run-analyze.ts";

export function analyzeCommand(io: Io, finish: SetExitCode): Command {
  return new Command("analyze")
    .description("List the dynamic modules that an upgrade of Envoy would break. The modules are fetched, but not run.")
    .argument("<file...>", "files or folders with TrafficExtensions, MeshConfigs and pull secrets; - is standard input")
    .requiredOption("--envoy-version <version>", "the version to upgrade to, such as 1.41")
    .addOption(
      new Option(
        "--architecture <name>",
        "the proxies' CPU architecture (default: the MeshConfig's, else this machine's)",
      ).choices(["amd64", "arm64"]),
    )
    .addOption(new Option("-o, --output <format>", "output format").choices(["text", "json"]).default("text"))
    .addOption(valuesOption())
    .addHelpText("after", examples)
    .action(async (paths: string[], options: AnalyzeOptions) => {
      const { runAnalyze } = await import("./run-analyze.ts");
      finish(await runAnalyze(paths, options, io));
    });
}

const examples = `
Examples:
  gatewright analyze --envoy-version 1.41 ./manifests
  kubectl get -n gatewright-system trafficextensions,meshconfigs,secrets -o yaml | gatewright analyze --envoy-version 1.41 -

Exit codes: 0 all are compatible, 1 some are not or could not be checked, 2 could not run.
`;
