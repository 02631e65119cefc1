import { createHash } from "node:crypto";
import { type Clock, deepEqual } from "../core/lib/index.ts";
import type { CachedModule, ModuleCache } from "./cache/module-cache.ts";
import { copyFromPeer, type PeerCache } from "./cache/peer-cache.ts";
import { type CheckedModule, checkModule } from "./check-module.ts";
import { ModuleFault } from "./fault.ts";
import { fetchFromSource } from "./fetch-module.ts";
import type { HttpClient } from "./http/index.ts";
import { policyAcceptsSigner } from "./signatures/signer.ts";
import { expandEnvoyVersion, parseSourceUrl } from "./source-url.ts";
import type { FileRequest, ModulePolicy } from "./types.ts";

export type ObtainContext = {
  readonly cache: ModuleCache;
  readonly client: HttpClient;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly architecture: string;
  /** Wraps each download, to count it and to limit how many run at once. */
  readonly throttle: (download: () => Promise<CachedModule>) => Promise<CachedModule>;
  /** Another replica's cache, which is asked before the source. */
  readonly peer: PeerCache | undefined;
  /** Set if a cached module with the requested hash is enough, whatever the source has now. */
  readonly isFallback?: boolean;
  /** Called before the source is asked. `earlier` is a usable download from the cache. */
  readonly onFetch: (earlier: ObtainedModule | undefined) => void;
};

export type ObtainedModule = CachedModule & CheckedModule;

/** The most signers in a record of the cache. GatewayClasses with different policies share a record. */
const maxSigners = 8;

/** Gets a wasm or dynamic module from the cache, another replica, or else its source. Throws a `ModuleFault`. */
export async function obtainModule(
  request: FileRequest,
  policy: ModulePolicy,
  context: ObtainContext,
): Promise<ObtainedModule> {
  const { cache, architecture, throttle, peer, signal } = context;
  const check = async (module: CachedModule): Promise<ObtainedModule> => ({
    ...module,
    ...(await checkModule(module, request, policy, architecture)),
  });
  const key = moduleCacheKey(request, policy, architecture);
  const cached =
    (await cache.find(key)) ??
    (peer && (await copyFromPeer(peer, cache, { key, kind: request.kind, maxBytes: policy.maxBytes, signal })));
  const usableCached =
    cached && matchesRequestedHash(cached, request) && hasAcceptedSigner(cached, policy) ? cached : undefined;
  const isPinnedFallback = context.isFallback === true && request.sha256 !== undefined;
  if (usableCached !== undefined && (!mustRecheckSource(request, policy) || isPinnedFallback)) {
    try {
      return await check(usableCached);
    } catch (error) {
      // The cached module is for another Envoy version. Ask the source again: the image may state another by now.
      if (!(error instanceof ModuleFault) || error.reason !== "IncompatibleVersion") throw error;
    }
  }
  context.onFetch(usableCached && (await check(usableCached).catch(() => undefined)));
  try {
    return await check(await throttle(() => fetchIntoCache(key, cached, request, policy, context)));
  } catch (error) {
    if (usableCached === undefined || !(error instanceof ModuleFault) || !error.isPassing) throw error;
    return { ...(await check(usableCached)), warning: `an earlier download is in use: ${error.message}` };
  }
}

async function fetchIntoCache(
  key: string,
  before: CachedModule | undefined,
  request: FileRequest,
  policy: ModulePolicy,
  { cache, client, clock, signal, architecture }: ObtainContext,
): Promise<CachedModule> {
  return cache.inWorkFolder(async (folder) => {
    const isKnown = async (digests: readonly string[]): Promise<boolean> =>
      (await cache.find(imageCacheKey(request, policy, digests))) !== undefined;
    const fetched = await fetchFromSource(request, policy, { client, clock, signal, architecture, folder, isKnown });
    const signersOf = ({ sha256, digests }: CachedModule) => {
      const { signer } = fetched;
      const others = before?.sha256 === sha256 && deepEqual(before.digests, digests) ? (before.signers ?? []) : [];
      return signer && [signer, ...others.filter((other) => !deepEqual(other, signer))].slice(0, maxSigners);
    };
    const imageKey = imageCacheKey(request, policy, fetched.digests);
    if (fetched.kind === "file") {
      // A cached module is valid for some Envoy version. Compatibility with this one is checked on every use.
      await checkModule(fetched, request, { ...policy, enforceEnvoyVersion: false }, architecture);
      const aliases = fetched.digests.length > 0 ? [key, imageKey] : [key];
      return cache.keep({ ...fetched, kind: request.kind, aliases, signers: signersOf(fetched) });
    }
    const module = await cache.find(imageKey);
    if (module === undefined)
      throw new ModuleFault("FetchFailed", "the cache was emptied meanwhile", { isPassing: true });
    await cache.link(key, imageKey, signersOf(module));
    return module;
  });
}

const matchesRequestedHash = ({ sha256, digests }: CachedModule, request: FileRequest): boolean =>
  request.sha256 === undefined || [sha256, ...digests].includes(request.sha256);

const hasAcceptedSigner = ({ signers = [] }: CachedModule, { signatures }: ModulePolicy): boolean =>
  signatures === undefined || signers.some((signer) => policyAcceptsSigner(signatures, signer));

/**
 * The key of a module in the cache.
 *
 * It includes the URL, because two images can state different Envoy versions for one file.
 * Without a hash it includes the credentials: knowing the name of a private image must not be enough to get it from the
 * cache.
 * It says whether signatures are required, so that an unsigned build for one GatewayClass cannot replace the last
 * signed build of another.
 */
function moduleCacheKey(
  { kind, url, sha256, pullSecret }: FileRequest,
  policy: ModulePolicy,
  architecture: string,
): string {
  const parts = [kind, expandEnvoyVersion(url, policy.envoyVersion), architecture, sha256 ?? pullSecret?.reveal()];
  if (policy.signatures) parts.push("signed");
  return createHash("sha256").update(JSON.stringify(parts)).digest("hex");
}

/**
 * The cache key of a module in an image with known digests. The digests alone are not enough: an image can have several
 * files, and the request's kind, hash and repository name decide which is the module.
 */
function imageCacheKey(request: FileRequest, policy: ModulePolicy, digests: readonly string[]): string {
  const source = parseSourceUrl(request, policy);
  const { registry, repository } = source.kind === "image" ? source.reference : {};
  const parts = [digests, registry, repository, request.kind, request.sha256];
  return createHash("sha256").update(JSON.stringify(parts)).digest("hex");
}

/** Whether to ask the source although the cache has the module. */
function mustRecheckSource(request: FileRequest, policy: ModulePolicy): boolean {
  const source = parseSourceUrl(request, policy);
  if (source.kind === "file") return true;
  const { tag, digest } = source.kind === "image" ? source.reference : {};
  if (request.sha256 !== undefined || digest !== undefined) return false;
  return (request.pullPolicy ?? (tag === "latest" ? "Always" : "IfNotPresent")) === "Always";
}
