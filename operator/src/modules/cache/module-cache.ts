// The on-disk, content-addressed cache of wasm modules, dynamic modules and GeoIP databases.
import { createHash } from "node:crypto";
import { createReadStream, statSync } from "node:fs";
import { mkdir, mkdtemp, open, readdir, readFile, rename, rm, stat, utimes } from "node:fs/promises";
import { join } from "node:path";
import { fieldOf, fieldsOf, isFields, listOf, parseJson, textOf } from "../../core/lib/index.ts";
import { readSigner, type Signer } from "../signatures/signer.ts";
import { type FileKind, fileSuffixes } from "../types.ts";
import { claimForRange, formatEnvoyVersion, type VersionClaim } from "../version/index.ts";

export type CachedModule = {
  readonly path: string;
  readonly sha256: string;
  /** The digests, in hex, of the image that the module came from, and of its index. */
  readonly digests: readonly string[];
  readonly claim: VersionClaim | undefined;
  /** The signers whose signatures were verified. Only set if the module was looked up by one of its `aliases`. */
  readonly signers?: readonly Signer[] | undefined;
};

/** A module to add to the cache. Its file is in a work folder (see `inWorkFolder`), and `keep` moves it from there. */
type NewModule = CachedModule & {
  readonly kind: FileKind;
  /** Lookup keys in addition to its hash and digests. */
  readonly aliases: readonly string[];
};

/** Writes are atomic, and lookups verify the hash: someone who shares the disk must not change Envoy's code. */
export type ModuleCache = {
  /** Finds a module by its hash, digest or alias, each in hex digits. A file that was changed is removed. */
  readonly find: (key: string) => Promise<CachedModule | undefined>;
  /** The path of the file with this hash, unless it has changed since it was last hashed. */
  readonly intactPath: (sha256: string) => string | undefined;
  /** The path of the record that `find` reads for a key. */
  readonly recordPath: (key: string) => string;
  readonly keep: (module: NewModule) => Promise<CachedModule>;
  /** Makes `alias` a second key for the module at `key`, and records who has signed it. */
  readonly link: (alias: string, key: string, signers?: readonly Signer[]) => Promise<void>;
  /** Removes what nobody has looked up for `unusedMs`, except for files with these hashes. */
  readonly purge: (inUse: ReadonlySet<string>, unusedMs: number) => Promise<void>;
  /** Gives the action an empty folder on the same disk. */
  readonly inWorkFolder: <T>(action: (folder: string) => Promise<T>) => Promise<T>;
};

const isKind = (text: string): text is FileKind => Object.hasOwn(fileSuffixes, text);
const isSha256Hex = (text: string): boolean => /^[a-f0-9]{64}$/.test(text);
/** Whether the cache has created the file with this name. Its folder may also hold other people's files. */
const isOwnEntry = (name: string): boolean => /^([a-f0-9]{64}\.(so|wasm|mmdb|json)|\.work-\w{6})$/.test(name);

type CacheRecord = Omit<CachedModule, "path"> & { readonly file: string };

