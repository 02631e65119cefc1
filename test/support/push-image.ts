import { createHash } from "node:crypto";
import { gzipSync } from "node:zlib";
import { packTar } from "modern-tar";
import type { Registry } from "./registry.ts";

export type TestLayer = {
  /** Content by path; a text that begins with `->` is a symbolic link. */
  readonly files: Readonly<Record<string, string | Buffer>>;
} & Partial<RawLayer>;

/** Instead of an archive of files. */
type RawLayer = { readonly mediaType: string; readonly bytes: Buffer };

export type TestImage = {
  readonly layers: readonly TestLayer[];
  readonly architecture?: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
  /** With the media types of Docker, not those of OCI. */
  readonly isDocker?: boolean;
};

export type Pushed = { readonly digest: string; readonly size: number; readonly mediaType: string };

const oci = "application/vnd.oci.image";
const docker = "application/vnd.docker";
const types = {
  oci: { manifest: `${oci}.manifest.v1+json`, config: `${oci}.config.v1+json`, layer: `${oci}.layer.v1.tar+gzip` },
  docker: {
    manifest: `${docker}.distribution.manifest.v2+json`,
    config: `${docker}.container.image.v1+json`,
    layer: `${docker}.image.rootfs.diff.tar.gzip`,
  },
} as const;

const digestOf = (bytes: Buffer): string => `sha256:${createHash("sha256").update(bytes).digest("hex")}`;

export async function packLayer(files: TestLayer["files"]): Promise<Buffer> {
  const entries = Object.entries(files).map(([name, content]) =>
    typeof content === "string" && content.startsWith("->")
      ? { header: { name, size: 0, type: "symlink" as const, linkname: content.slice(2) } }
      : { header: { name, size: Buffer.byteLength(content), type: "file" as const }, body: content },
  );
  return gzipSync(await packTar(entries));
}

/** Pushes a blob unless the registry has it. */
async function pushBlob(registry: Registry, repository: string, bytes: Buffer): Promise<string> {
  const digest = digestOf(bytes);
  const { location } = await registry.send("POST", `/v2/${repository}/blobs/uploads/`);
  if (location === undefined) throw new Error("the registry takes no blob");
  const url = new URL(location, `https://${registry.host}`);
  url.searchParams.set("digest", digest);
  const { status } = await registry.send("PUT", url.href, { type: "application/octet-stream", body: bytes });
  if (status !== 201) throw new Error(`the registry answers ${status} to a blob`);
  return digest;
}

async function pushManifest(
  registry: Registry,
  repository: string,
  tag: string,
  manifest: { readonly mediaType: string; readonly [field: string]: unknown },
): Promise<Pushed> {
  const body = Buffer.from(JSON.stringify({ schemaVersion: 2, ...manifest }));
  const { mediaType } = manifest;
  const { status } = await registry.send("PUT", `/v2/${repository}/manifests/${tag}`, { type: mediaType, body });
  if (status !== 201) throw new Error(`the registry answers ${status} to a manifest`);
  return { digest: digestOf(body), size: body.length, mediaType };
}

export async function pushImage(
  registry: Registry,
  repository: string,
  tag: string,
  image: TestImage,
): Promise<Pushed> {
  const { architecture = "amd64", labels, annotations, isDocker = false } = image;
  const names = isDocker ? types.docker : types.oci;
  const config = Buffer.from(JSON.stringify({ architecture, os: "linux", config: { Labels: labels }, rootfs: {} }));
  const layers = [];
  for (const { files, bytes = await packLayer(files), mediaType = names.layer } of image.layers)
    layers.push({ mediaType, digest: await pushBlob(registry, repository, bytes), size: bytes.length });
  return pushManifest(registry, repository, tag, {
    mediaType: names.manifest,
    config: { mediaType: names.config, digest: await pushBlob(registry, repository, config), size: config.length },
    layers,
    ...(annotations && { annotations }),
  });
}

/** `tag` of the index; images in it are pushed before, under tags of their own. */
export const pushIndex = (
  registry: Registry,
  repository: string,
  tag: string,
  manifests: readonly (Pushed & {
    readonly platform?: Readonly<Record<string, string>>;
    readonly annotations?: object;
  })[],
): Promise<Pushed> => pushManifest(registry, repository, tag, { mediaType: `${oci}.index.v1+json`, manifests });
