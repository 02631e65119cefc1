import { parseArgs } from "node:util";
import { defaultExtension, type ImportExtension, importExtensions } from "./import-extension.ts";

export const help = `Usage: gatewright-codegen from-go MODULE@VERSION|DIR [--packages PATTERN]... --out DIR
       gatewright-codegen from-crds FILE|DIR... --out DIR

Writes TypeScript for the kinds of Go API types with kubebuilder markers, or of CustomResourceDefinitions in YAML: types,
the CRDs, validators, and an index of them.

  from-go MODULE@VERSION   a Go module, fetched by Go, for example github.com/fluxcd/source-controller/api@v1.10.1
  from-go DIR              a Go module in a folder, or a folder of one
  from-crds FILE|DIR       CRDs as YAML or JSON; of folders, every .yaml, .yml and .json below them, except in
                           node_modules and in this command's output; - is standard input

  --out DIR                where to write; files of an earlier run that are no longer needed are removed
  --packages PATTERN       Go packages to read, as for go list (default ./...); may be repeated
  --constructs             a cdk8s construct for each kind as well
  --import-extension EXT   how the files import each other: js, ts to run TypeScript without a build, or none
                           (default: none in a CommonJS project that uses ts-node or jest, as cdk8s's does; otherwise js)
  --markers error|warn     how to report unknown and misplaced markers (default: error for DIR, warn for MODULE@VERSION)
  --check                  write nothing; fail if a file is out of date
  --force                  write everything even if nothing has changed
  --quiet                  no progress
  --help                   show this
  --version                show the version

Exit codes: 0 success, 1 errors in the input or, with --check, a file that is out of date, 2 it could not run.
`;

export type CodegenArguments = {
  readonly source: GoSource | CrdSource;
  readonly out: string;
  readonly constructs: boolean;
  readonly extension: ImportExtension;
  readonly check: boolean;
  readonly force: boolean;
  readonly quiet: boolean;
};

export type GoSource = {
  readonly kind: "go";
  /** `MODULE@VERSION` or a folder. */
  readonly from: string;
  readonly packages: readonly string[];
  readonly markers: "error" | "warn" | undefined;
};

export type CrdSource = { readonly kind: "crds"; readonly paths: readonly string[] };

export type ParsedArguments =
  | { readonly kind: "run"; readonly run: CodegenArguments }
  | { readonly kind: "help" | "version" }
  | { readonly kind: "wrong"; readonly message: string };

const options = {
  out: { type: "string" },
  packages: { type: "string", multiple: true },
  constructs: { type: "boolean" },
  "import-extension": { type: "string" },
  markers: { type: "string" },
  check: { type: "boolean" },
  force: { type: "boolean" },
  quiet: { type: "boolean" },
  help: { type: "boolean", short: "h" },
  version: { type: "boolean" },
} as const;

export function parseArguments(args: readonly string[]): ParsedArguments {
  const parsed = tryParseArgs(args);
  if (typeof parsed === "string") return usageError(parsed);
  const { values, positionals } = parsed;
  if (values.help === true) return { kind: "help" };
  if (values.version === true) return { kind: "version" };
  const [command, ...paths] = positionals;
  const extensionName = values["import-extension"] ?? defaultExtension(values.out ?? ".");
  const extension = importExtensions.find((name) => name === extensionName);
  if (extension === undefined) return usageError(`--import-extension must be js, ts or none, not ${extensionName}`);
  const source = parseSource(command, paths, values);
  if (typeof source === "string") return usageError(source);
  if (values.out === undefined || values.out === "") return usageError("--out DIR is missing");
  const { constructs = false, check = false, force = false, quiet = false } = values;
  return { kind: "run", run: { source, out: values.out, constructs, extension, check, force, quiet } };
}

const usageError = (message: string): ParsedArguments => ({ kind: "wrong", message });

function tryParseArgs(args: readonly string[]) {
  try {
    return parseArgs({ args: [...args], options, allowPositionals: true });
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}

function parseSource(
  command: string | undefined,
  paths: readonly string[],
  { packages, markers }: { readonly packages?: readonly string[]; readonly markers?: string },
): GoSource | CrdSource | string {
  const [from, ...others] = paths;
  switch (command) {
    case "from-go":
      if (from === undefined) return "from-go needs MODULE@VERSION or DIR";
      if (others.length > 0) return `from-go reads a single module; unexpected argument: ${others.join(" ")}`;
      if (markers !== undefined && markers !== "error" && markers !== "warn")
        return `--markers must be error or warn, not ${markers}`;
      return { kind: "go", from, packages: packages ?? ["./..."], markers };
    case "from-crds":
      if (from === undefined) return "from-crds needs FILE or DIR";
      if (packages !== undefined || markers !== undefined) return "--packages and --markers need from-go";
      return { kind: "crds", paths };
    default:
      return command === undefined ? "from-go or from-crds is missing" : `${command} is neither from-go nor from-crds`;
  }
}
