// Fetches a wasm or dynamic module from an OCI registry, an HTTP server or a file, then verifies and unpacks it.
import { copyFile, readFile, stat } from "node:fs/promises";
import { basename, join } from "node:path";
import { type Clock, fieldOf, sumOf, textOf } from "../core/lib/index.ts";
import { parse } from "yaml";
import { downloadToFile } from "./download.ts";
import { ModuleFault } from "./fault.ts";
import { expectOk, type HttpClient, readLimitedBody, withRetries } from "./http/index.ts";
import {
  type Descriptor,
  findImage,
  formatImageReference,
  listCredentials,
  openRepository,
  readImageConfig,
} from "./oci/index.ts";
import type { Signer } from "./signatures/signer.ts";
import { parseSourceUrl, type SourceUrl } from "./source-url.ts";
import type { FileRequest, ModulePolicy } from "./types.ts";
import { UnpackBudget } from "./unpack/budget.ts";
import { chooseCandidate, createFileCollector } from "./unpack/collector.ts";
import { unpackFile } from "./unpack/unpack.ts";
import {
  claimBuiltFor,
  claimForRange,
  envoyVersionAnnotation,
  parseEnvoyVersion,
  type VersionClaim,
  versionClaimProblem,
} from "./version/index.ts";

export type FetchContext = {
  readonly client: HttpClient;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** The proxies' architecture, as OCI names it. */
  readonly architecture: string;
  /** An empty folder for temporary files. */
  readonly folder: string;
  /** Whether the cache has the module of the image with these digests (hex digits, from the index down). */
  readonly isKnown: (digests: readonly string[]) => Promise<boolean>;
};

/** The result of a fetch. `signer` is undefined if the policy asks for no signature. */
export type ModuleFetchResult = { readonly signer: Signer | undefined } & (
  | {
      readonly kind: "file";
      readonly path: string;
      readonly sha256: string;
      /** The digests, in hex, of the image that the module came from, and of its index. */
      readonly digests: readonly string[];
      /** The versions of Envoy that the module's image or manifest.yaml says it supports. */
      readonly claim: VersionClaim | undefined;
    }
  /** The caller already has the module of the image with these digests, so nothing was downloaded. */
  | { readonly kind: "known"; readonly digests: readonly string[] }
);

const loadSignatures = () => import("./signatures/index.ts");
const maxSignatureBytes = 1024 * 1024;

/** Any required signature is verified before unpacking. Throws a `ModuleFault`. */
export async function fetchFromSource(
  request: FileRequest,
  policy: ModulePolicy,
  context: FetchContext,
): Promise<ModuleFetchResult> {
  const source = parseSourceUrl(request, policy);
  if (source.kind === "image") return fetchImage(source.reference, request, policy, context);
  const path =
    source.kind === "http"
      ? await fetchFile(source.url, request, policy, context)
      : await readLocalFile(source, policy, context);
  const signer = await verifyDetachedSignature(source, path, policy, context);
  const name = basename(source.kind === "http" ? source.url.pathname : source.path).replace(/\..*$/, "");
  const collector = createFileCollector(context.folder, request.kind);
  await unpackFile(path, collector, new UnpackBudget(policy.maxBytes));
  return {
    ...chooseModuleFile(collector, { request, name, digests: [] }),
    claim: declaredEnvoyVersions([], collector.manifest()),
    signer,
  };
}

/**
 * Verifies the signature of a module that is not in an image. The signature is in a second file, whose name adds a
 * suffix. It covers the download as it is: an archive is verified before it is unpacked.
 */
