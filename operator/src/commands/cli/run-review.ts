// Runs the two review commands: `gatewright diff`, which compares how two versions of manifests treat requests, and
// `gatewright exposure`, which lists what is served and what protects it.
import { filled, lookupIn } from "@gatewright/crd-types/internal";
import { ApiUnreachableError, ClusterError } from "../../cluster/kubernetes/index.ts";
import { printable, printableJson } from "../../core/lib/index.ts";
import { collectInputs, type Input, withPlaceholders } from "../../inspect/check/index.ts";
import {
  adviceForGaps,
  type AllowListEntry,
  applyFilesToCluster,
  type ClusterObjects,
  computeExposure,
  diff,
  type Diff,
  diffAsMarkdown,
  diffAsText,
  exposureAsMarkdown,
  exposureAsText,
  parseAllowList,
  readSource,
  readSourcePair,
  ReviewError,
  type ReviewOptions,
  type ReviewSource,
  serverObjectsOf,
  sourceFromCluster,
  sourceFromInputs,
  translateVersion,
  translateVersions,
} from "../../inspect/review/index.ts";
import { type ExitCode, exitCodes, type Io } from "./io.ts";
import { OptionFileError, readAcceptedInputs, readDocuments, readPlaceholderValues } from "./option-files.ts";

type CommonOptions = {
  readonly output: "text" | "json" | "markdown";
  readonly maxClasses: number;
  readonly complete: boolean;
  readonly accept?: string;
  readonly values?: string;
  readonly context?: string;
  readonly kubeconfig?: string;
  readonly operatorNamespace: string;
  readonly gatewayClass: string;
  readonly controllerName: string;
};

export type DiffOptions = CommonOptions & {
  readonly old?: readonly string[];
  readonly new?: readonly string[];
  readonly failOn?: readonly string[];
  readonly all: boolean;
  readonly separateClusters?: boolean;
};

export type ExposureOptions = CommonOptions & { readonly allow?: string; readonly strict?: boolean };

const hasClusterOption = ({ context, kubeconfig }: CommonOptions): boolean => (context ?? kubeconfig) !== undefined;

const settingsOf = async (options: CommonOptions, io: Io): Promise<ReviewOptions> => ({
  ...options,
  rootNamespace: options.operatorNamespace,
  isComplete: options.complete,
  accepted: await readAcceptedInputs(options.accept, io),
  values: await readPlaceholderValues(options.values, io),
});

export const runDiff = (paths: readonly string[], options: DiffOptions, io: Io): Promise<ExitCode> =>
  withExitCode(io, async () => {
    const settings = { ...(await settingsOf(options, io)), areSeparateClusters: options.separateClusters };
    if (options.separateClusters && hasClusterOption(options))
      throw new ReviewError("--separate-clusters compares files; with --context, they are applied to that cluster");
    const sides = await readBothSources(paths, options, settings, io);
    const result = diff(translateVersions(sides, settings), options.maxClasses);
    const format = { text: diffAsText, markdown: diffAsMarkdown, json: printableJson }[options.output];
    io.out(format(withPlaceholders(withGapAdvice(result), sides[1].samples), options.all));
    const { failOn = ["any"] } = options;
    const fails = Object.keys(result.counts).some((kind) => failOn.includes(kind) || failOn.includes("any"));
    if (!fails && "cannot-say" in result.counts && !failOn.includes("none"))
      io.err(`warning: what was not seen may hide ${failOn.join(" or ")}; add cannot-say to --fail-on\n`);
    return fails;
  });

