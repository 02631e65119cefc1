import { execFile, type ExecFileException } from "node:child_process";
import { delimiter, join, resolve } from "node:path";
import { existsSync } from "node:fs";
import { isEnvoyTooOld, tooOldMessage } from "../../core/envoy-facts/index.ts";
import { userCacheFolder } from "../../core/lib/index.ts";
import { envoyVersion } from "./envoy-pin.ts";
import { fetchEnvoy } from "./envoy-fetch.ts";

export type EnvoyResolution =
  | {
      readonly kind: "found";
      readonly path: string;
      /** For example `1.40.2`. */
      readonly version: string;
      readonly origin: "option" | "environment" | "path" | "cache";
      /** Set if Gatewright is made for another version. */
      readonly warning?: string;
    }
  /** `message` says what was tried and what the user can do. */
  | { readonly kind: "unavailable"; readonly message: string };

export type ResolveEnvoyOptions = {
  /** The path from `--envoy`. */
  readonly path?: string | undefined;
  readonly env?: NodeJS.ProcessEnv;
  /** The folder for downloads. Default: the user's cache folder. */
  readonly cacheDir?: string;
  /** Download nothing. */
  readonly offline?: boolean;
  /** Called with lines of progress. */
  readonly report?: (line: string) => void;
};

/**
 * Finds the Envoy to run: the one from `--envoy` or `$GATEWRIGHT_ENVOY`, whatever its version; one in PATH with the
 * pinned version; or the pinned one from the cache, downloaded on first use.
 */
export async function resolveEnvoy(options: ResolveEnvoyOptions = {}): Promise<EnvoyResolution> {
  const env = options.env ?? process.env;
  if (options.path !== undefined) return resolveExplicitEnvoy(resolve(options.path), "option", "--envoy");
  const fromEnv = env["GATEWRIGHT_ENVOY"];
  if (fromEnv) return resolveExplicitEnvoy(resolve(fromEnv), "environment", "GATEWRIGHT_ENVOY");

  let skipped = "";
  const onPath = findOnPath("envoy", env);
  if (onPath !== undefined) {
    const probe = await probeVersion(onPath);
    if (probe.kind === "version" && probe.version === envoyVersion)
      return { kind: "found", path: onPath, version: probe.version, origin: "path" };
    skipped = `\n${onPath} was not used: ${probe.kind === "version" ? `it is version ${probe.version}` : probe.message}.`;
  }

  const fetched = await fetchEnvoy({
    cacheDir: options.cacheDir ?? userCacheFolder(env),
    env,
    report: options.report ?? (() => undefined),
    offline: options.offline ?? false,
    check: async (path) => {
      const probe = await probeVersion(path);
      return probe.kind === "version" ? undefined : probe.message;
    },
  });
  if (fetched.kind === "unavailable") return { kind: "unavailable", message: `${fetched.message}${skipped}` };
  return { kind: "found", path: fetched.path, version: envoyVersion, origin: "cache" };
}

/** Like `resolveEnvoy`, but refuses an Envoy that is too old, which would ignore parts of our configuration. */
export async function resolveSupportedEnvoy(options: ResolveEnvoyOptions = {}): Promise<EnvoyResolution> {
  const envoy = await resolveEnvoy(options);
  if (envoy.kind === "unavailable" || !isEnvoyTooOld(envoy.version)) return envoy;
  const name = envoy.origin === "option" ? "--envoy" : "GATEWRIGHT_ENVOY";
  const advice = `Without ${name}, Gatewright uses Envoy ${envoyVersion}.`;
  return { kind: "unavailable", message: `The Envoy named by ${name} ${tooOldMessage(envoy.version)}. ${advice}` };
}

async function resolveExplicitEnvoy(
  path: string,
  origin: "option" | "environment",
  name: string,
): Promise<EnvoyResolution> {
  const probe = await probeVersion(path);
  if (probe.kind === "failed")
    return { kind: "unavailable", message: `The Envoy named by ${name} cannot be used: ${probe.message}.` };
  const { version } = probe;
  if (version === envoyVersion) return { kind: "found", path, version, origin };
  const warning = `Envoy ${version} from ${name} is not ${envoyVersion}, the version that Gatewright is tested with`;
  return { kind: "found", path, version, origin, warning };
}

type VersionProbe =
  { readonly kind: "version"; readonly version: string } | { readonly kind: "failed"; readonly message: string };

/** `envoy --version` takes some milliseconds, but half a minute on a node that starts all its pods at once. */
const versionTimeoutMs = 300_000;

/** Runs `envoy --version`, which also proves that the binary runs on this machine. */
export function probeVersion(path: string, timeoutMs = versionTimeoutMs): Promise<VersionProbe> {
  return new Promise((done) => {
    execFile(path, ["--version"], { timeout: timeoutMs, killSignal: "SIGKILL" }, (error, stdout, stderr) => {
      // The output is `<path>  version: <commit>/1.40.2/Clean/RELEASE/BoringSSL`; the path may look like a version,
      // too.
      const version = /version: [^/\s]*\/(\d+\.\d+\.\d+[^/\s]*)\//.exec(stdout)?.[1];
      if (version !== undefined) return done({ kind: "version", version });
      // A timeout. Node also sets `killed` for a program that prints too much, but that error has a string as its code.
      if (error?.killed === true && typeof error.code !== "string")
        return done({ kind: "failed", message: `${path} --version timed out after ${timeoutMs / 1000} s` });
      done({
        kind: "failed",
        message: error === null ? `${path} is not Envoy` : explainExecError(path, error, stderr),
      });
    });
  });
}

function explainExecError(path: string, error: ExecFileException, stderr: string): string {
  switch (error.code) {
    case "ENOENT":
      // ENOENT also means that the binary's dynamic loader is missing, as on systems without glibc.
      return existsSync(path) ? `${path} needs a system library that is missing (glibc)` : `there is no file ${path}`;
    case "EACCES":
      return `${path} may not be executed: it lacks the permission, or its file system is mounted noexec`;
    case "ENOEXEC":
      return `${path} is not a program for this system (${process.platform} ${process.arch})`;
    default: {
      const details = stderr.trim().split("\n").at(-1);
      return `${path} --version failed: ${details === undefined || details === "" ? error.message : details}`;
    }
  }
}

function findOnPath(name: string, env: NodeJS.ProcessEnv): string | undefined {
  const folders = (env["PATH"] ?? "").split(delimiter).filter((folder) => folder !== "");
  return folders.map((folder) => join(folder, name)).find((path) => existsSync(path));
}
