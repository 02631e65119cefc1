import { Command } from "commander";
import type { Io, SetExitCode } from "./io.ts";

export function toTypescriptCommand(io: Io, finish: SetExitCode): Command {
  return new Command("to-typescript")
    .description("Print manifests as a cdk8s app in TypeScript, in which references are variables.")
    .argument("<file...>", "files or folders to read; - is standard input")
    .addHelpText(
      "after",
      `
Examples:
  gatewright to-typescript ./manifests > main.ts
  helm template ./chart | gatewright to-typescript - > main.ts
  kubectl get gateways,httproutes,services -n shop -o yaml | gatewright to-typescript - > main.ts

The app uses @gatewright/constructs, and synthesizes the same objects. Problems go to standard error.
Exit codes: 0 converted, 1 converted although the manifests have errors, 2 could not be converted.
`,
    )
    .action(async (paths: string[]) => {
      const { runToTypescript } = await import("./run-to-typescript.ts");
      finish(await runToTypescript(paths, io));
    });
}
