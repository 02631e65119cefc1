// Reads Kubernetes objects from manifest files and folders, and watches them for changes.
import { lstat, readFile, stat } from "node:fs/promises";
import { basename, dirname, isAbsolute, normalize } from "node:path";
import { type Clock, type Logger, messageOf, systemClock } from "../../../core/lib/index.ts";
import type { Change } from "../../../core/store/index.ts";
import { createFileCatalog } from "./catalog.ts";
import { createEditInProgress, type EditInProgress } from "./edit-in-progress.ts";
import {
  type FileContent,
  type FilePosition,
  readFileContent,
  tooLargeContent,
  unreadableContent,
} from "./file-content.ts";
import { maxFileBytes } from "./limits.ts";
import { isManifestName, isVisibleName, listFolder } from "./list-files.ts";
import type { SourceProblem } from "./problem.ts";
import { type FolderWatch, watchFolders } from "./watch-folders.ts";

export type FileSourceOptions = {
  /** Files, and folders with everything in them. */
  readonly paths: readonly string[];
  readonly logger: Logger;
  /** Whether to watch for changes after the first read. */
  readonly watch: boolean;
  readonly onChanges: (changes: readonly Change[]) => void;
  /** Called with all current problems when they change. */
  readonly onProblems: (problems: readonly SourceProblem[]) => void;
  /** Called when unchanged objects have moved to another line or file, so `place` has new results. */
  readonly onMoved?: () => void;
  readonly clock?: Clock;
  /** How long to wait for more changes after one: editors write a file in several steps. Default: 10. */
  readonly settleMs?: number;
  /** How often to check links, and paths that cannot be watched. Default: 1,000. */
  readonly pollMs?: number;
  /** How long an empty or missing file keeps its objects: many programs replace a file in two steps. Default: 1,000. */
  readonly emptyMs?: number;
};

export type FileSource = {
  /** Resolves when everything was read and reported once. */
  readonly start: () => Promise<void>;
  /** Reads everything again. Resolves when the changes are reported. */
  readonly reload: () => Promise<void>;
  readonly problems: () => readonly SourceProblem[];
  /** The position of an object, by kind and key. */
  readonly place: (kind: string, key: string) => FilePosition | undefined;
  readonly close: () => Promise<void>;
};

/** Limits how often folders are listed again while new ones keep appearing. */
const maxListings = 10;

type KnownFile = { readonly signature: string; readonly content: FileContent };

