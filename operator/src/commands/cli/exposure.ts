import { Command } from "commander";
import type { Io, SetExitCode } from "./io.ts";
import { wholeNumberParser } from "./options.ts";
import { addReviewOptions } from "./review-options.ts";
import type { ExposureOptions } from "./run-review.ts";

export function exposureCommand(io: Io, finish: SetExitCode): Command {
  const command = new Command("exposure")
    .description("List every host, path and port that is served, with its backends and guards.")
    .argument("[file...]", "files or folders to read; - is standard input")
    .option(
      "--allow <file>",
      "a YAML list of the URLs that may be reached without a guard; any other such URL gives exit code 1",
    )
    .option("--strict", "with several Gateways, an entry of --allow counts only if it names its Gateway")
    .option(
      "--max-classes <number>",
      "the maximum number of request classes to show",
      wholeNumberParser(1, 1_000_000),
      50_000,
    );
  return addReviewOptions(
    command,
    "read the cluster of this kubeconfig context with your permissions, instead of files",
  )
    .addHelpText("after", examples)
    .action(async (paths: string[], options: ExposureOptions) => {
      const { runExposure } = await import("./run-review.ts");
      finish(await runExposure(paths, options, io));
    });
}

const examples = `
Examples:
  gatewright exposure ./manifests
  gatewright exposure --context production -o json
  gatewright exposure ./manifests --allow open.yaml

Exit codes: 0 listed, 1 something is or may be open that --allow does not list, 2 could not run.
`;
