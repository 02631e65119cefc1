// Runs a trial: it test-loads a Wasm plugin or a dynamic module with `envoy --mode validate`, and explains a failure.
import { spawn } from "node:child_process";
import { statSync } from "node:fs";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Clock, systemClock } from "../../core/lib/index.ts";
import { missingLibraryMessage, rejectionMessage } from "../../core/envoy-facts/index.ts";
import { describeCrash, exitCodeOf, godebugSetting, isCgoCheckPanic } from "./crash.ts";
import type { Watchdog } from "./watchdog.ts";

/** A dynamic module or a wasm plugin with its settings. */
export type ModuleUnderTest = { readonly path: string; readonly use: "http" | "network"; readonly repeats?: number } & (
  | NativeToTry
  | WasmToTry
);

/** Envoy's PluginConfig without the code. */
type WasmToTry = { readonly plugin: { readonly vmConfig: object } };

type NativeToTry = {
  readonly filterName: string;
  /** The module's configuration, as JSON. */
  readonly config: string;
  readonly doNotClose?: boolean;
  readonly loadGlobally?: boolean;
  /** The overrides to try. Each is given to a route. */
  readonly overrides?: readonly { readonly config: string; readonly filterName?: string }[];
};

export type TrialFailure = {
  readonly reason: "Rejected" | "Crashed" | "TimedOut" | "MissingLibrary";
  readonly message: string;
};

export type TrialOptions = {
  /** The environment of the trial's Envoy. By default it is that of this process. */
  readonly env?: NodeJS.ProcessEnv;
  readonly timeoutMs?: number;
  readonly clock?: Clock;
  readonly signal?: AbortSignal;
  readonly watchdog?: Watchdog;
};

const trialTimeoutMs = 20_000;
/**
 * The time limit of a trial. It is longer for a plugin, which Envoy compiles first, at about two seconds of CPU time
 * for each MB. It doubles with each of the `repeats`, since the machine may be busy.
 */
export function trialTimeoutFor(module: ModuleUnderTest): number {
  const megabytes = "plugin" in module ? Math.floor(statSync(module.path).size / 2 ** 20) : 0;
  return Math.min(trialTimeoutMs * (1 + megabytes) * 2 ** (module.repeats ?? 0), 180_000);
}

const maxLogLength = 65_536;

