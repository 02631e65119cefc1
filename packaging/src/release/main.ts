// The command line of `npm run release:build`, `release:try`, `release:publish` and `release:verify`.
import path from "node:path";
import { parseArgs } from "node:util";
import { buildRelease, versionOfTag } from "./build.ts";
import { publishRelease } from "./publish.ts";
import { ReleaseError, report } from "./run.ts";
import { tryRelease } from "./try.ts";
import { verifyRelease } from "./verify.ts";

const usage = `Usage: npm run release:build -- --tag vVERSION --registry HOST/PATH
       npm run release:try -- --context CONTEXT --registry localhost:PORT/PATH
       npm run release:publish -- --npm-registry URL [--key FILE]
       npm run release:verify -- --npm-registry URL (--key FILE | --identity URL) [--wait MINUTES]

  --folder FOLDER      the built release (default dist/release)
  --tag TAG            the git tag: v and the version of the packages
  --registry PREFIX    the image is PREFIX/operator, and the chart PREFIX/charts/gatewright
  --context CONTEXT    the kubeconfig's context of an empty cluster, whose nodes pull from --registry
  --npm-registry URL   the registry of the npm packages
  --key FILE           cosign's private key, or its public key to verify. Nothing goes to a transparency log.
                       Without it, the workflow signs with its identity
  --identity URL       the workflow that must have signed, with its ref
  --wait MINUTES       how long to wait for npm, which hides new packages while it scans them (default 45)
  --help               show this
`;

const text = { type: "string" } as const;
const options = {
  folder: { ...text, default: "dist/release" },
  tag: text,
  registry: text,
  context: text,
  "npm-registry": text,
  key: text,
  identity: text,
  wait: { ...text, default: "45" },
  help: { type: "boolean" },
} as const;

function parse() {
  try {
    return parseArgs({ options, allowPositionals: true });
  } catch (cause) {
    throw new ReleaseError(`${cause instanceof Error ? cause.message : "wrong options"}\n\n${usage}`, { cause });
  }
}

async function main(): Promise<unknown> {
  const { values, positionals } = parse();
  if (values.help) return process.stdout.write(usage);
  const { key, identity } = values;
  if (!/^\d+$/.test(values.wait)) throw new ReleaseError(`--wait ${values.wait}: give a number of minutes`);
  const waitMs = Number(values.wait) * 60_000;
  const folder = path.resolve(values.folder);
  // Returns a required option. Registries and clusters have no default, so that nothing is published by accident.
  function requiredOption(name: "tag" | "registry" | "context" | "npm-registry"): string {
    const value = values[name];
    if (!value) throw new ReleaseError(`--${name} is required\n\n${usage}`);
    if (name === "registry" && !/^[a-z0-9.-]+(:\d+)?(\/[a-z0-9._-]+)+$/.test(value))
      throw new ReleaseError(`--registry ${value}: give a host and a path in lower case, without a scheme`);
    return value;
  }
  switch (positionals.join(" ")) {
    case "build":
      return buildRelease({
        folder,
        version: versionOfTag(requiredOption("tag")),
        registry: requiredOption("registry"),
      });
    case "try":
      return tryRelease({ folder, context: requiredOption("context"), registry: requiredOption("registry") });
    case "publish":
      return publishRelease({ folder, npmRegistry: requiredOption("npm-registry"), key });
    case "verify":
      return verifyRelease({ folder, npmRegistry: requiredOption("npm-registry"), key, identity, waitMs });
    default:
      throw new ReleaseError(usage);
  }
}

try {
  await main();
} catch (error) {
  if (!(error instanceof ReleaseError)) throw error;
  report(error.message);
  process.exitCode = 1;
}