async function readBothSources(
  paths: readonly string[],
  options: DiffOptions,
  settings: ReviewOptions,
  io: Io,
): Promise<readonly [ReviewSource, ReviewSource]> {
  const { old: moreOld = [], new: moreNew = [] } = options;
  // The first path is the old version, unless it is the only one and only --old is given.
  const count = hasClusterOption(options) || (paths.length === 1 && moreOld.length > 0 && moreNew.length === 0) ? 0 : 1;
  const [earlier, later] = [
    [...paths.slice(0, count), ...moreOld],
    [...paths.slice(count), ...moreNew],
  ];
  if (
    later.length === 0 ||
    hasClusterOption(options) === earlier.length > 0 ||
    (hasClusterOption(options) && paths.length > 1)
  )
    throw new ReviewError("name the old and the new manifests, or a cluster with --context and only the new manifests");
  if (earlier.includes("-") && later.includes("-")) throw new ReviewError("only one side can be standard input");
  const inputs = await readInputs(later, io);
  if (!hasClusterOption(options)) return readSourcePair([await readInputs(earlier, io), inputs], settings);
  // The cluster has the real values of placeholders, so a sample value would always show up as a difference.
  const files = sourceFromInputs(inputs, { values: settings.values ?? {} });
  const cluster = await readCluster(options, io, files);
  return [sourceFromCluster(cluster), applyFilesToCluster(cluster, files)];
}

export const runExposure = (paths: readonly string[], options: ExposureOptions, io: Io): Promise<ExitCode> =>
  withExitCode(io, async () => {
    if (hasClusterOption(options) === paths.length > 0)
      throw new ReviewError("name either files and folders, or a cluster with --context");
    const allowed = options.allow === undefined ? undefined : await readAllowedFile(options.allow, io);
    const settings = await settingsOf(options, io);
    const source = hasClusterOption(options)
      ? sourceFromCluster(await readCluster(options, io))
      : readSource(await readInputs(paths, io), settings);
    const entries = allowed && filled(allowed, lookupIn(source.samples ?? {}));
    const result = computeExposure(translateVersion(source, settings), options.maxClasses, entries, options.strict);
    io.out(
      { text: exposureAsText, markdown: exposureAsMarkdown, json: printableJson }[options.output](
        withPlaceholders(withGapAdvice(result), source.samples),
      ),
    );
    return result.notAllowed !== undefined && result.notAllowed.length + result.gaps.length > 0;
  });

const withGapAdvice = <Result extends Pick<Diff, "gaps" | "notes">>(result: Result): Result => ({
  ...result,
  notes: [...adviceForGaps(result.gaps, "--values", "--accept"), ...result.notes],
});

/** `run` resolves to true if the command has found something that gives exit code 1. */
async function withExitCode(io: Io, run: () => Promise<boolean>): Promise<ExitCode> {
  try {
    return (await run()) ? exitCodes.problems : exitCodes.ok;
  } catch (error) {
    if (
      !(
        error instanceof ReviewError ||
        error instanceof OptionFileError ||
        error instanceof ClusterError ||
        error instanceof ApiUnreachableError
      )
    )
      throw error;
    io.err(`error: ${printable(error.message)}\n`);
    return exitCodes.failed;
  }
}

async function readInputs(paths: readonly string[], io: Io): Promise<readonly Input[]> {
  // `git diff` passes /dev/null for a file that one side lacks.
  const read = await collectInputs(
    paths.filter((path) => path !== "/dev/null"),
    io.readStdin,
  );
  if (read.kind === "unreadable") throw new ReviewError(read.message);
  for (const input of read.inputs) if ("message" in input) throw new ReviewError(`${input.name}: ${input.message}`);
  return read.inputs;
}

async function readAllowedFile(path: string, io: Io): Promise<readonly AllowListEntry[]> {
  return (await readDocuments(path, io)).flatMap((document) => {
    const list = parseAllowList(document);
    if (list.kind === "invalid") throw new ReviewError(`${path}: ${list.message}`);
    return list.entries;
  });
}

/** Reads the cluster, including the Secrets and ConfigMaps that only the objects in `applied` refer to. */
async function readCluster(options: CommonOptions, io: Io, applied?: ReviewSource): Promise<ClusterObjects> {
  const { connectForCommand } = await import("./connect-command.ts");
  const { readPodObjects, readSnapshot } = await import("../../inspect/explain/kubernetes/index.ts");
  const { api, namespace = "default" } = await connectForCommand(options, io);
  if (io.terminal !== undefined) io.err("Reading the cluster…\n");
  try {
    const snapshot = await readSnapshot(api, [namespace], applied?.changes, options.operatorNamespace);
    const serverObjects = applied && (await readPodObjects(api, serverObjectsOf(applied, snapshot.changes)));
    return { ...snapshot, ...(serverObjects && { serverObjects }) };
  } finally {
    api.close();
  }
}