async function verifyDetachedSignature(
  source: Exclude<SourceUrl, { kind: "image" }>,
  path: string,
  { signatures }: ModulePolicy,
  context: FetchContext,
): Promise<Signer | undefined> {
  if (signatures === undefined) return undefined;
  const { findSigner, signedFile } = await loadSignatures();
  const name = source.kind === "http" ? `${source.url.origin}${source.url.pathname}` : source.path;

  async function readSibling(suffix: string): Promise<Buffer | undefined> {
    if (source.kind === "file") {
      const stats = await stat(name + suffix).catch(() => undefined);
      return stats?.isFile() && stats.size <= maxSignatureBytes ? readFile(name + suffix) : undefined;
    }
    const url = new URL(source.url);
    url.pathname += suffix;
    return withRetries(async () => {
      // `isPinned` permits plain HTTP. That is safe here, because a changed signature does not verify.
      const response = await context.client.get(url, { signal: context.signal, isPinned: true });
      if (response.status === 404) return void response.body.destroy();
      return readLimitedBody(await expectOk(response, name + suffix), maxSignatureBytes, name + suffix);
    }, context);
  }

  return findSigner(signedFile(path, name, readSibling, context.signal), signatures);
}

async function fetchFile(
  url: URL,
  { sha256, authorization }: FileRequest,
  { maxBytes }: ModulePolicy,
  { client, clock, signal, folder }: FetchContext,
): Promise<string> {
  const what = `${url.origin}${url.pathname}`;
  const path = join(folder, "download");
  // A hash protects the content, so the download may then use plain HTTP, unless that would expose credentials.
  const isPinned = sha256 !== undefined && authorization === undefined;
  await withRetries(
    async () =>
      downloadToFile(await expectOk(await client.get(url, { signal, isPinned, authorization }), what), {
        path,
        maxBytes,
        what,
      }),
    {
      clock,
      signal,
    },
  );
  return path;
}

async function readLocalFile(
  { path }: Extract<SourceUrl, { kind: "file" }>,
  { maxBytes, signatures }: ModulePolicy,
  { folder }: FetchContext,
): Promise<string> {
  const stats = await stat(path).catch(() => undefined);
  if (stats?.isFile() !== true) throw new ModuleFault("NotFound", `there is no file ${path}`);
  if (stats.size > maxBytes) throw new ModuleFault("TooLarge", `${path} has more than ${maxBytes} bytes`);
  if (signatures === undefined) return path;
  // Work on a copy, so that nobody can change the file between its verification and its use.
  await copyFile(path, join(folder, "download"));
  return join(folder, "download");
}

async function fetchImage(
  reference: Extract<SourceUrl, { kind: "image" }>["reference"],
  request: FileRequest,
  policy: ModulePolicy,
  { client, clock, signal, folder, architecture, isKnown }: FetchContext,
): Promise<ModuleFetchResult> {
  const isNative = request.kind === "native";
  const name = formatImageReference(reference);
  const [credentials, ...moreCredentials] = request.pullSecret ? listCredentials(request.pullSecret, reference) : [];
  const repository = openRepository(reference, { client, clock, signal, credentials, moreCredentials });
  const tagOrDigest = reference.digest ?? reference.tag ?? "latest";
  const image = await findImage(repository, tagOrDigest, { name, architecture: isNative ? architecture : undefined });
  const digests = image.digests.map((digest) => digest.slice("sha256:".length));
  const { signatures } = policy;
  const signer =
    signatures &&
    (await loadSignatures().then(({ findSigner, signedImage }) =>
      findSigner(signedImage(repository, image.digests, name), signatures),
    ));
  // The manifest's digest determines the whole image, so a module that is cached under it needs no download.
  if (await isKnown(digests)) return { kind: "known", digests, signer };

  const annotations = image.annotations.map((each) => each[envoyVersionAnnotation]);
  if (isNative) assertEnvoyVersion(declaredEnvoyVersions(annotations, undefined), policy);
  const config = await readImageConfig(repository, image.config, name);
  if (isNative && config?.architecture !== undefined && config.architecture !== architecture)
    throw new ModuleFault(
      "IncompatiblePlatform",
      `${name} is for linux/${config.architecture}, not linux/${architecture}`,
    );
  const versions = [...annotations, config?.labels[envoyVersionAnnotation]];
  if (isNative) assertEnvoyVersion(declaredEnvoyVersions(versions, undefined), policy);

  if (sumOf(image.layers, ({ size }) => size) > policy.maxBytes)
    throw new ModuleFault("TooLarge", `${name} has more than ${policy.maxBytes} bytes`);
  const collector = createFileCollector(folder, request.kind);
  const budget = new UnpackBudget(policy.maxBytes);
  for (const layer of image.layers) {
    const path = join(folder, "layer");
    // Verify the layer against the manifest before unpacking it.
    await repository.blob(layer, (response) => downloadLayer(layer, path, name, response));
    await unpackFile(
      path,
      collector.forLayer(layer.annotations["org.opencontainers.image.title"] ?? layer.digest),
      budget,
    );
  }
  const stem = reference.repository.split("/").at(-1) ?? "";
  return {
    ...chooseModuleFile(collector, { request, name: stem, digests }),
    claim: declaredEnvoyVersions(versions, collector.manifest()),
    signer,
  };
}

