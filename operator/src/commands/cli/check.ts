import { Command, InvalidArgumentError, Option } from "commander";
import type { Io, SetExitCode } from "./io.ts";
import { classOption, controllerOption, valuesOption } from "./options.ts";
import type { CheckCommandOptions } from "./run-check.ts";

// Copies of the checker's constants, so that help and usage errors need not load its code.
const formats = ["text", "json", "sarif", "junit"];
const kubernetesMinors = { oldest: 30, newest: 38 };

export function checkCommand(io: Io, finish: SetExitCode): Command {
  return new Command("check")
    .description("Validate manifests as kubectl, the API server, Gatewright and Envoy would.")
    .argument("<file...>", "files or folders to read; - is standard input")
    .addOption(new Option("-o, --output <format>", "output format").choices(formats).default("text"))
    .option("--strict", "warnings fail too", false)
    .option("--complete", "the files are complete: a reference to an object outside of them is an error", false)
    .addOption(
      new Option("--channel <channel>", "release channel of the Gateway API in the cluster")
        .choices(["standard", "experimental"])
        .default("experimental"),
    )
    .addOption(
      new Option("--overlay <name>", "the overlay with which the experimental CRDs were installed").choices([
        "cluster-trust-bundle-ref",
      ]),
    )
    .addOption(
      new Option(
        "--kubernetes-version <version>",
        "Kubernetes version of the cluster, such as 1.36; decides which API versions are served",
      )
        .argParser(parseKubernetesMinor)
        .default(kubernetesMinors.newest, `1.${kubernetesMinors.newest}`),
    )
    .addOption(valuesOption())
    .option("--envoy", "also validate with a real Envoy: GATEWRIGHT_ENVOY, or found in PATH, or downloaded", false)
    .option("--context <name>", "also validate by a dry run in the cluster of this kubeconfig context")
    .option("--kubeconfig <file>", "the kubeconfig for --context; also KUBECONFIG")
    .addOption(classOption())
    .addOption(controllerOption())
    .addHelpText("after", examples)
    .action(async (paths: string[], options: CheckCommandOptions) => {
      const { runCheck } = await import("./run-check.ts");
      finish(await runCheck(paths, options, io));
    });
}

const examples = `
Examples:
  gatewright check ./manifests
  gatewright check --strict --complete -o sarif ./manifests > problems.sarif
  kustomize build overlays/prod | gatewright check -
  gatewright check --envoy ./manifests
  gatewright check --context staging ./manifests

Exit codes: 0 no problems, 1 problems, 2 could not run.
`;

function parseKubernetesMinor(text: string): number {
  const minor = Number(/^v?1\.(\d+)(?:\.\d+)?(?:[-+]\S*)?$/.exec(text)?.[1] ?? Number.NaN);
  if (minor >= kubernetesMinors.oldest && minor <= kubernetesMinors.newest) return minor;
  throw new InvalidArgumentError(
    `It must be a release from 1.${kubernetesMinors.oldest} to 1.${kubernetesMinors.newest}.`,
  );
}
