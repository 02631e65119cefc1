import { readdir, stat } from "node:fs/promises";
import { extname, join } from "node:path";
import { compareText, messageOf } from "../../../core/lib/index.ts";

const extensions = new Set([".yaml", ".yml", ".json"]);

/** Whether a file name is that of a manifest, not of a hidden file or an editor's backup. */
export const isManifestName = (name: string): boolean =>
  extensions.has(extname(name).toLowerCase()) && !name.startsWith(".") && !name.startsWith("#") && !name.endsWith("~");

/**
 * Whether a name is not hidden. Kubernetes mounts a volume's files in the hidden folder `..data`, but they are also
 * visible through links.
 */
export const isVisibleName = (name: string): boolean => !name.startsWith(".");

export type FolderListing = {
  readonly files: readonly string[];
  /** The folder and all folders below it. */
  readonly folders: readonly string[];
  /** The symbolic links among the entries of these folders, and whether each leads anywhere. */
  readonly links: readonly { readonly path: string; readonly isBroken: boolean }[];
  /** Paths that could not be listed, with the reason. */
  readonly failures: readonly { readonly path: string; readonly message: string }[];
};

/** Lists the manifests in a folder and its subfolders by name, and follows links. */
export async function listFolder(folder: string, seen: ReadonlySet<string> = new Set()): Promise<FolderListing> {
  const files: string[] = [];
  const folders = [folder];
  const links: { path: string; isBroken: boolean }[] = [];
  const failures: { path: string; message: string }[] = [];
  try {
    const { dev, ino } = await stat(folder);
    const identity = `${dev}:${ino}`;
    // A link to a parent folder is skipped, because following it would never end.
    if (seen.has(identity)) return { files, folders: [], links, failures };
    const entries = await readdir(folder, { withFileTypes: true });
    for (const entry of entries.toSorted((left, right) => compareText(left.name, right.name))) {
      if (!isVisibleName(entry.name)) continue;
      const path = join(folder, entry.name);
      const kind = entry.isSymbolicLink()
        ? await kindOfTarget(path)
        : entry.isDirectory()
          ? "folder"
          : entry.isFile()
            ? "file"
            : "other";
      if (entry.isSymbolicLink()) links.push({ path, isBroken: kind === "none" });
      if (kind === "file" && isManifestName(entry.name)) files.push(path);
      // A broken link without an extension may have pointed to a folder.
      if (kind === "none" && (isManifestName(entry.name) || extname(entry.name) === ""))
        failures.push({ path, message: "this link is broken" });
      if (kind !== "folder") continue;
      const below = await listFolder(path, new Set([...seen, identity]));
      files.push(...below.files);
      folders.push(...below.folders);
      links.push(...below.links);
      failures.push(...below.failures);
    }
  } catch (error) {
    failures.push({ path: folder, message: messageOf(error) });
  }
  return { files, folders, links, failures };
}

async function kindOfTarget(path: string): Promise<"folder" | "file" | "other" | "none"> {
  try {
    const target = await stat(path);
    return target.isDirectory() ? "folder" : target.isFile() ? "file" : "other";
  } catch {
    return "none";
  }
}