/** Unchanged files and documents are not read again. */
export function createFileSource(options: FileSourceOptions): FileSource {
  const { logger, clock = systemClock, settleMs = 10, pollMs = 1_000, emptyMs = 1_000 } = options;
  const roots = options.paths.map((path) => normalize(path).replace(/(?<=.)\/+$/, ""));
  const catalog = createFileCatalog();
  const knownFiles = new Map<string, KnownFile>();
  const folders = new Set<string>();
  /** Folders that cannot be listed, and given paths that do not exist. */
  const listingProblems = new Map<string, SourceProblem>();
  const changedPaths = new Set<string>();
  /**
   * The paths whose content can change without an event in a watched folder: links, and the given paths, which may be
   * mounts or lie below links. Each pass checks them.
   */
  const indirectPaths = new Set<string>();
  let hasBrokenLinks = false;
  /** Exists from the first report on, if the files are watched. */
  let edit: EditInProgress | undefined;
  let needsScan = false;
  let reportedProblems = "[]";
  let passQueue: Promise<void> = Promise.resolve();
  let cancelTimer: (() => void) | undefined;
  let cancelPoll: (() => void) | undefined;
  let folderWatch: FolderWatch | undefined;
  let closed = false;

  /** Processes all changes noted so far. Passes run one after the other. */
  function runPass(mayWait = true): Promise<void> {
    cancelTimer?.();
    cancelTimer = undefined;
    passQueue = passQueue.then(async () => {
      if (closed) return;
      const mustWait = edit?.beginReading();
      await readChanges();
      for (const file of edit?.awaited() ?? []) if (catalog.isSuperseded(file)) forget(file);
      if (closed || (mayWait && mustWait?.(catalog.hasRemovals()))) return;
      edit?.end();
      emitChanges();
    });
    return passQueue;
  }

  async function readChanges(): Promise<void> {
    const isFullScan = needsScan || folderWatch?.isReplaced(indirectPaths) === true;
    const pathsToCheck = [...changedPaths];
    const indirectFiles = [...indirectPaths].filter((path) => knownFiles.has(path) && !changedPaths.has(path));
    needsScan = false;
    changedPaths.clear();
    if (!isFullScan) {
      const [needsRelist] = await Promise.all([
        Promise.all(pathsToCheck.map(checkPath)),
        Promise.all(indirectFiles.map(rereadIfChanged)),
      ]);
      if (!needsRelist.includes(true)) return;
    }
    await scan();
  }

  /** Processes a path that may have changed. Returns true if the folders must be listed again. */
  async function checkPath(path: string): Promise<boolean> {
    const name = basename(path);
    if (isVisibleName(name) && (await isLink(path))) return true;
    if (knownFiles.has(path)) await rereadIfChanged(path);
    // Kubernetes updates a mounted volume by switching a link named `..data`, which changes every file below it.
    else if (name.startsWith("..") || folders.has(path) || listingProblems.size > 0) return true;
    else if (isVisibleName(name)) {
      const kind = await kindOf(path);
      if (kind === "folder") return true;
      if (kind === "file" && isManifestName(name)) await rereadIfChanged(path);
    }
    return false;
  }

  /**
   * Whether a path is one of the given paths or below one. Their parent folders are watched too, and report other
   * entries.
   */
  const isUnderRoots = (path: string): boolean =>
    roots.some(
      (root) =>
        path === root || (root === "." ? !path.startsWith("..") && !isAbsolute(path) : path.startsWith(`${root}/`)),
    );

  function noteChange(path: string): void {
    if (!isUnderRoots(path)) return;
    changedPaths.add(path);
    if (isVisibleName(basename(path))) edit?.touch(path);
    cancelTimer ??= clock.after(settleMs, () => void runPass());
  }

  async function scan(): Promise<void> {
    let found = await listAllFiles();
    // List again after watching new folders: files may have appeared in between.
    for (let times = 0; times < maxListings && folderWatch?.follow(folders) === true; times++)
      found = await listAllFiles();
    for (const file of knownFiles.keys()) if (!found.has(file) && !mayComeBack(file)) forget(file);
    for (const file of found) {
      if (closed) return;
      await rereadIfChanged(file);
    }
  }

  /** Lists all files, and records folders and failures. */
  async function listAllFiles(): Promise<ReadonlySet<string>> {
    const found = new Set<string>();
    folders.clear();
    listingProblems.clear();
    indirectPaths.clear();
    hasBrokenLinks = false;
    for (const path of roots) {
      const kind = await kindOf(path);
      // Watch the parent, too, to notice when the path itself is replaced.
      folders.add(dirname(path));
      indirectPaths.add(path).add(dirname(path));
      if (kind === "file") found.add(path);
      else if (kind === "folder") {
        const { files, folders: inside, links, failures } = await listFolder(path);
        for (const file of files) found.add(file);
        for (const folder of inside) folders.add(folder);
        for (const link of links) indirectPaths.add(link.path);
        hasBrokenLinks ||= links.some(({ isBroken }) => isBroken);
        for (const failure of failures)
          listingProblems.set(failure.path, { severity: "error", file: failure.path, message: failure.message });
      } else {
        const message = kind === "none" ? "no such file or folder" : "this is neither a file nor a folder";
        listingProblems.set(path, { severity: "error", file: path, message });
      }
    }
    return found;
  }

  function forget(file: string): void {
    edit?.stopAwaiting(file);
    knownFiles.delete(file);
    catalog.remove(file);
  }

  async function rereadIfChanged(file: string): Promise<void> {
    const before = knownFiles.get(file);
    try {
      const found = await stat(file);
      if (!found.isFile()) return noteGone(file);
      const { size, mtimeMs, ctimeMs, ino, dev, nlink } = found;
      if (nlink > 1) indirectPaths.add(file);
      const signature = [dev, ino, size, mtimeMs, ctimeMs].join(":");
      if (signature === before?.signature) return edit?.stopAwaiting(file);
      const bytes = size > maxFileBytes ? undefined : await readFile(file);
      if (bytes?.length === 0 && mayComeBack(file)) return;
      const content = bytes === undefined ? tooLargeContent(file) : readFileContent(file, bytes, before?.content);
      storeFile(file, { signature, content });
    } catch (error) {
      if (isGone(error)) noteGone(file);
      // Keep the objects until the file is readable again.
      else storeFile(file, { signature: "", content: unreadableContent(file, messageOf(error)) });
    }
  }

  /** Whether a file that is missing or empty keeps its objects for the moment. */
  const mayComeBack = (file: string): boolean => catalog.hasObjects(file) && edit?.awaits(file) === true;

  function noteGone(file: string): void {
    if (!mayComeBack(file)) forget(file);
  }

  function storeFile(file: string, now: KnownFile): void {
    edit?.stopAwaiting(file);
    if (now.signature !== "") edit?.touch(file);
    // Remember the content, so that the next read can skip the file, or those of its documents that are unchanged.
    knownFiles.set(file, now);
    catalog.put(file, now.content);
  }

  function emitChanges(): void {
    const changes = catalog.take();
    if (changes.length > 0) options.onChanges(changes);
    if (catalog.hasMoved()) options.onMoved?.();
    const problems = currentProblems();
    const reported = JSON.stringify(problems);
    if (reported !== reportedProblems) options.onProblems(problems);
    reportedProblems = reported;
  }

  const currentProblems = (): readonly SourceProblem[] => [...listingProblems.values(), ...catalog.problems()];

  function startWatching(): void {
    const unwatched = new Set<string>();
    const poll = () => {
      cancelPoll = clock.after(pollMs, () => {
        needsScan ||= unwatched.size > 0 || listingProblems.size > 0 || hasBrokenLinks;
        unwatched.clear();
        void runPass();
        poll();
      });
    };
    folderWatch = watchFolders(noteChange, (folder, error) => {
      unwatched.add(folder);
      logger.debug({ folder, err: String(error) }, "the folder cannot be watched; polling it instead");
    });
    poll();
  }

  return {
    start: async () => {
      if (options.watch) startWatching();
      needsScan = true;
      await runPass();
      if (!options.watch || closed) return;
      edit = createEditInProgress(clock, emptyMs, (isFileGone) => {
        needsScan ||= isFileGone;
        void runPass();
      });
    },
    reload: () => {
      needsScan = true;
      return runPass(false);
    },
    problems: currentProblems,
    place: catalog.place,
    close: async () => {
      closed = true;
      cancelTimer?.();
      cancelPoll?.();
      edit?.close();
      edit = undefined;
      folderWatch?.close();
      // A pass that is under way must open no watcher.
      folderWatch = undefined;
      await passQueue;
    },
  };
}

/** What a path leads to. Pipes and devices do not count as files: reading one may block forever. */
async function kindOf(path: string): Promise<"file" | "folder" | "other" | "none"> {
  try {
    const found = await stat(path);
    return found.isDirectory() ? "folder" : found.isFile() ? "file" : "other";
  } catch {
    return "none";
  }
}

const isLink = (path: string): Promise<boolean> =>
  lstat(path).then(
    (found) => found.isSymbolicLink(),
    () => false,
  );

const isGone = (error: unknown): boolean =>
  error instanceof Error && "code" in error && (error.code === "ENOENT" || error.code === "ENOTDIR");