/** Resolves with undefined if the module loads. Rejects if Envoy cannot run. */
export async function tryModule(
  envoy: string,
  module: ModuleUnderTest,
  options: TrialOptions = {},
): Promise<TrialFailure | undefined> {
  const folder = await mkdtemp(join(tmpdir(), "gatewright-trial-"));
  try {
    const file = join(folder, "envoy.json");
    await writeFile(file, trialBootstrap(module));
    return await runValidation(envoy, file, { timeoutMs: trialTimeoutFor(module), ...options });
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

function runValidation(envoy: string, file: string, options: TrialOptions): Promise<TrialFailure | undefined> {
  const { env = process.env, timeoutMs = trialTimeoutMs, clock = systemClock, signal, watchdog } = options;
  const child = spawn(envoy, trialArguments(file), {
    env,
    signal,
    killSignal: "SIGKILL",
    stdio: ["ignore", "ignore", "pipe"],
  });
  const { pid } = child;
  if (pid !== undefined) watchdog?.add(pid);
  let log = "";
  child.stderr.setEncoding("utf8").on("data", (text: string) => (log = (log + text).slice(-maxLogLength)));
  const { promise, resolve, reject } = Promise.withResolvers<TrialFailure | undefined>();
  const cancel = clock.after(timeoutMs, () => resolve(trialTimeoutFailure(timeoutMs)));
  child.on("error", reject).on("close", (code, ended) => resolve(parseTrialFailure(exitCodeOf(code, ended), log)));
  return promise.finally(() => {
    cancel();
    child.kill("SIGKILL");
    if (pid !== undefined) watchdog?.remove(pid);
  });
}

export const trialArguments = (bootstrapPath: string): readonly string[] =>
  Object.entries({
    "--mode": "validate",
    "--config-path": bootstrapPath,
    "--log-level": "error",
    "--log-format": "%v",
  }).flat();

const typedFilter = (type: string, fields: object = {}) => ({
  name: type,
  typedConfig: { "@type": `type.googleapis.com/envoy.extensions.filters.${type}`, ...fields },
});

function wasmFilterAndRoutes({ path, use, plugin }: ModuleUnderTest & WasmToTry) {
  const config = { ...plugin, vmConfig: { ...plugin.vmConfig, code: { local: { filename: path } } } };
  return { own: typedFilter(`${use}.wasm.v3.Wasm`, { config }), routes: [] };
}

function nativeFilterAndRoutes(tried: ModuleUnderTest & NativeToTry) {
  const { path, use, doNotClose, loadGlobally, overrides = [] } = tried;
  const settings = ({ filterName = tried.filterName, config }: (typeof overrides)[number]) => ({
    dynamicModuleConfig: { module: { local: { filename: path } }, doNotClose, loadGlobally },
    filterName,
    filterConfig: { "@type": "type.googleapis.com/google.protobuf.StringValue", value: config },
  });
  const routes = overrides.map((override) => {
    const { name, typedConfig } = typedFilter(
      "http.dynamic_modules.v3.DynamicModuleFilterPerRoute",
      settings(override),
    );
    return { match: { prefix: "/" }, directResponse: { status: 200 }, typedPerFilterConfig: { [name]: typedConfig } };
  });
  const type = use === "http" ? "DynamicModuleFilter" : "DynamicModuleNetworkFilter";
  return { own: typedFilter(`${use}.dynamic_modules.v3.${type}`, settings(tried)), routes };
}

export function trialBootstrap(tried: ModuleUnderTest): string {
  const { own: moduleFilter, routes } = "plugin" in tried ? wasmFilterAndRoutes(tried) : nativeFilterAndRoutes(tried);
  const [network, http] = tried.use === "http" ? [[], [moduleFilter]] : [[moduleFilter], []];
  const manager = typedFilter("network.http_connection_manager.v3.HttpConnectionManager", {
    statPrefix: "trial",
    routeConfig: { virtualHosts: [{ name: "trial", domains: ["*"], routes }] },
    httpFilters: [...http, typedFilter("http.router.v3.Router")],
  });
  const listener = { address: { pipe: { path: "/trial" } }, filterChains: [{ filters: [...network, manager] }] };
  return JSON.stringify({ staticResources: { listeners: [listener] } });
}

export const trialTimeoutFailure = (timeoutMs = trialTimeoutMs): TrialFailure => ({
  reason: "TimedOut",
  message: `Envoy was still loading it after ${timeoutMs / 1000} s`,
});

/** Turns the exit code and log of a trial's Envoy into a failure. Undefined if the module has loaded. */
export function parseTrialFailure(exitCode: number, log: string): TrialFailure | undefined {
  if (exitCode === 0) return undefined;
  const [, error] = /^error initializing configuration '.*?': (.*)/m.exec(log) ?? [];
  if (error === undefined) {
    const crash = describeCrash(exitCode, log) ?? `exit code ${exitCode}`;
    const remedy = isCgoCheckPanic(log)
      ? `; a module of Envoy's Go SDK needs ${godebugSetting}, or that variable for standalone mode`
      : "";
    return { reason: "Crashed", message: `Envoy crashed while loading it: ${crash}${remedy}` };
  }
  const library = missingLibraryMessage(error);
  if (library !== undefined) return { reason: "MissingLibrary", message: library };
  // The lines before the error can have its cause, and what the module has logged.
  const causes = log.match(/(wasm log\b|Attempted call to restricted|Function: \S+ failed).*/g) ?? [];
  const lines = [...causes.slice(0, 3), ...log.split("\n").slice(-6)];
  const logged = [error, ...lines.filter((line) => !line.includes(error))]
    .map((line) => line.replace("Unable to load dynamic module ", "").replaceAll(/ ?\S*\/[^\s/]+\.so\b ?:?/g, ""))
    .flatMap((line) => line.split(": ").map((part) => part.replace(/[:\s]+$/, "").trim()));
  const details = [...new Set(logged)].filter(Boolean).join(": ");
  return { reason: "Rejected", message: `Envoy rejected it: ${rejectionMessage(details)}` };
}