export function createModuleCache(folder: string): ModuleCache {
  /** The path and state of each file when it was last hashed, by its hash. */
  const fileStamps = new Map<string, { readonly path: string; readonly mark: string }>();
  const recordPath = (key: string): string => join(folder, `${key}.json`);

  async function readRecord(key: string): Promise<CacheRecord | undefined> {
    return isSha256Hex(key) ? parseCacheRecord(await readFile(recordPath(key), "utf8").catch(() => "")) : undefined;
  }

  async function writeRecord(key: string, record: string): Promise<void> {
    await inWorkFolder(async (workFolder) => {
      const path = join(workFolder, "record");
      const file = await open(path, "wx", 0o644);
      try {
        await file.writeFile(record);
        await file.sync();
      } finally {
        await file.close();
      }
      await rename(path, recordPath(key));
    });
  }

  async function inWorkFolder<T>(action: (workFolder: string) => Promise<T>): Promise<T> {
    await mkdir(folder, { recursive: true, mode: 0o755 });
    const workFolder = await mkdtemp(join(folder, ".work-"));
    try {
      return await action(workFolder);
    } finally {
      await rm(workFolder, { recursive: true, force: true });
    }
  }

  async function find(key: string): Promise<CachedModule | undefined> {
    const record = await readRecord(key);
    if (record === undefined) return undefined;
    const { file, ...known } = record;
    const path = join(folder, file);
    const stamp = fileStamp(path);
    if ((await hashFile(path)) === known.sha256) {
      const now = new Date();
      // Record the use for `purge` in the record's mtime. Touching the module's file would make it look changed.
      await utimes(recordPath(key), now, now);
      fileStamps.set(known.sha256, { path, mark: stamp });
      return { path, ...known };
    }
    await Promise.all([rm(path, { force: true }), rm(recordPath(key), { force: true })]);
    return undefined;
  }

  /** The hash of an entry's module, or else the entry's name, and when the entry was last used. */
  async function describeEntry(name: string) {
    const path = join(folder, name);
    const key = name.split(".")[0] || name;
    const sha256 = name.endsWith(".json") ? ((await readRecord(key))?.sha256 ?? name) : key;
    return { path, sha256, usedAt: (await stat(path).catch(() => undefined))?.mtimeMs ?? Date.now() };
  }

  return {
    find,
    recordPath,
    intactPath: (sha256) => {
      const seen = fileStamps.get(sha256);
      return seen !== undefined && seen.mark !== "" && seen.mark === fileStamp(seen.path) ? seen.path : undefined;
    },
    keep: async ({ path: from, kind, aliases, sha256, digests, claim, signers }) => {
      const path = join(folder, `${sha256}${fileSuffixes[kind]}`);
      const file = await open(from, "r+");
      try {
        // Readable for an Envoy that runs as another user, writable for nobody else.
        await file.chmod(0o644);
        await file.sync();
      } finally {
        await file.close();
      }
      await rename(from, path);
      fileStamps.set(sha256, { path, mark: fileStamp(path) });
      const record = { kind, sha256, digests, claim: claim && formatClaim(claim) };
      for (const key of new Set([sha256, ...digests, ...aliases]))
        await writeRecord(key, JSON.stringify({ ...record, ...(aliases.includes(key) && { signers }) }));
      return { path, sha256, digests, claim, ...(signers && { signers }) };
    },
    link: async (alias, key, signers) => {
      if (alias === key) return;
      const record = fieldsOf(parseJson(await readFile(recordPath(key), "utf8")));
      await writeRecord(alias, JSON.stringify({ ...record, signers }));
    },
    purge: async (inUse, unusedMs) => {
      const oldest = Date.now() - unusedMs;
      const names = await readdir(folder).catch(() => []);
      const entries = await Promise.all(names.filter(isOwnEntry).map(describeEntry));
      const kept = inUse.union(new Set(entries.filter(({ usedAt }) => usedAt >= oldest).map(({ sha256 }) => sha256)));
      for (const { path, sha256 } of entries) {
        if (kept.has(sha256)) continue;
        fileStamps.delete(sha256);
        await rm(path, { recursive: true, force: true });
      }
    },
    inWorkFolder,
  };
}

/** A stamp that changes whenever a file's content does. It includes the ctime, which nobody can set. */
function fileStamp(path: string): string {
  const stats = statSync(path, { throwIfNoEntry: false });
  return stats === undefined ? "" : `${stats.ino} ${stats.size} ${stats.ctimeMs}`;
}

/** Reads what the cache records about a module. Undefined if the text is not such a record. */
export function parseCacheRecord(text: string): CacheRecord | undefined {
  const record = parseJson(text);
  const [sha256, kind] = [textOf(fieldOf(record, "sha256")), textOf(fieldOf(record, "kind"))];
  if (!isSha256Hex(sha256) || !isKind(kind)) return undefined;
  const digests = listOf(fieldOf(record, "digests")).map(textOf).filter(isSha256Hex);
  const signers = listOf(fieldOf(record, "signers")).flatMap((signer) => readSigner(signer) ?? []);
  const claim = parseClaim(fieldOf(record, "claim"));
  return { sha256, digests, claim, file: `${sha256}${fileSuffixes[kind]}`, ...(signers.length > 0 && { signers }) };
}

/** The SHA-256 of a file; undefined if it cannot be read. */
async function hashFile(path: string): Promise<string | undefined> {
  const hash = createHash("sha256");
  try {
    for await (const chunk of createReadStream(path)) hash.update(chunk);
  } catch {
    return undefined;
  }
  return hash.digest("hex");
}

/** Turns the range of Envoy versions that a module declares into the JSON that the cache stores. */
const formatClaim = (claim: VersionClaim): Readonly<Record<string, string>> =>
  claim.kind === "unreadable"
    ? { unreadable: claim.text }
    : {
        ...(claim.oldest && { oldest: formatEnvoyVersion(claim.oldest) }),
        ...(claim.newest && { newest: formatEnvoyVersion(claim.newest) }),
      };

function parseClaim(record: unknown): VersionClaim | undefined {
  if (!isFields(record)) return undefined;
  if (typeof record["unreadable"] === "string") return { kind: "unreadable", text: record["unreadable"] };
  return claimForRange(textOf(record["oldest"]) || undefined, textOf(record["newest"]) || undefined);
}
