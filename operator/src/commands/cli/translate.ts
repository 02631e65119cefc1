import { Command, Option } from "commander";
import type { ResourceType } from "../../xds/index.ts";
import type { Io, SetExitCode } from "./io.ts";
import { classOption, controllerOption, parseNamespacedName, valuesOption } from "./options.ts";
import type { TranslateCommandOptions } from "./run-translate.ts";

// A copy of the list of resource types, so that help and usage errors need not load the code of translation.
const kinds: readonly ResourceType[] = [
  "listener",
  "route",
  "virtualHost",
  "cluster",
  "endpoint",
  "secret",
  "extension",
];

export function translateCommand(io: Io, finish: SetExitCode): Command {
  return new Command("translate")
    .description("Print the Envoy configuration of a Gateway. Nothing is started or changed.")
    .argument("<file...>", "files or folders to read; - is standard input")
    .addOption(new Option("-o, --output <format>", "output format").choices(["yaml", "json"]).default("yaml"))
    .addOption(new Option("-k, --kind <kind>", "print only the Envoy resources of this type").choices(kinds))
    .addOption(
      new Option("-g, --gateway <namespace/name>", "the Gateway, if there are several").argParser(parseNamespacedName),
    )
    .option("--bind <address>", "the address of Gateways without spec.addresses", "0.0.0.0")
    .option("--show-secrets", "print private keys and other values of Secrets", false)
    .addOption(valuesOption())
    .addOption(classOption())
    .addOption(controllerOption())
    .addHelpText(
      "after",
      `
Examples:
  gatewright translate ./manifests > envoy.yaml && envoy --mode validate -c envoy.yaml
  gatewright translate gateway.yaml routes.yaml --kind route
  kubectl get gateways,httproutes,services,endpointslices -A -o yaml | gatewright translate - -g demo/web

Problems go to standard error. Exit codes: 0 translated, 1 translated with problems, 2 could not be translated.
`,
    )
    .action(async (paths: string[], options: TranslateCommandOptions) => {
      const { runTranslate } = await import("./run-translate.ts");
      finish(await runTranslate(paths, options, io));
    });
}
