import { open, stat } from "node:fs/promises";
import { assertDatabase } from "./databases/verify.ts";
import { ModuleFault } from "./fault.ts";
import { assertRequiredHooks, readNativeModule, takesRouteConfig } from "./native.ts";
import type { FileRequest, ModulePolicy, ReadyModule } from "./types.ts";
import {
  boundOpenVersionRange,
  claimBuiltFor,
  claimForAbi,
  parseEnvoyVersion,
  type VersionClaim,
  versionClaimProblem,
} from "./version/index.ts";

export type DownloadedModule = {
  readonly path: string;
  readonly sha256: string;
  /** The versions of Envoy that the module's image or manifest.yaml says it supports. */
  readonly claim: VersionClaim | undefined;
};

export type CheckedModule = Pick<ReadyModule, "acceptsRouteConfig" | "startsThreads" | "warning">;

/** Validates a downloaded module or GeoIP database without running it. Throws a `ModuleFault` if it is unusable. */
export async function checkModule(
  file: DownloadedModule,
  request: FileRequest,
  policy: ModulePolicy,
  architecture: string,
): Promise<CheckedModule> {
  // The limit may have been lowered since the file was cached.
  if ((await stat(file.path)).size > policy.maxBytes)
    throw new ModuleFault("TooLarge", `the module has more than ${policy.maxBytes} bytes`);
  try {
    if (request.kind === "native") return await checkNative(file, request, policy, architecture);
    await (request.kind === "wasm" ? assertWasm(file.path) : assertDatabase(file, request.kind));
    return { acceptsRouteConfig: false };
  } catch (error) {
    const isContentFault = error instanceof ModuleFault && error.reason !== "IncompatibleVersion";
    if (!isContentFault || request.sha256 !== file.sha256) throw error;
    throw new ModuleFault(error.reason, error.message, { isFinal: true });
  }
}

async function checkNative(
  { path, claim }: DownloadedModule,
  { use, builtForEnvoy }: FileRequest,
  { envoyVersion, enforceEnvoyVersion }: ModulePolicy,
  architecture: string,
): Promise<CheckedModule> {
  const native = await readNativeModule(path);
  if (native.architecture !== architecture)
    throw new ModuleFault(
      "IncompatiblePlatform",
      `the module is for ${native.architecture}, the proxies are ${architecture}`,
    );
  assertRequiredHooks(native, use);
  const checked = {
    acceptsRouteConfig: takesRouteConfig(native),
    ...(native.startsThreads && { startsThreads: true }),
  };
  const runningVersion = parseEnvoyVersion(envoyVersion);
  if (runningVersion === undefined) throw new TypeError(`"${envoyVersion}" is not an Envoy version`);
  const claimOfExtension = builtForEnvoy === undefined ? undefined : claimBuiltFor(builtForEnvoy);
  const claimOfAbi = native.abiVersion === undefined ? undefined : claimForAbi(native.abiVersion);
  const effectiveClaim = boundOpenVersionRange(claim, claimOfAbi) ?? claimOfExtension ?? claimOfAbi;
  const problem = versionClaimProblem(effectiveClaim, runningVersion);
  if (problem === undefined) return checked;
  if (enforceEnvoyVersion) throw new ModuleFault("IncompatibleVersion", problem);
  return { ...checked, warning: `${problem}; it is loaded all the same, since versions are not enforced` };
}

const wasmMagic = Buffer.from("0061736d01000000", "hex");

/**
 * Throws unless the file starts as a wasm module does:
 * https://webassembly.github.io/spec/core/binary/modules.html#binary-module
 */
export async function assertWasm(path: string): Promise<void> {
  const file = await open(path);
  try {
    const head = Buffer.alloc(wasmMagic.length);
    await file.read(head, 0, head.length, 0);
    if (!head.equals(wasmMagic)) throw new ModuleFault("InvalidModule", "it is not a WebAssembly module");
  } finally {
    await file.close();
  }
}
