import { Command, Option } from "commander";
import type { Io, SetExitCode } from "./io.ts";
import { operatorNamespaceOption } from "./options.ts";
import type { DoctorCommandOptions } from "./run-doctor.ts";

export function doctorCommand(io: Io, finish: SetExitCode): Command {
  return new Command("doctor")
    .description("Say what will not work in a cluster, before or after installing. It changes nothing.")
    .option("--kubeconfig <file>", "the kubeconfig; also KUBECONFIG")
    .option("--context <name>", "the kubeconfig's context (default: its current one)")
    .addOption(operatorNamespaceOption())
    .option("--mesh", "also check that the mesh would work, even if it is not installed", false)
    .option("--production", "also check replicas, requireGuards, alerts and pruning", false)
    .option("--skip-providers", "send no requests to the identity providers of OIDC filters", false)
    .option("--strict", "warnings fail too", false)
    .addOption(new Option("-o, --output <format>", "output format").choices(["text", "json"]).default("text"))
    .addHelpText("after", examples)
    .action(async (options: DoctorCommandOptions) => {
      const { runDoctor } = await import("./run-doctor.ts");
      finish(await runDoctor(options, io));
    });
}

const examples = `
Examples:
  gatewright doctor --context prod --mesh
  gatewright doctor -o json | jq '.results[] | select(.verdict != "ok")'

Exit codes: 0 no errors, 1 errors, 2 could not run, 3 no errors, but some checks could not be made.
`;
