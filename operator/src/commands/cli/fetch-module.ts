import { Command } from "commander";
import { messageOf, printable } from "../../core/lib/index.ts";
import type { FetchModuleOptions } from "../../serve/agent/index.ts";
import { addOperatorAccessOptions } from "./agent.ts";
import { exitCodes, type Io, type SetExitCode } from "./io.ts";

export function fetchModuleCommand(io: Io, finish: SetExitCode): Command {
  return addOperatorAccessOptions(new Command("fetch-module"))
    .description("Copy a module from the operator. Module trial pods run this command.")
    .requiredOption("--sha256 <hash>", "the SHA-256 hash of the module's file")
    .requiredOption("--out <file>", "where to write it")
    .addHelpText("after", "\nExit codes: 0 written, 2 could not run.\n")
    .action(async (options: FetchModuleOptions) => {
      const { fetchModule } = await import("../../serve/agent/index.ts");
      await fetchModule(options).catch((error: unknown) => {
        io.err(`error: the module cannot be copied: ${printable(messageOf(error))}\n`);
        finish(exitCodes.failed);
      });
    });
}
