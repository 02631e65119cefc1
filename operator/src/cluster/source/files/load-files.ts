import type { Change } from "../../../core/store/index.ts";
import { createFileCatalog } from "./catalog.ts";
import { type FileContent, type FilePosition, type Fill, readFileContent, unreadableContent } from "./file-content.ts";
import type { SourceProblem } from "./problem.ts";

type LoadedFiles = {
  readonly changes: readonly Change[];
  readonly problems: readonly SourceProblem[];
  /** The position of an object, by kind and key. */
  readonly place: (kind: string, key: string) => FilePosition | undefined;
};

/** A file's bytes, or why it cannot be read. */
type ReadFile = { readonly name: string } & ({ readonly bytes: Uint8Array } | { readonly message: string });

export function loadFiles(files: readonly ReadFile[], fill?: Fill): LoadedFiles {
  const catalog = createFileCatalog();
  for (const { name, ...file } of files)
    catalog.put(
      name,
      "bytes" in file ? readFileContent(name, file.bytes, undefined, fill) : unreadableContent(name, file.message),
    );
  const changes = catalog.take();
  return { changes, problems: catalog.problems(), place: catalog.place };
}

/** Reads text that is not in a file, such as standard input; problems show `name` as the file. */
export const loadText = (name: string, bytes: Uint8Array): LoadedFiles => loadFiles([{ name, bytes }]);

/** A version of a text. `accept` puts it into effect, and returns the changes since the last accepted version. */
type TextVersion = { readonly problems: readonly SourceProblem[]; readonly accept: () => readonly Change[] };

/** Reads the versions of a text that is not in a file. Only changed documents are validated again. */
export function createTextReader(name: string): (text: string) => TextVersion {
  const accepted = createFileCatalog();
  let last: FileContent | undefined;
  return (text) => {
    const content = (last = readFileContent(name, Buffer.from(text), last));
    const trial = createFileCatalog();
    trial.put(name, content);
    trial.take();
    return { problems: trial.problems(), accept: () => (accepted.put(name, content), accepted.take()) };
  };
}

/** Whether the input is empty, which means that the program that should write it has failed. */
export const isBlank = (bytes: Uint8Array): boolean =>
  bytes.every((byte) => byte === 0x20 || (byte >= 0x09 && byte <= 0x0d));
