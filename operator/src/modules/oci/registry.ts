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
  /** Tried in turn if the registry does not take `credentials`, as the kubelet does. */
  readonly moreCredentials?: readonly Credentials[];
};

/** Registries reject larger manifests. */
const maxManifestBytes = 4 * 1024 * 1024;

const maxChallengers = 3;

const manifestTypes = [
  "application/vnd.oci.image.index.v1+json",
  "application/vnd.docker.distribution.manifest.list.v2+json",
  "application/vnd.oci.image.manifest.v1+json",
  "application/vnd.docker.distribution.manifest.v2+json",
];

export const digestOf = (bytes: Uint8Array): string => `sha256:${createHash("sha256").update(bytes).digest("hex")}`;

/** https://github.com/opencontainers/distribution-spec/blob/v1.1.1/spec.md */
export function openRepository(reference: ImageReference, options: RepositoryOptions): Repository {
  const { client, signal } = options;
  const { registry, repository } = reference;
  const name = formatReference(reference);
  let origin = new URL(`https://${registry}`);
  let logins = [options.credentials, ...(options.moreCredentials ?? [])];
  /** By origin. */
  const authorizations = new Map<string, Sensitive>();

  /** Returns a response with the status 200. `what` names it in a fault. */
  async function get(path: string, accept: readonly string[], what: string): Promise<HttpResponse> {
    try {
      return await expectOk(await getAuthorized(path, accept), what);
    } catch (error) {
      // Some registries answer 404 for what the user may not see.
      if (!(error instanceof ModuleFault) || error.isPassing || logins.length === 1) throw error;
      logins = logins.slice(1);
      authorizations.clear();
      return get(path, accept, what);
    }
  }

  /** Answers one challenge of each server: this is the first request, or its token has expired. */
  async function getAuthorized(path: string, accept: readonly string[]): Promise<HttpResponse> {
    const ask = (at: URL): Promise<HttpResponse> =>
      client.get(new URL(`/v2/${repository}/${path}`, at), {
        headers: { accept: accept.join(", ") },
        authorization: authorizations.get(at.origin),
        authorizations,
        isPinned: path.startsWith("blobs/") && at === origin,
        signal,
      });
    for (const challengers = new Set<string>(); ; ) {
      const response = await reach(ask);
      const { url: server = origin } = response;
      if (response.status !== 401 || challengers.has(server.origin) || challengers.size === maxChallengers)
        return response;
      response.body.destroy();
      challengers.add(server.origin);
      // The challenge of another server could name any token server, which must not get this registry's credentials.
      const isOwn = server.origin === origin.origin;
      const login = { client, repository, signal, credentials: isOwn ? logins[0] : undefined };
      const authorization = await authorize(server, response.headers["www-authenticate"], login);
      const who = isOwn ? "the registry" : `the registry redirects to ${server.host}, which`;
      if (authorization === undefined)
        throw new ModuleFault("Unauthorized", `${name}: ${who} asks for credentials, and there are none for it`);
      authorizations.set(server.origin, authorization);
    }
  }

  /** Tries TLS first. The client decides whether the registry may do without. */
  async function reach(ask: (at: URL) => Promise<HttpResponse>): Promise<HttpResponse> {
    try {
      return await ask(origin);
    } catch (error) {
      if (!(error instanceof UnreachableFault) || error.origin !== origin.origin || origin.protocol === "http:")
        throw error;
      const plain = new URL(`http://${registry}`);
      const mayBeAt80 = error.isPortClosed && !/:\d+$/.test(registry) && client.isInsecure(plain);
      if (!error.speaksPlainHttp && !mayBeAt80) throw error;
      const response = await ask(plain);
      origin = plain;
      return response;
    }
  }

  return {
    manifest: (tagOrDigest) =>
      retried(async () => {
        const response = await get(`manifests/${tagOrDigest}`, manifestTypes, name);
        const bytes = await readBody(response, maxManifestBytes, `the manifest of ${name}`);
        const digest = digestOf(bytes);
        if (tagOrDigest.startsWith("sha256:") && digest !== tagOrDigest)
          throw new ModuleFault("ChecksumMismatch", `${name}: the registry sent ${digest} for ${tagOrDigest}`);
        return { bytes, mediaType: (response.headers["content-type"] ?? "").split(";")[0]?.trim() ?? "", digest };
      }, options),
    blob: ({ digest }, take) =>
      retried(async () => take(await get(`blobs/${digest}`, ["*/*"], `${digest} of ${name}`)), options),
  };
}
