import { type FSWatcher, statSync, watch } from "node:fs";
import { join } from "node:path";

/** Reports paths that may have changed. It may report unchanged ones, but never misses a change. */
export type FolderWatch = {
  /**
   * Watches exactly these folders, without their subfolders. Returns true if a folder was not watched before, so
   * changes may have been missed.
   */
  readonly follow: (folders: Iterable<string>) => boolean;
  /** Whether one of the watched folders was replaced by another with the same path. */
  readonly isReplaced: (folders: Iterable<string>) => boolean;
  readonly close: () => void;
};

/**
 * Watches folders. `onChange` gets the path of an entry in a watched folder, or of the folder itself if the entry is
 * unknown. `onFailure` is called if a folder cannot be watched, so that the caller polls it.
 */
export function watchFolders(
  onChange: (path: string) => void,
  onFailure: (folder: string, error: unknown) => void,
): FolderWatch {
  const watchers = new Map<string, { readonly watcher: FSWatcher; readonly identity: string }>();

  function open(folder: string): boolean {
    try {
      const identity = identityOf(folder);
      const watcher = watch(folder, (_, name) => onChange(name === null ? folder : join(folder, name)));
      watcher.on("error", (error) => {
        drop(folder);
        onFailure(folder, error);
        onChange(folder);
      });
      watchers.set(folder, { watcher, identity });
      return true;
    } catch (error) {
      onFailure(folder, error);
      return false;
    }
  }

  function wasReplaced(folder: string): boolean {
    const known = watchers.get(folder)?.identity;
    return known !== undefined && known !== identityOf(folder);
  }

  function drop(folder: string): void {
    watchers.get(folder)?.watcher.close();
    watchers.delete(folder);
  }

  return {
    follow: (folders) => {
      const desiredFolders = new Set(folders);
      // A watcher stays with its original folder when another one takes over the path, so drop it and open a new one.
      for (const folder of watchers.keys()) if (!desiredFolders.has(folder) || wasReplaced(folder)) drop(folder);
      const opened = [...desiredFolders].filter((folder) => !watchers.has(folder) && open(folder));
      return opened.length > 0;
    },
    isReplaced: (folders) => [...folders].some(wasReplaced),
    close: () => {
      for (const { watcher } of watchers.values()) watcher.close();
      watchers.clear();
    },
  };
}

/**
 * Identifies a folder, so that we notice when it is replaced. A new folder can reuse the inode of a removed one; only
 * the birth time differs.
 */
function identityOf(folder: string): string {
  const found = statSync(folder, { bigint: true, throwIfNoEntry: false });
  return found === undefined ? "" : `${found.dev}:${found.ino}:${found.birthtimeNs}`;
}
