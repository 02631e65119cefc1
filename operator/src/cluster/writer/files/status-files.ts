// Writes the statuses of objects to YAML files, for standalone mode, which has no API server.
import { mkdir, readdir, readFile, rename, rm, stat, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { parseAllDocuments, stringify } from "yaml";
import type { DesiredStatus } from "../../../gatewayapi/index.ts";
import { type Clock, fieldOf, type Logger, messageOf } from "../../../core/lib/index.ts";
import { mergeStatus, sameStatus, type StoredStatus } from "../merge.ts";
import { formatTime } from "../time.ts";

export type StatusFilesOptions = {
  readonly directory: string;
  readonly controllerName: string;
  readonly apiVersionOf: (kind: DesiredStatus["kind"]) => string;
  readonly clock: Clock;
  /** The wall clock. */
  readonly now: () => Date;
  readonly logger: Logger;
  /** How long to wait before retrying a failed write. Default: 5,000. */
  readonly retryMs?: number;
};

/** How often to check whether the folder was removed or replaced. */
const folderCheckMs = 2_000;

/** Writes statuses to `<directory>/<Kind>/<namespace>/<name>.yaml`, in the format of the API server. */
export type StatusFiles = {
  /** Sets the statuses of objects by `statusKey`; undefined removes the file. The last one wins. */
  readonly write: (statuses: Iterable<readonly [key: string, status: DesiredStatus | undefined]>) => void;
  /** Renames an earlier run's files to `.old`. `write` brings a file back if its status is still true. */
  readonly setAside: () => void;
  /** Removes the status files of all other objects, which were deleted between runs. Other files stay. */
  readonly prune: (keys: ReadonlySet<string>) => Promise<void>;
  /** Resolves when everything so far was written or has failed. */
  readonly flushed: () => Promise<void>;
  readonly close: () => Promise<void>;
};

/** How many files are written at once. */
const parallelWrites = 16;

const backupSuffix = ".old";

const withoutBackupSuffix = (path: string): string =>
  path.endsWith(backupSuffix) ? path.slice(0, -backupSuffix.length) : path;

export function createStatusFiles(options: StatusFilesOptions): StatusFiles {
  const { directory, controllerName, clock, logger } = options;
  const stored = new Map<string, StoredStatusFile>();
  /** The statuses of all existing objects. */
  const desired = new Map<string, DesiredStatus>();
  let pending = new Map<string, DesiredStatus | undefined>();
  let working: Promise<void> | undefined;
  let cancelRetry: (() => void) | undefined;
  let cancelFolderCheck: (() => void) | undefined;
  /** The `identityOf` the folder at the last write, by which we notice that it has been replaced. */
  let folderIdentity: string | undefined;
  /** The last logged failure: a full disk is logged once, not for every object. */
  let loggedFailure = "";
  let isClosed = false;
  let backupInProgress: Promise<void> | undefined;

  function startWriting(): void {
    working ??= writePending().finally(() => {
      working = undefined;
    });
  }

  async function writePending(): Promise<void> {
    await backupInProgress;
    await rewriteIfFolderReplaced();
    while (pending.size > 0) {
      const batch = pending;
      pending = new Map();
      const failed = await writeAll(batch);
      // Nothing is awaited after the loop, because a status that arrived meanwhile would not wake us.
      folderIdentity = await identityOf(directory);
      if (failed.size === 0) continue;
      // Newer statuses replace the failed ones.
      pending = new Map([...failed, ...pending]);
      cancelRetry?.();
      cancelRetry = clock.after(options.retryMs ?? 5_000, startWriting);
      return;
    }
    if (loggedFailure !== "") logger.info({ directory }, "statuses can be written again");
    loggedFailure = "";
    cancelFolderCheck?.();
    if (folderIdentity !== undefined && !isClosed) cancelFolderCheck = clock.after(folderCheckMs, startWriting);
  }

  /** If the folder was removed or replaced, all statuses are written again. */
  async function rewriteIfFolderReplaced(): Promise<void> {
    if (folderIdentity === undefined || folderIdentity === (await identityOf(directory))) return;
    folderIdentity = undefined;
    stored.clear();
    pending = new Map([...desired, ...pending]);
  }

  async function writeAll(
    batch: ReadonlyMap<string, DesiredStatus | undefined>,
  ): Promise<Map<string, DesiredStatus | undefined>> {
    const failed = new Map<string, DesiredStatus | undefined>();
    // Scripts wait for the status of a Gateway, so it does not queue behind those of its routes.
    const queue = [...batch]
      .toSorted(([, a], [, b]) => Number(b?.kind === "Gateway") - Number(a?.kind === "Gateway"))
      .values();
    await Promise.all(Array.from({ length: parallelWrites }, () => writeFrom(queue, failed)));
    return failed;
  }

  async function writeFrom(
    queue: Iterable<readonly [string, DesiredStatus | undefined]>,
    failed: Map<string, DesiredStatus | undefined>,
  ): Promise<void> {
    for (const [key, status] of queue) {
      const path = pathOf(key);
      if (path === undefined) {
        logger.error({ directory }, `cannot create a file name from ${key}`);
        continue;
      }
      try {
        await (status === undefined ? remove(key, path) : writeStatusFile(key, path, status));
      } catch (error) {
        failed.set(key, status);
        const message = messageOf(error);
        const code = error instanceof Error && "code" in error ? String(error.code) : message;
        if (loggedFailure !== code) logger.error({ directory, err: message }, "statuses cannot be written; retrying");
        loggedFailure = code;
      }
    }
  }

  async function writeStatusFile(key: string, path: string, desiredStatus: DesiredStatus): Promise<void> {
    const present = stored.get(key) ?? (await readStored(directory, path));
    if (present === "foreign") return logger.error({}, `${path} is not a status file, so it is not replaced`);
    const backup = present || backupInProgress === undefined ? undefined : await readOwnFile(path + backupSuffix);
    const previous = present ?? backup;
    const now = formatTime(options.now());
    const status = mergeStatus(
      previous && withoutDroppedFields(previous.status, desiredStatus),
      desiredStatus.status,
      controllerName,
      now,
    );
    const isUnchanged = previous?.generation === desiredStatus.generation && sameStatus(previous.status, status);
    if (!isUnchanged) await replaceAtomically(path, statusFileText(desiredStatus, status));
    if (backup) await (isUnchanged ? rename(path + backupSuffix, path) : rm(path + backupSuffix, { force: true }));
    stored.set(key, { generation: desiredStatus.generation, status });
  }

  async function remove(key: string, path: string): Promise<void> {
    stored.delete(key);
    await removeOwnFile(path);
  }

  /** Reads a file if we have written it. The folder may also contain users' files, even their manifests. */
  async function readOwnFile(path: string): Promise<StoredStatusFile | undefined> {
    const found = await readStored(directory, path);
    return found === "foreign" ? undefined : found;
  }

  async function removeOwnFile(path: string): Promise<void> {
    if (await readOwnFile(path)) await rm(path, { force: true });
  }

  /** The files that may hold statuses, including those that are set aside. */
  async function listFiles(): Promise<readonly string[]> {
    const files = await readdir(directory, { recursive: true, withFileTypes: true }).catch(() => []);
    const paths = files.filter((file) => file.isFile()).map(({ parentPath, name }) => join(parentPath, name));
    return paths.filter((path) => withoutBackupSuffix(path).endsWith(".yaml"));
  }

  async function renameToBackups(): Promise<void> {
    for (const path of await listFiles())
      if (path === withoutBackupSuffix(path) && (await readOwnFile(path))) await rename(path, path + backupSuffix);
  }

  const statusFileText = ({ kind, key, generation }: DesiredStatus, status: StoredStatus): string => {
    const slash = key.indexOf("/");
    const metadata = slash === -1 ? { name: key } : { namespace: key.slice(0, slash), name: key.slice(slash + 1) };
    return stringify(
      { apiVersion: options.apiVersionOf(kind), kind, metadata: { ...metadata, generation }, status },
      { aliasDuplicateObjects: false },
    );
  };

  /**
   * The path of an object's status file; cluster-scoped kinds have no folder for the namespace. Undefined if the name
   * would lead out of the folder, since names come from untrusted manifests.
   */
  const pathOf = (key: string): string | undefined => {
    const segments = key.split(/[ /]/);
    return segments.every((segment) => /^[\w:-][\w.:-]*$/.test(segment))
      ? `${join(directory, ...segments)}.yaml`
      : undefined;
  };

  return {
    write: (statuses) => {
      for (const [key, status] of statuses) {
        pending.delete(key);
        pending.set(key, status);
        if (status === undefined) desired.delete(key);
        else desired.set(key, status);
      }
      startWriting();
    },
    setAside: () => {
      backupInProgress = renameToBackups().catch((error: unknown) =>
        logger.error({ directory, err: messageOf(error) }, "the statuses of the last run cannot be moved aside"),
      );
    },
    prune: async (keys) => {
      await backupInProgress;
      const paths = new Set([...keys].map(pathOf));
      for (const path of await listFiles()) if (!paths.has(withoutBackupSuffix(path))) await removeOwnFile(path);
    },
    flushed: async () => {
      await working;
    },
    close: async () => {
      isClosed = true;
      cancelRetry?.();
      cancelFolderCheck?.();
      await backupInProgress;
      await working;
    },
  };
}

/**
 * Leaves out the fields that an object no longer has, such as the ancestors of a filter that has lost its targets. In a
 * cluster, translation sees the stored status and asks for an empty list. It never sees a file.
 */
const withoutDroppedFields = (stored: StoredStatus, { status }: DesiredStatus): StoredStatus =>
  Object.fromEntries(Object.entries(stored).filter(([field]) => field in status));

async function identityOf(folder: string): Promise<string | undefined> {
  try {
    const { dev, ino, birthtimeNs } = await stat(folder, { bigint: true });
    return `${dev}:${ino}:${birthtimeNs}`;
  } catch {
    return undefined;
  }
}

type StoredStatusFile = { readonly generation: number | undefined; readonly status: StoredStatus };

/**
 * Reads a status file, so that its conditions keep their transition times. Returns undefined if it is missing or
 * broken, and "foreign" if it holds anything but the status of the object that its path names.
 */
async function readStored(directory: string, path: string): Promise<StoredStatusFile | "foreign" | undefined> {
  try {
    const [document, ...more] = parseAllDocuments(await readFile(path, "utf8"));
    if (more.length > 0 || document?.has("spec")) return "foreign";
    if (document === undefined || document.errors.length > 0) return undefined;
    const file: unknown = document.toJS();
    const [kind, metadata, status] = ["kind", "metadata", "status"].map((name) => fieldOf(file, name));
    const names = [kind, fieldOf(metadata, "namespace"), fieldOf(metadata, "name")];
    const ownPath = `${join(directory, ...names.filter((name) => typeof name === "string"))}.yaml`;
    if (withoutBackupSuffix(path) !== ownPath || typeof status !== "object" || status === null) return "foreign";
    const generation = fieldOf(metadata, "generation");
    return { generation: typeof generation === "number" ? generation : undefined, status: { ...status } };
  } catch {
    return undefined;
  }
}

/** Replaces the file atomically. */
async function replaceAtomically(path: string, text: string): Promise<void> {
  await mkdir(dirname(path), { recursive: true });
  const temporary = `${path}.tmp`;
  try {
    await writeFile(temporary, text);
    await rename(temporary, path);
  } catch (error) {
    await rm(temporary, { force: true });
    throw error;
  }
}
