// A folder that holds an image as registries do: https://github.com/opencontainers/image-spec/blob/main/image-layout.md
import { mkdir, readdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import path from "node:path";
import { gzipSync } from "node:zlib";
import { writeTar } from "./archive/tar.ts";
import { sha256 } from "./download.ts";
import { type Entry, withParentFolders } from "./entry.ts";
import { ImageError } from "./image-error.ts";
import type { Architecture } from "./platform.ts";

export const mediaTypes = {
  index: "application/vnd.oci.image.index.v1+json",
  manifest: "application/vnd.oci.image.manifest.v1+json",
  config: "application/vnd.oci.image.config.v1+json",
  layer: "application/vnd.oci.image.layer.v1.tar+gzip",
  empty: "application/vnd.oci.empty.v1+json",
  spdx: "application/spdx+json",
} as const;

export type Descriptor = {
  readonly mediaType: string;
  readonly digest: string;
  readonly size: number;
  readonly platform?: { readonly architecture: string; readonly os: string };
  readonly artifactType?: string;
  readonly annotations?: Readonly<Record<string, string>>;
};

export type Layer = {
  readonly name: string;
  /** The hash of the archive before it is compressed. */
  readonly diffId: string;
  readonly descriptor: Descriptor;
};

/** A content-addressed store. */
export type BlobStore = { readonly put: (mediaType: string, bytes: Uint8Array) => Promise<Descriptor> };

/** The files of a layout beside its blobs. */
export const layoutFiles = (manifests: readonly Descriptor[]) => ({
  "oci-layout": JSON.stringify({ imageLayoutVersion: "1.0.0" }),
  "index.json": JSON.stringify({ schemaVersion: 2, mediaType: mediaTypes.index, manifests }),
});

export const blobPath = ({ digest }: Pick<Descriptor, "digest">): string => `blobs/${digest.replace(":", "/")}`;

export const readBlob = (layout: string, part: Pick<Descriptor, "digest">): Promise<Buffer> =>
  readFile(path.join(layout, blobPath(part)));

type Index = { readonly manifests: readonly Descriptor[] };
type ImageManifest = { readonly config: Descriptor; readonly layers: readonly Descriptor[] };

/** Finds the parts of one platform's image in a layout. */
export async function readImage(layout: string, architecture: Architecture) {
  const json = async <T>(name: string): Promise<T> => {
    const content: T = JSON.parse(await readFile(path.join(layout, name), "utf8"));
    return content;
  };
  const index = (await json<Index>("index.json")).manifests.find(({ mediaType }) => mediaType === mediaTypes.index);
  const manifests = index === undefined ? [] : (await json<Index>(blobPath(index))).manifests;
  const manifest = manifests.find(({ platform }) => platform?.architecture === architecture);
  if (manifest === undefined) throw new ImageError(`${layout} has no image for linux/${architecture}`);
  const { config, layers } = await json<ImageManifest>(blobPath(manifest));
  return { manifest, config, layers };
}

/** Builds an OCI image layout in a temporary folder, which replaces `folder` when it is complete. */
export async function createLayout(folder: string) {
  const names = await readdir(folder).catch((): string[] => []);
  if (names.length > 0 && !names.includes("oci-layout"))
    throw new ImageError(`${folder} is neither empty nor an image layout`);
  const work = `${folder}.${process.pid}`;
  await rm(work, { recursive: true, force: true });
  await mkdir(path.join(work, "blobs", "sha256"), { recursive: true });
  const put = async (mediaType: string, bytes: Uint8Array): Promise<Descriptor> => {
    const digest = sha256(bytes);
    await writeFile(path.join(work, "blobs", "sha256", digest), bytes);
    return { mediaType, digest: `sha256:${digest}`, size: bytes.length };
  };
  return {
    put,
    putJson: (mediaType: string, value: unknown) => put(mediaType, Buffer.from(JSON.stringify(value))),
    /** Writes the index and moves the layout into place. */
    finish: async (manifests: readonly Descriptor[]): Promise<void> => {
      for (const [name, text] of Object.entries(layoutFiles(manifests))) await writeFile(path.join(work, name), text);
      await rm(folder, { recursive: true, force: true });
      await rename(work, folder);
    },
    abandon: () => rm(work, { recursive: true, force: true }),
  };
}

/** Builds a layer. The result is cached, because compression dominates the build time. */
export async function makeLayer(
  name: string,
  entries: readonly Entry[],
  { store, cache }: { readonly store: BlobStore; readonly cache: string },
): Promise<Layer> {
  const tar = await writeTar(withParentFolders(entries));
  const diffId = sha256(tar);
  const folder = path.join(cache, "layers");
  // The cache key includes zlib's version, because other versions may compress differently.
  const file = path.join(folder, `${diffId}-${process.versions["zlib"]}.gz`);
  const known = await readFile(file).catch(() => undefined);
  const compressed = known ?? gzipSync(tar, { level: 9 });
  if (known === undefined) {
    await mkdir(folder, { recursive: true });
    await writeFile(`${file}.${process.pid}`, compressed);
    await rename(`${file}.${process.pid}`, file);
  }
  const descriptor = await store.put(mediaTypes.layer, compressed);
  return { name, diffId: `sha256:${diffId}`, descriptor };
}
