import { createHash } from "node:crypto";
import { ModuleFault } from "../fault.ts";
import {
  expectOk,
  type HttpClient,
  type HttpResponse,
  readLimitedBody,
  type RetryContext,
  withRetries,
} from "../http/index.ts";
import { connectToRegistry } from "./connection.ts";
import type { RegistryCredentials } from "./credentials.ts";
import { formatImageReference, type ImageReference } from "./reference.ts";

/** A part of an image, by its hash. https://github.com/opencontainers/image-spec/blob/v1.1.1/descriptor.md */
export type Descriptor = {
  readonly mediaType: string;
  readonly digest: string;
  readonly size: number;
  readonly annotations: Readonly<Record<string, string>>;
};

type FetchedManifest = { readonly bytes: Buffer; readonly mediaType: string; readonly digest: string };

/** One repository of a registry, read only. */
export type Repository = {
  /** Fetches a manifest by tag or digest. If by digest, it verifies the content against that. */
  readonly manifest: (tagOrDigest: string) => Promise<FetchedManifest>;
  /**
   * Fetches a manifest, or returns undefined if there is none. It tries no further credentials, and does not verify the
   * digest.
   */
  readonly findManifest: (tagOrDigest: string) => Promise<Buffer | undefined>;
  /**
   * Lists the artifacts that refer to a manifest, as pages of an index. It yields nothing if the registry has no such
   * API.
   */
  readonly referrers: (digest: string) => AsyncIterable<Buffer>;
  /** Passes the content to `take`, again from the start after a network failure. The caller must verify the digest. */
  readonly blob: <T>(descriptor: Descriptor, take: (response: HttpResponse) => Promise<T>) => Promise<T>;
};

export type RepositoryOptions = RetryContext & {
  readonly client: HttpClient;
  readonly credentials: RegistryCredentials | undefined;
  /** Tried in turn if the registry does not take `credentials`, as the kubelet does. */
  readonly moreCredentials?: readonly RegistryCredentials[];
};

/** The largest manifest that we read. Registries reject larger ones. */
const maxManifestBytes = 4 * 1024 * 1024;

const manifestTypes = [
  "application/vnd.oci.image.index.v1+json",
  "application/vnd.docker.distribution.manifest.list.v2+json",
  "application/vnd.oci.image.manifest.v1+json",
  "application/vnd.docker.distribution.manifest.v2+json",
];

export const sha256Digest = (bytes: Uint8Array): string => `sha256:${createHash("sha256").update(bytes).digest("hex")}`;

/** A registry without the referrers API lists the artifacts that refer to a manifest in an index under this tag. */
export const referrersTag = (digest: string): string => digest.replace(":", "-");

const maxPages = 10;

/**
 * Opens a repository of a registry for reading: https://github.com/opencontainers/distribution-spec/blob/v1.1.1/spec.md
 */
export function openRepository(reference: ImageReference, options: RepositoryOptions): Repository {
  const { client, signal } = options;
  const name = formatImageReference(reference);
  let logins = [options.credentials, ...(options.moreCredentials ?? [])];
  const logIn = () => connectToRegistry(reference, "pull", { client, signal, credentials: logins[0] });
  let connection = logIn();

  /** Returns a response with the status 200. `what` names it in a fault. */
  async function get(path: string, accept: readonly string[], what: string): Promise<HttpResponse> {
    try {
      return await expectOk(await connection.send(path, { headers: { accept: accept.join(", ") } }), what);
    } catch (error) {
      // Try the next credentials after any lasting failure, not only 401 and 403: some registries return 404 for what
      // the user may not see.
      if (!(error instanceof ModuleFault) || error.isPassing || logins.length === 1) throw error;
      logins = logins.slice(1);
      connection = logIn();
      return get(path, accept, what);
    }
  }

  /** Fetches a path of the registry. Returns undefined if the response has one of the statuses `absent`. */
  const find = (path: string, absent: readonly number[]) =>
    withRetries(async () => {
      const what = `${path.split("?")[0]} of ${name}`;
      const response = await connection.send(path, { headers: { accept: manifestTypes.join(", ") } });
      if (absent.includes(response.status)) return void response.body.destroy();
      return { ...response, bytes: await readLimitedBody(await expectOk(response, what), maxManifestBytes, what) };
    }, options);

  return {
    findManifest: async (tagOrDigest) => (await find(`manifests/${tagOrDigest}`, [404]))?.bytes,
    referrers: async function* (digest) {
      let query: string | undefined = "";
      for (let pages = 0; query !== undefined && pages < maxPages; pages++) {
        const page = await find(`referrers/${digest}${query}`, [400, 404, 405, 406, 501]);
        if (page === undefined) return;
        yield page.bytes;
        query = /<[^>?]*(\?[^>]*)>\s*;\s*rel="?next/.exec(String(page.headers.link))?.[1];
      }
    },
    manifest: (tagOrDigest) =>
      withRetries(async () => {
        const response = await get(`manifests/${tagOrDigest}`, manifestTypes, name);
        const bytes = await readLimitedBody(response, maxManifestBytes, `the manifest of ${name}`);
        const digest = sha256Digest(bytes);
        if (tagOrDigest.startsWith("sha256:") && digest !== tagOrDigest)
          throw new ModuleFault("ChecksumMismatch", `${name}: the registry sent ${digest} for ${tagOrDigest}`);
        return { bytes, mediaType: (response.headers["content-type"] ?? "").split(";")[0]?.trim() ?? "", digest };
      }, options),
    blob: ({ digest }, take) =>
      withRetries(async () => take(await get(`blobs/${digest}`, ["*/*"], `${digest} of ${name}`)), options),
  };
}
