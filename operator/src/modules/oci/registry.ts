import { createHash } from "node:crypto";
import type { Sensitive } from "../../core/lib/index.ts";
import { ModuleFault } from "../fault.ts";
import {
  expectOk,
  type HttpClient,
  type HttpResponse,
  readBody,
  retried,
  type Retrying,
  UnreachableFault,
} from "../http/index.ts";
import { authorize } from "./authorization.ts";
import type { Credentials } from "./credentials.ts";
import { formatReference, type ImageReference } from "./reference.ts";

/** A part of an image, by its hash. https://github.com/opencontainers/image-spec/blob/v1.1.1/descriptor.md */
export type Descriptor = {
  readonly mediaType: string;
  readonly digest: string;
  readonly size: number;
  readonly annotations: Readonly<Record<string, string>>;
};

export type FetchedManifest = { readonly bytes: Buffer; readonly mediaType: string; readonly digest: string };

/** One repository of a registry, read only. */
export type Repository = {
  /** Fetches by tag or digest, and verifies a digest. */
  readonly manifest: (tagOrDigest: string) => Promise<FetchedManifest>;
  /** Passes the content to `take`, again from the start after a network failure. The caller must verify the digest. */
  readonly blob: <T>(descriptor: Descriptor, take: (response: HttpResponse) => Promise<T>) => Promise<T>;
};

export type RepositoryOptions = Retrying & {
  readonly client: HttpClient;
  readonly credentials: Credentials | undefined;
};

/** Registries reject larger manifests. */
const maxManifestBytes = 4 * 1024 * 1024;

const manifestTypes = [
  "application/vnd.oci.image.index.v1+json",
  "application/vnd.docker.distribution.manifest.list.v2+json",
  "application/vnd.oci.image.manifest.v1+json",
  "application/vnd.docker.distribution.manifest.v2+json",
];

export const digestOf = (bytes: Uint8Array): string => `sha256:${createHash("sha256").update(bytes).digest("hex")}`;

/** https://github.com/opencontainers/distribution-spec/blob/v1.1.1/spec.md */
export function openRepository(reference: ImageReference, options: RepositoryOptions): Repository {
  const { client, credentials, signal } = options;
  const { registry, repository } = reference;
  const name = formatReference(reference);
  let origin = new URL(`https://${registry}`);
  let authorization: Sensitive | undefined;

  async function get(path: string, accept: readonly string[]): Promise<HttpResponse> {
    const ask = (): Promise<HttpResponse> =>
      client.get(new URL(`/v2/${repository}/${path}`, origin), {
        headers: { accept: accept.join(", ") },
        authorization,
        signal,
      });
    const response = await reach(ask);
    if (response.status !== 401) return response;
    response.body.destroy();
    // This is the first request, or the token has expired.
    authorization = await authorize(origin, response.headers["www-authenticate"], {
      client,
      credentials,
      repository,
      signal,
    });
    if (authorization === undefined)
      throw new ModuleFault("Unauthorized", `${name}: the registry asks for credentials, and there are none for it`);
    return ask();
  }

  /** Registries of a test cluster often have no TLS. Credentials are not sent without it unless the administrator says so. */
  async function reach(ask: () => Promise<HttpResponse>): Promise<HttpResponse> {
    try {
      return await ask();
    } catch (error) {
      const isPlain = error instanceof UnreachableFault && error.speaksPlainHttp;
      if (!isPlain || (credentials !== undefined && !client.isInsecure(origin))) throw error;
      origin = new URL(`http://${registry}`);
      return ask();
    }
  }

  return {
    manifest: (tagOrDigest) =>
      retried(async () => {
        const response = await expectOk(await get(`manifests/${tagOrDigest}`, manifestTypes), name);
        const bytes = await readBody(response, maxManifestBytes, `the manifest of ${name}`);
        const digest = digestOf(bytes);
        if (tagOrDigest.startsWith("sha256:") && digest !== tagOrDigest)
          throw new ModuleFault("ChecksumMismatch", `${name}: the registry sent ${digest} for ${tagOrDigest}`);
        return { bytes, mediaType: (response.headers["content-type"] ?? "").split(";")[0]?.trim() ?? "", digest };
      }, options),
    blob: ({ digest }, take) =>
      retried(async () => take(await expectOk(await get(`blobs/${digest}`, ["*/*"]), `${digest} of ${name}`)), options),
  };
}
