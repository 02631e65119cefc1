#!/usr/bin/env node
// `npm run charts -- ...` prints the manifests that install Gatewright, or writes a release. arguments.ts has the usage.
import { App } from "cdk8s";
import { parseArguments, usage } from "./arguments.ts";
import { Crds, ExtensionCrds } from "./crds.ts";
import { Installation } from "./installation.ts";
import { jsonSchemas } from "./json-schemas.ts";
import { buildReleaseFiles, toYaml, writeFiles, writeRelease } from "./release.ts";
import { UserRoles } from "./user-roles.ts";

function main(): number {
  const parsed = parseArguments(process.argv.slice(2));
  switch (parsed.kind) {
    case "help":
      process.stdout.write(usage);
      return 0;
    case "wrong":
      process.stderr.write(`${parsed.message}\n\n${usage}`);
      return 2;
    case "crds": {
      const app = new App();
      process.stdout.write(
        toYaml([
          new Crds(app, "crds", parsed.channel, parsed.overlay),
          ...(parsed.extensionCrds ? [new ExtensionCrds(app, "extension-crds")] : []),
          new UserRoles(app, "user-roles"),
        ]),
      );
      return 0;
    }
    case "install":
      process.stdout.write(toYaml([new Installation(new App(), "gatewright", parsed.props)]));
      return 0;
    case "release":
      return runAndReport("the release", () => {
        writeRelease(parsed.output, buildReleaseFiles(parsed));
        return `${parsed.output}: gateway-api-crds.yaml, gateway-api-experimental-crds.yaml, extension-crds.yaml, base.yaml, install.yaml, health, gatewright-chart (the Helm chart ${parsed.version})`;
      });
    case "schemas":
      return runAndReport("the schemas", () => {
        const files = jsonSchemas(parsed.channel, parsed.overlay);
        writeFiles(parsed.output, files);
        return `${parsed.output}: all.json, and ${files.size - 1} schemas as GROUP/KIND_VERSION.json`;
      });
  }
}

/** Prints what `work` returns, and returns the exit code. */
function runAndReport(what: string, work: () => string): number {
  try {
    process.stdout.write(`${work()}\n`);
    return 0;
  } catch (error) {
    process.stderr.write(`cannot write ${what}: ${error instanceof Error ? error.message : String(error)}\n`);
    return 2;
  }
}

process.exitCode = main();
