// Picks the module's file (.so, .wasm or .mmdb) among the files of an OCI image or an archive.
import { createHash } from "node:crypto";
import { open, rm } from "node:fs/promises";
import { basename, join } from "node:path";
import { readUpTo } from "../../core/lib/index.ts";
import { ModuleFault } from "../fault.ts";
import { type FileKind, fileSuffixes } from "../types.ts";
import type { FileSink, FoundFile } from "./unpack.ts";

/** A file that may be the module, on disk under a name of our own. */
export type CandidateFile = {
  /** The file's path in the archive, without a leading `./` or `/`. Undefined outside an archive. */
  readonly archivePath: string | undefined;
  readonly path: string;
  readonly sha256: string;
};

export type FileCollector = FileSink & {
  /** Takes the files of one layer. A layer that is not an archive is one file called `title`. */
  readonly forLayer: (title: string) => FileSink;
  readonly candidates: () => readonly CandidateFile[];
  /** The text of a top-level `manifest.yaml`, which modules of the *Built on Envoy* collection have. */
  readonly manifest: () => string | undefined;
};

/** The first bytes of each kind of file. A database has no fixed ones. */
const magics: { readonly [kind in FileKind]?: string } = { native: "\x7fELF", wasm: "\0asm" };
const maxCandidates = 100;
const maxManifestBytes = 256 * 1024;
const manifestName = "manifest.yaml";

/** Collects the files of an image's layers, or of a download, in order. A later file replaces one with the same path. */
export function createFileCollector(folder: string, kind: FileKind): FileCollector {
  const suffix = fileSuffixes[kind];
  const candidates = new Map<string, CandidateFile>();
  let manifest: string | undefined;
  let files = 0;

  async function store(archivePath: string | undefined, bytes: AsyncIterable<Uint8Array>): Promise<void> {
    const key = archivePath ?? "";
    if (candidates.size === maxCandidates && !candidates.has(key))
      throw new ModuleFault("InvalidModule", `it has more than ${maxCandidates} ${suffix} files`);
    const path = join(folder, `candidate-${files++}`);
    const sha256 = await writeHashed(path, bytes);
    const before = candidates.get(key);
    candidates.set(key, { archivePath, path, sha256 });
    if (before !== undefined) await rm(before.path);
  }

  const sink: FileSink = {
    // Skip a layer's whiteouts (`.wh.NAME`) and macOS's metadata (`._NAME`), whose names end like those of real files.
    wants: (path) =>
      (path.endsWith(suffix) && !/^\.(wh\.|_)/.test(basename(path))) || stripLeadingSlashes(path) === manifestName,
    take: async ({ path, bytes }: FoundFile) => {
      const archivePath = path === undefined ? undefined : stripLeadingSlashes(path);
      if (archivePath === manifestName) manifest = await readText(bytes);
      else await store(archivePath, bytes);
    },
  };

  return {
    ...sink,
    forLayer: (title) => ({
      wants: sink.wants,
      take: async ({ path = title, magic, bytes }) => {
        if ((magic !== undefined && magic === magics[kind]) || sink.wants(path)) await sink.take({ path, bytes });
        else for await (const _ of bytes);
      },
    }),
    candidates: () => [...candidates.values()],
    manifest: () => manifest,
  };
}

const stripLeadingSlashes = (path: string): string => path.replace(/^(\.?\/)+/, "");

async function writeHashed(path: string, bytes: AsyncIterable<Uint8Array>): Promise<string> {
  const hash = createHash("sha256");
  const file = await open(path, "wx", 0o600);
  try {
    for await (const chunk of bytes) {
      hash.update(chunk);
      await file.writeFile(chunk);
    }
  } finally {
    await file.close();
  }
  return hash.digest("hex");
}

async function readText(bytes: AsyncIterable<Uint8Array>): Promise<string> {
  const content = await readUpTo(bytes, maxManifestBytes);
  if (content.length > maxManifestBytes)
    throw new ModuleFault("TooLarge", `its ${manifestName} has more than ${maxManifestBytes} bytes`);
  return content.toString();
}

export type CandidateCriteria = {
  readonly kind: FileKind;
  /** Which hash the user has asked for. */
  readonly sha256: string | undefined;
  /** What the image or file is called, without folders. */
  readonly name: string;
};

/** Selects the module by hash, else by name, else as the only candidate. */
export function chooseCandidate(
  candidates: readonly CandidateFile[],
  { kind, sha256, name }: CandidateCriteria,
): CandidateFile {
  const byHash = candidates.find((candidate) => candidate.sha256 === sha256);
  if (byHash !== undefined) return byHash;
  const stem = name.replaceAll(/[.-]/g, "_");
  const other = kind === "wasm" ? "plugin.wasm" : `${name}.mmdb`;
  const names = kind === "native" ? [`lib${name}.so`, `lib${stem}.so`, `${name}.so`, `${stem}.so`] : [other];
  const byName = candidates.filter(({ archivePath = "" }) => names.includes(basename(archivePath)));
  const [only, ...others] = byName.length === 1 ? byName : candidates;
  const suffix = fileSuffixes[kind];
  if (only === undefined) throw new ModuleFault("InvalidModule", `it has no ${suffix} file`);
  if (others.length === 0) return only;
  const all = candidates.map(({ archivePath = "" }) => archivePath).slice(0, 5);
  throw new ModuleFault("InvalidModule", `it has several ${suffix} files, and none is ${names[0]}: ${all.join(", ")}`);
}
