// Runs `gatewright analyze`, which checks whether dynamic modules are compatible with a version of Envoy.
import { type DeclaredModule, declaredModules } from "../../gatewayapi/index.ts";
import { createGraph, printable, printableLines } from "../../core/lib/index.ts";
import {
  createModuleProbe,
  formatEnvoyVersion,
  type ModuleProbe,
  parseEnvoyVersion,
  userStoreOptions,
} from "../../modules/index.ts";
import { formatDisplayedProblem } from "../../inspect/overview/index.ts";
import { createStore } from "../../core/store/index.ts";
import { type ExitCode, exitCodes, type Io } from "./io.ts";
import { loadManifests } from "./manifests.ts";
import { defaultClass, defaultController as controllerName, rootNamespace } from "./options.ts";

export type AnalyzeOptions = {
  readonly envoyVersion: string;
  readonly architecture?: string;
  readonly values?: string;
  readonly output: "text" | "json";
};

type AnalyzeResult = {
  readonly module: string;
  readonly verdict: "compatible" | "incompatible" | "unknown";
  readonly reason?: string;
  readonly message?: string;
};

export async function runAnalyze(paths: readonly string[], options: AnalyzeOptions, io: Io): Promise<ExitCode> {
  const fail = (message: string): ExitCode => {
    io.err(`error: ${printable(message)}\n`);
    return exitCodes.failed;
  };
  const version = parseEnvoyVersion(options.envoyVersion);
  if (version === undefined)
    return fail(`--envoy-version must be a version such as 1.41, not "${options.envoyVersion}"`);
  const envoyVersion = formatEnvoyVersion(version);
  const manifests = await loadManifests(paths, { ...options, gatewayClass: defaultClass, controllerName }, io);
  if (manifests.kind === "unreadable") return fail(manifests.message);
  const { unfilled } = manifests;
  const problems = (unfilled?.restore(manifests.problems) ?? manifests.problems).filter(({ isWarning }) => !isWarning);
  for (const problem of problems) io.err(`${printable(formatDisplayedProblem(problem))}\n`);

  const store = createStore(createGraph());
  // Skip invalid extensions, which are marked `unread`: the reader keeps them only so that their targets fail closed.
  // Their errors have been printed already.
  store.apply(manifests.changes.filter(({ object }) => object === undefined || !("unread" in object)));
  const modules = declaredModules({ store, settings: { controllerName, rootNamespace } });
  // A module whose address is made up must not be fetched.
  const sources = manifests.changes.filter(({ kind }) => kind === "TrafficExtension" || kind === "MeshConfig");
  if (unfilled && JSON.stringify(unfilled.restore(sources)) !== JSON.stringify(sources)) return fail(unfilled.note);
  if (modules.length > 0) io.err(`fetching modules to check them against Envoy ${envoyVersion}\n`);
  const probe = createModuleProbe({ ...userStoreOptions(io.env), ...options });
  const results = await Promise.all(modules.map((module) => analyze(module, envoyVersion, probe)));

  io.out(
    options.output === "json"
      ? printableLines(`${JSON.stringify({ envoyVersion, modules: results }, undefined, 2)}\n`)
      : results.map(formatResult).join(""),
  );
  const compatible = results.filter(({ verdict }) => verdict === "compatible").length;
  io.err(
    results.length === 0
      ? "the files refer to no dynamic module\n"
      : `compatible with Envoy ${envoyVersion}: ${compatible} of ${results.length}\n`,
  );
  return compatible === results.length && problems.length === 0 ? exitCodes.ok : exitCodes.problems;
}

/** The first of the module's variants that proves compatible or incompatible decides. */
async function analyze(
  { owner: module, variants }: DeclaredModule,
  envoyVersion: string,
  probe: ModuleProbe,
): Promise<AnalyzeResult> {
  let firstFailure: Pick<AnalyzeResult, "reason" | "message"> | undefined;
  for (const variant of variants) {
    const failure =
      "reason" in variant
        ? variant
        : await probe({ ...variant, policy: { ...variant.policy, envoyVersion, enforceEnvoyVersion: true } });
    if (failure === undefined) return { module, verdict: "compatible" };
    const { reason, message } = failure;
    if (reason === "IncompatibleVersion") return { module, verdict: "incompatible", reason, message };
    firstFailure ??= { reason, message };
  }
  return { module, verdict: "unknown", ...firstFailure };
}

const formatResult = ({ module, verdict, message }: AnalyzeResult): string =>
  `${verdict.padEnd(14)}${printable(message === undefined ? module : `${module}: ${message}`)}\n`;
