import { type Command, Option } from "commander";
import { classOption, controllerOption, rootNamespace, valuesOption } from "./options.ts";

/** Adds the options that `diff` and `exposure` share. `context` is the help text of `--context`. */
export const addReviewOptions = (command: Command, context: string): Command =>
  command
    .addOption(
      new Option("-o, --output <format>", "output format").choices(["text", "json", "markdown"]).default("text"),
    )
    .option("--complete", "the files are complete: objects outside of them are not assumed to exist", false)
    .option(
      "--accept <file>",
      "a YAML list of inputs whose effect need not be known, such as unrendered Helm releases without routes",
    )
    .addOption(valuesOption())
    .option("--context <name>", context)
    .option("--kubeconfig <file>", "the kubeconfig; without --context, its current context is read")
    .option("--operator-namespace <namespace>", "the operator's namespace", rootNamespace)
    .addOption(classOption())
    .addOption(controllerOption());
