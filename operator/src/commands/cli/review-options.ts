import { type Command, Option } from "commander";
import { classOption, controllerOption, defaultsOption, rootNamespace, valuesOption } from "./options.ts";

/** Adds the options that `diff` and `exposure` share. `context` describes what a cluster is for. */
export const addReviewOptions = (command: Command, context: string): Command =>
  command
    .addOption(
      new Option("-o, --output <format>", "output format").choices(["text", "json", "markdown"]).default("text"),
    )
    .option("--complete", "the files are complete: objects outside of them are not assumed to exist", false)
    .option("--accept <file>", "a YAML list of what may stay unseen, such as releases without routes")
    .addOption(valuesOption())
    .option("--context <name>", context)
    .option("--kubeconfig <file>", "the kubeconfig; without --context, its current context is read")
    .option("--operator-namespace <namespace>", "where the operator runs", rootNamespace)
    .addOption(classOption())
    .addOption(defaultsOption())
    .addOption(controllerOption());
