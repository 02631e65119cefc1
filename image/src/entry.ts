// The entries of an image's file system. Layers, unpacked folders and the SBOM are all built from them.
import { posix } from "node:path";

/** A file, folder or link. Paths are relative to the root and have no leading slash. */
export type Entry = { readonly path: string; readonly mode: number } & (
  | { readonly kind: "file"; readonly content: Uint8Array }
  | { readonly kind: "folder" }
  | { readonly kind: "link"; readonly target: string }
);

const folderMode = 0o755;

export const file = (path: string, content: string | Uint8Array, mode = 0o644): Entry => ({
  kind: "file",
  path,
  mode,
  content: typeof content === "string" ? Buffer.from(content) : content,
});

export const folder = (path: string, mode = folderMode): Entry => ({ kind: "folder", path, mode });

export const link = (path: string, target: string): Entry => ({ kind: "link", path, mode: 0o777, target });

/** All entries and their parent folders, sorted by path. The last entry for a path wins. */
export function withParentFolders(entries: readonly Entry[]): readonly Entry[] {
  const all = new Map<string, Entry>();
  for (const { path } of entries) for (const parent of parentPathsOf(path)) all.set(parent, folder(parent));
  for (const entry of entries) all.set(entry.path, entry);
  return [...all.values()].toSorted((a, b) => (a.path < b.path ? -1 : a.path > b.path ? 1 : 0));
}

/**
 * The file system that results from applying the layers. No entry in it is below a symbolic link.
 * https://github.com/opencontainers/image-spec/blob/v1.1.1/layer.md#applying-changesets
 */
export function flattenLayers(layers: readonly (readonly Entry[])[]): readonly Entry[] {
  const all = new Map<string, Entry>();
  const removeBelow = (prefix: string) => {
    for (const path of all.keys()) if (path.startsWith(prefix)) all.delete(path);
  };
  const remove = (path: string) => {
    if (all.get(path)?.kind === "folder") removeBelow(`${path}/`);
    all.delete(path);
  };
  const whiteout = /^(.*\/)?\.wh\.([^/]+)$/;
  for (const layer of layers) {
    for (const { path } of layer) {
      const [, parent = "", name] = whiteout.exec(path) ?? [];
      if (name === ".wh..opq") removeBelow(parent);
      else if (name !== undefined) remove(parent + name);
    }
    for (const entry of layer.filter(({ path }) => !whiteout.test(path))) {
      const path = posix.normalize(entry.path);
      for (const parent of parentPathsOf(path)) if (all.get(parent)?.kind !== "folder") all.set(parent, folder(parent));
      if (entry.kind !== "folder") remove(path);
      all.set(path, { ...entry, path });
    }
  }
  return withParentFolders([...all.values()]);
}

function parentPathsOf(path: string): readonly string[] {
  const parts = path.split("/").slice(0, -1);
  return parts.map((_, i) => parts.slice(0, i + 1).join("/"));
}
