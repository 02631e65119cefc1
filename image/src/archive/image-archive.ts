import { file, withParentFolders } from "../entry.ts";
import { blobPath, layoutFiles, readBlob, readImage } from "../layout.ts";
import type { Architecture } from "../platform.ts";
import { writeTar } from "./tar.ts";

/**
 * One platform's image of a layout, in the form that `docker save` writes. containerd reads its `index.json`, and
 * Docker and CRI-O read its `manifest.json`. All of them give the image the name `repository:tag`.
 */
export async function imageArchive(
  layout: string,
  architecture: Architecture,
  { repository, tag }: { readonly repository: string; readonly tag: string },
): Promise<Buffer> {
  const { manifest, config, layers } = await readImage(layout, architecture);
  const name = `${repository}:${tag}`;
  const annotations = { "io.containerd.image.name": name, "org.opencontainers.image.ref.name": tag };
  const forDocker = [{ Config: blobPath(config), RepoTags: [name], Layers: layers.map(blobPath) }];
  const texts = { ...layoutFiles([{ ...manifest, annotations }]), "manifest.json": JSON.stringify(forDocker) };
  const entries = Object.entries(texts).map(([path, text]) => file(path, text));
  for (const part of [manifest, config, ...layers]) entries.push(file(blobPath(part), await readBlob(layout, part)));
  return await writeTar(withParentFolders(entries));
}
