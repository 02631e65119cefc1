// Pushes an OCI image: https://github.com/opencontainers/distribution-spec/blob/v1.1.1/spec.md#push
import { fieldOf, listOf } from "../../core/lib/index.ts";
import { ModuleFault } from "../fault.ts";
import { expectOk, withRetries } from "../http/index.ts";
import { connectToRegistry, type RegistryConnection } from "./connection.ts";
import { parseImageDocument, parseOciManifest } from "./manifest.ts";
import { formatImageReference, parseImageReference } from "./reference.ts";
import { type Descriptor, openRepository, referrersTag, type Repository, sha256Digest } from "./registry.ts";
import { createUserClient, type UserClientOptions } from "./user-client.ts";

type BlobRef = Pick<Descriptor, "mediaType" | "digest">;

export type LocalImage = {
  /** The image's manifest or index. */
  readonly root: BlobRef;
  /** Returns the part with a digest, such as `sha256:…`. */
  readonly read: (digest: string) => Buffer | Promise<Buffer>;
};

/** An artifact of one file that refers to an image. */
export type Referrer = {
  readonly artifactType: string;
  readonly content: Buffer;
  readonly annotations: Descriptor["annotations"];
};

export type PushOptions = UserClientOptions & {
  /**
   * Returns the signature to attach, or undefined if it finds that in the repository. It is called again after the
   * signature is pushed, and the tag is set only once it finds the signature.
   */
  readonly sign?: (repository: Repository, digest: string) => Promise<Referrer | undefined>;
};

const manifestType = "application/vnd.oci.image.manifest.v1+json";
const indexType = "application/vnd.oci.image.index.v1+json";

/** Throws a `ModuleFault` unless the user may push to `repository`. It starts an upload, which the registry later discards. */
export async function requirePushAccess(repository: string, options: UserClientOptions): Promise<void> {
  const reference = parseImageReference(repository);
  const user = await createUserClient(reference, options);
  const { send } = connectToRegistry(reference, "pull,push", user);
  const start = async () => expectOk(await send("blobs/uploads/", { method: "POST" }), repository, 202);
  (await withRetries(start, user)).body.destroy();
}

/** Pushes to `registry/repository:tag` with the user's Docker login. The tag is set last. Throws a `ModuleFault`. */
export async function pushImage(target: string, image: LocalImage, options: PushOptions): Promise<void> {
  const reference = parseImageReference(target);
  const name = formatImageReference(reference);
  if (reference.tag === undefined || reference.digest !== undefined)
    throw new ModuleFault("NotFound", `${target} has a digest; push to a tag`);
  const { client, credentials, ...retrying } = await createUserClient(reference, options);
  const { send } = connectToRegistry(reference, "pull,push", { client, credentials, signal: retrying.signal });

  /** Sends a request that must get the status `expected`, and returns the headers of the response. */
  async function sendExpecting(expected: number, ...request: Parameters<RegistryConnection["send"]>) {
    const response = await expectOk(await send(...request), name, expected);
    response.body.destroy();
    return response.headers;
  }

  async function pushBlob(digest: string, read: LocalImage["read"]): Promise<void> {
    const present = await send(`blobs/${digest}`, { method: "HEAD" });
    present.body.destroy();
    if (present.status === 200) return;
    const { location: upload = "" } = await sendExpecting(202, "blobs/uploads/", { method: "POST" });
    await sendExpecting(201, `${upload}${upload.includes("?") ? "&" : "?"}digest=${encodeURIComponent(digest)}`, {
      method: "PUT",
      headers: { "content-type": "application/octet-stream" },
      body: await read(digest),
    });
  }

  function putManifest(tagOrDigest: string, mediaType: string, body: Buffer) {
    const headers = { "content-type": mediaType };
    return withRetries(
      () => sendExpecting(201, `manifests/${tagOrDigest}`, { method: "PUT", headers, body }),
      retrying,
    );
  }

  async function pushManifest({ digest, mediaType }: BlobRef, tagOrDigest = digest): Promise<void> {
    const body = await image.read(digest);
    const manifest = parseOciManifest(body, name);
    if (manifest.kind === "index") for (const entry of manifest.manifests) await pushManifest(entry);
    else
      for (const blob of [manifest.config, ...manifest.layers])
        await withRetries(() => pushBlob(blob.digest, image.read), retrying);
    await putManifest(tagOrDigest, mediaType, body);
  }

  /**
   * Pushes an artifact that refers to the image, such as its signature:
   * https://github.com/opencontainers/distribution-spec/blob/v1.1.1/spec.md#pushing-manifests-with-subject
   */
  async function pushReferrer(
    { artifactType, content, annotations }: Referrer,
    repository: Repository,
    isFound: () => Promise<boolean>,
  ): Promise<void> {
    const empty = Buffer.from("{}");
    for (const blob of [empty, content]) await withRetries(() => pushBlob(sha256Digest(blob), () => blob), retrying);
    const subject = toDescriptor(image.root.mediaType, await image.read(image.root.digest));
    const parts = {
      config: toDescriptor("application/vnd.oci.empty.v1+json", empty),
      layers: [toDescriptor(artifactType, content)],
    };
    const body = toManifest(manifestType, { artifactType, ...parts, subject, annotations });
    await putManifest(sha256Digest(body), manifestType, body);
    // The response's header `OCI-Subject` proves nothing: some registries send it, and yet list no referrers.
    if (await isFound()) return;
    const listed = await repository.findManifest(referrersTag(subject.digest)).catch((error: unknown) => {
      // Artifactory returns 403 for a tag that does not exist.
      if (error instanceof ModuleFault && error.reason === "Unauthorized") return undefined;
      throw error;
    });
    const others = listOf(listed && fieldOf(parseImageDocument(listed, name), "manifests"));
    const manifests = [...others, { ...toDescriptor(manifestType, body), artifactType, annotations }];
    await putManifest(referrersTag(subject.digest), indexType, toManifest(indexType, { manifests }));
    if (await isFound()) return;
    const message = `${name}: the registry has accepted the signature, but does not return it; the tag was not set`;
    throw new ModuleFault("SignatureMissing", message);
  }

  const { sign } = options;
  if (sign === undefined) return pushManifest(image.root, reference.tag);
  await pushManifest(image.root);
  const repository = openRepository(reference, { ...retrying, client, credentials });
  const signature = await sign(repository, image.root.digest);
  const isFound = async () => (await sign(repository, image.root.digest)) === undefined;
  if (signature) await pushReferrer(signature, repository, isFound);
  await putManifest(reference.tag, image.root.mediaType, await image.read(image.root.digest));
}

const toDescriptor = (mediaType: string, bytes: Buffer) => ({
  mediaType,
  digest: sha256Digest(bytes),
  size: bytes.length,
});

const toManifest = (mediaType: string, fields: object): Buffer =>
  Buffer.from(JSON.stringify({ schemaVersion: 2, mediaType, ...fields }));