async function downloadLayer(
  { digest, size }: Descriptor,
  path: string,
  name: string,
  response: Parameters<typeof downloadToFile>[0],
): Promise<void> {
  const what = `a layer of ${name}`;
  const sha256 = await downloadToFile(response, { path, maxBytes: size, what });
  if (`sha256:${sha256}` !== digest)
    throw new ModuleFault(
      "ChecksumMismatch",
      `${what} has the digest sha256:${sha256}, not ${digest} as its manifest states`,
    );
}

/** Throws if a module's metadata names another version of Envoy. That can spare a large download. */
function assertEnvoyVersion(
  claim: VersionClaim | undefined,
  { envoyVersion, enforceEnvoyVersion }: ModulePolicy,
): void {
  const running = parseEnvoyVersion(envoyVersion);
  const problem = claim && running && versionClaimProblem(claim, running);
  if (problem !== undefined && enforceEnvoyVersion) throw new ModuleFault("IncompatibleVersion", problem);
}

/** The Envoy versions that a module declares: by the first of `versions` that is set, or else its manifest.yaml. */
function declaredEnvoyVersions(
  versions: readonly (string | undefined)[],
  manifest: string | undefined,
): VersionClaim | undefined {
  const declaredVersion = versions.find((version) => version !== undefined);
  if (declaredVersion !== undefined) return claimBuiltFor(declaredVersion);
  return manifest === undefined ? undefined : claimInManifest(manifest);
}

function claimInManifest(text: string): VersionClaim | undefined {
  let manifest: unknown;
  try {
    // The default schema would read the version 1.40 as the number 1.4.
    manifest = parse(text, { schema: "failsafe", maxAliasCount: 0 });
  } catch {
    return undefined;
  }
  const field = (name: string): string | undefined => textOf(fieldOf(manifest, name)) || undefined;
  return claimForRange(field("minEnvoyVersion"), field("maxEnvoyVersion"));
}

type ModuleChoice = { readonly request: FileRequest; readonly name: string; readonly digests: readonly string[] };

/**
 * Chooses the module among an image's files, and checks the request's `sha256`. That may be the hash of the file or a
 * digest of the image. A digest suffices, because the manifest and the layers were verified against it.
 */
function chooseModuleFile(collector: ReturnType<typeof createFileCollector>, { request, name, digests }: ModuleChoice) {
  const { path, sha256 } = chooseCandidate(collector.candidates(), {
    kind: request.kind,
    sha256: request.sha256,
    name,
  });
  if (request.sha256 !== undefined && ![sha256, ...digests].includes(request.sha256)) {
    const isOfIndex = request.kind === "native" && digests.length > 1;
    const hint = isOfIndex
      ? `; to pin the builds for all CPU architectures, use the digest of the index, ${digests[0]}`
      : "";
    throw new ModuleFault("ChecksumMismatch", `the module has the sha256 ${sha256}, not ${request.sha256}${hint}`);
  }
  return { kind: "file", path, sha256, digests } as const;
}
