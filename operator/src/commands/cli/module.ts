import { Command, Option } from "commander";
import { printableLines } from "../../core/lib/index.ts";
import type * as Commands from "../module/index.ts";
import { exitCodes, type Io, type SetExitCode } from "./io.ts";
import { rootNamespace } from "./options.ts";

type ModuleFlags<Options> = Omit<Options, "env" | "print" | "report" | "rootNamespace">;

export function moduleCommand(io: Io, finish: SetExitCode): Command {
  const print = (line: string) => io.out(`${printableLines(line)}\n`);
  const report = (line: string) => io.err(`${printableLines(line)}\n`);
  const shared = { env: io.env, print, report, rootNamespace };

  /** Runs a subcommand and sets the exit code. `action` resolves to true if it has found no problems. */
  async function run(action: (commands: typeof Commands) => Promise<boolean>): Promise<void> {
    const commands = await import("../module/index.ts");
    try {
      finish((await action(commands)) ? exitCodes.ok : exitCodes.problems);
    } catch (error) {
      if (!commands.isUsersError(error)) throw error;
      report(`error: ${error.message}`);
      finish(exitCodes.failed);
    }
  }

  const extensionOption = () =>
    new Option("--extension <file>", "its TrafficExtension (default: extension.yaml beside the module)");
  const command = new Command("module")
    .description("Create, test and push a dynamic module. Test and push take wasm plugins too.")
    .addHelpText("after", examples);
  command
    .command("init")
    .description("Write a working module with a test.")
    .argument("<folder>", "a new or empty folder; the module is named after it")
    .addOption(new Option("-l, --language <name>", "its language").choices(["rust", "go", "c"]).default("rust"))
    .action((folder: string, { language }: { readonly language: string }) =>
      run(async ({ initModule }) => {
        const name = await initModule(folder, language);
        print(`Wrote the module ${name}. Next:\n  make -C ${folder} test`);
        print(`  gatewright module push REGISTRY/${name}:1 ${folder}/lib${name}.so | kubectl apply -f -`);
        return true;
      }),
    );
  command
    .command("test")
    .description("Load a module in a separate Envoy, and send requests through it.")
    .argument("<file>", "a shared library, or a .wasm file")
    .addOption(extensionOption())
    .option("--requests <file>", "what to send and expect (default: requests.yaml beside the module)")
    .option("--custom-image", "allow libraries that Envoy's default image lacks", false)
    .option("--envoy <path>", "the Envoy to run; also GATEWRIGHT_ENVOY (default: found in PATH, or downloaded)")
    .action((file: string, flags: ModuleFlags<Commands.TestModuleOptions>) =>
      run(({ testModule }) => testModule(file, { ...flags, ...shared })),
    );
  command
    .command("push")
    .description("Push a module as an OCI image with your Docker credentials, and print its TrafficExtension.")
    .argument("<image>", "registry/repository:tag")
    .argument("<file...>", "a shared library for each CPU architecture, or a .wasm file")
    .addOption(extensionOption())
    .option(
      "--envoy-version <version>",
      "the Envoy version that the module was built for (default: the extension's annotation, or the module's ABI version)",
    )
    .option("--ca-file <file>", "a PEM file with CAs for the registry, in addition to the system's CAs")
    .option("--insecure", "allow plain HTTP and any certificate", false)
    .option(
      "--key <file>",
      "sign the image with this private key, a file or env://NAME; COSIGN_PASSWORD decrypts the key",
    )
    .option("--out <file>", "write the TrafficExtension to this file atomically, instead of printing it")
    .action((image: string, files: string[], flags: ModuleFlags<Commands.PushModuleOptions>) =>
      run(async ({ pushModule }) => {
        const extension = await pushModule(image, files, { ...flags, ...shared });
        if (flags.out === undefined) io.out(extension);
        return true;
      }),
    );
  return command;
}

const examples = `
Examples:
  gatewright module init hello --language go
  make -C hello test
  gatewright module push registry.example.com/hello:1 hello/libhello.so | kubectl apply -f -
  gatewright module push registry.example.com/hello:1 hello/libhello.so --key cosign.key --out gateway/hello.yaml

Exit codes: 0 done, 1 a test failed, 2 could not run.
`;
