// Packs a module as an OCI image: https://github.com/opencontainers/image-spec/blob/v1.1.1/manifest.md
import { gzipSync } from "node:zlib";
import { packTar } from "modern-tar";
import type { LocalImage } from "../oci/index.ts";
import { sha256Digest } from "../oci/registry.ts";

export type ArchitectureBuild = { readonly architecture: string; readonly bytes: Buffer };

/** `name` is the file in the image. Several builds give an index. The same input gives the same digest. */
export async function packImage(
  name: string,
  builds: readonly ArchitectureBuild[],
  annotations: Readonly<Record<string, string>>,
): Promise<LocalImage> {
  const parts = new Map<string, Buffer>();
  function put(type: string, bytes: Buffer) {
    const digest = sha256Digest(bytes);
    parts.set(digest, bytes);
    return { mediaType: `application/vnd.oci.image.${type}`, digest, size: bytes.length };
  }
  const putJson = (type: string, value: object) => put(type, Buffer.from(JSON.stringify(value)));
  const putManifest = (type: string, fields: object) =>
    putJson(type, { schemaVersion: 2, mediaType: `application/vnd.oci.image.${type}`, ...fields, annotations });

  const manifests = await Promise.all(
    builds.map(async ({ architecture, bytes }) => {
      const platform = { architecture, os: "linux" };
      const tar = await packTar([{ header: { name, size: bytes.length, mtime: new Date(0) }, body: bytes }]);
      const rootfs = { type: "layers", diff_ids: [sha256Digest(tar)] };
      const config = putJson("config.v1+json", { ...platform, config: { Labels: annotations }, rootfs });
      const layers = [put("layer.v1.tar+gzip", gzipSync(tar))];
      return { ...putManifest("manifest.v1+json", { config, layers }), platform };
    }),
  );
  const [first, second] = manifests;
  const root = first && !second ? first : putManifest("index.v1+json", { manifests });
  return { root, read: (digest) => parts.get(digest) ?? Buffer.of() };
}
