import { readFileSync } from "node:fs";
import { Command, Option } from "commander";
import { exitCodes, type Io, type SetExitCode } from "./io.ts";

/** The release of the Gateway API whose types are built in. */
const gatewayApiVersion = "v1.7.1";

export function productVersion(): string {
  const manifest: { version?: unknown } = JSON.parse(
    readFileSync(new URL("../../../package.json", import.meta.url), "utf8"),
  );
  return String(manifest.version);
}

export function versionCommand(io: Io, finish: SetExitCode): Command {
  return new Command("version")
    .description("Print the versions of Gatewright, Node, Envoy and the Gateway API.")
    .addOption(new Option("-o, --output <format>", "output format").choices(["text", "json", "yaml"]).default("text"))
    .option("--envoy <path>", "print the version of this Envoy")
    .addHelpText("after", "\nExamples:\n  gatewright version\n  gatewright version -o json\n")
    .action(async ({ output, envoy: path }: { output: string; envoy?: string }) => {
      const { envoyVersion, resolveEnvoy } = await import("../../serve/envoy/index.ts");
      const envoy = await resolveEnvoy({ path, env: io.env, offline: true });
      const versions = {
        gatewright: productVersion(),
        node: process.versions.node,
        gatewayApi: gatewayApiVersion,
        envoy: {
          expected: envoyVersion,
          ...(envoy.kind === "found" ? { found: envoy.version, path: envoy.path } : {}),
        },
      };
      io.out(await format(versions, output));
      finish(exitCodes.ok);
    });
}

type Versions = {
  readonly gatewright: string;
  readonly node: string;
  readonly gatewayApi: string;
  readonly envoy: { readonly expected: string; readonly found?: string; readonly path?: string };
};

async function format(versions: Versions, output: string): Promise<string> {
  if (output === "json") return `${JSON.stringify(versions, undefined, 2)}\n`;
  // A bundled `import()` of a CommonJS package has only a default export.
  if (output === "yaml") return (await import("yaml")).default.stringify(versions);
  const { expected, found, path } = versions.envoy;
  const here =
    found === undefined
      ? "not installed: downloaded when it is first needed"
      : `${found === expected ? "" : `found ${found} `}at ${path}`;
  const lines = [
    ["gatewright", versions.gatewright],
    ["node", versions.node],
    ["gateway api", versions.gatewayApi],
    ["envoy", `${expected} (${here})`],
  ];
  return lines.map(([name = "", value = ""]) => `${name.padEnd(12)} ${value}\n`).join("");
}
