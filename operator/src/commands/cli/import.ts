import { Command, InvalidArgumentError, Option } from "commander";
import type { Io, SetExitCode } from "./io.ts";
import { controllerOption, rootNamespace, valuesOption } from "./options.ts";
import type { ImportCommandOptions } from "./run-import.ts";

type ImportFlags = Omit<ImportCommandOptions, "rootNamespace"> & { readonly operatorNamespace: string };

export function importCommand(io: Io, finish: SetExitCode): Command {
  return new Command("import")
    .description("Convert Ingresses of ingress-nginx or the policies of Envoy Gateway, and report what differs.")
    .argument("[file...]", "files or folders to read; - is standard input")
    .addOption(
      new Option("--from <source>", "what to convert (default: the Ingresses, if the input has any)").choices([
        "ingress-nginx",
        "envoy-gateway",
      ]),
    )
    .option("--in-place", "replace the Gateways of Envoy Gateway, instead of adding new ones beside them")
    .option("--context <name>", "read the cluster of this kubeconfig context instead; nothing in it is changed")
    .option("--kubeconfig <file>", "the kubeconfig for --context; also KUBECONFIG")
    .option(
      "--out <dir>",
      "write or update this folder (default: objects to standard output, report to standard error)",
    )
    .option("--class <name>", "import only this IngressClass or GatewayClass (default: all classes in the input)")
    .option(
      "--host <host>",
      "import only this host, and those already in the folder; can be repeated",
      repeatableParser((host) => host.toLowerCase()),
    )
    .addOption(
      new Option("--channel <channel>", "release channel of the Gateway API in the cluster")
        .choices(["standard", "experimental"])
        .default("experimental"),
    )
    .option(
      "--tidy",
      "write plain prefix matches, in place of the case-insensitive regexes that reproduce nginx",
      false,
    )
    .option("--decisions <file>", "the answers to the report's questions (default: <dir>/decisions.txt)")
    .addOption(valuesOption().conflicts("context"))
    .option("--check", "write nothing, and fail if the folder is out of date", false)
    .option(
      "--prove",
      "send requests through a local Envoy, and compare the responses with those that nginx would give",
      false,
    )
    .addOption(new Option("--log <file>", "also replay this access log of ingress-nginx").implies({ prove: true }))
    .addOption(
      new Option("--against <url>", "also send GET requests to the old controller; once for http, once for https")
        .argParser(repeatableParser(parseHttpUrl))
        .implies({ prove: true }),
    )
    .option("--envoy <path>", "the Envoy for --prove; also GATEWRIGHT_ENVOY (default: found in PATH, or downloaded)")
    .option(
      "--gateway-namespace <name>",
      "an existing namespace for the Gateway (default: a new one, gatewright-ingress)",
      parseNamespace,
    )
    .option("--operator-namespace <name>", "the namespace of Gatewright's operator", parseNamespace, rootNamespace)
    .addOption(controllerOption())
    .addOption(
      new Option("-o, --output <format>", "format of the report").choices(["text", "json", "markdown"]).default("text"),
    )
    .option("--verbose", "also report minor differences", false)
    .addHelpText("after", examples)
    .action(async (paths: string[], { operatorNamespace, ...options }: ImportFlags) => {
      const { runImportCommand } = await import("./run-import.ts");
      finish(await runImportCommand(paths, { ...options, rootNamespace: operatorNamespace }, io));
    });
}

const examples = `
Examples:
  gatewright import --context prod --out gateway --prove
  gatewright import ./manifests --out gateway --host shop.example.com
  gatewright import --context prod --from envoy-gateway --out gateway
  helm template ./chart | gatewright import - > routes.yaml
  gatewright import --out gateway --prove    # replays the probes of the last proof

Exit codes: 0 everything is the same or decided, 1 open decisions, blocked rules or a failed proof, 2 could not run.
`;

const repeatableParser =
  <T>(parse: (text: string) => T) =>
  (text: string, earlier: readonly T[] = []): readonly T[] => [...earlier, parse(text)];

function parseHttpUrl(text: string): URL {
  if (/^https?:\/\//.test(text) && URL.canParse(text)) return new URL(text);
  throw new InvalidArgumentError("It must be a URL such as https://192.0.2.10.");
}

function parseNamespace(text: string): string {
  if (/^[a-z0-9](?:[-a-z0-9]{0,61}[a-z0-9])?$/.test(text)) return text;
  throw new InvalidArgumentError("It must be the name of a namespace.");
}
