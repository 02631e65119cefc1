import { silentLogger } from "../../../core/lib/index.ts";
import type { Change } from "../../../core/store/index.ts";
import { createFileCatalog } from "./catalog.ts";
import { type FilePosition, readFileContent } from "./file-content.ts";
import { createFileSource } from "./file-source.ts";
import type { SourceProblem } from "./problem.ts";

export type LoadedFiles = {
  readonly changes: readonly Change[];
  readonly problems: readonly SourceProblem[];
  /** The position of an object, by kind and key. */
  readonly place: (kind: string, key: string) => FilePosition | undefined;
};

/** Reads files and folders once. */
export async function loadFiles(paths: readonly string[]): Promise<LoadedFiles> {
  const changes: Change[] = [];
  const source = createFileSource({
    paths,
    logger: silentLogger,
    watch: false,
    onChanges: (some) => changes.push(...some),
    onProblems: () => undefined,
  });
  await source.start();
  await source.close();
  return { changes, problems: source.problems(), place: source.place };
}

/** Reads text that is not in a file, such as standard input; problems show `name` as the file. */
export function loadText(name: string, bytes: Uint8Array): LoadedFiles {
  const catalog = createFileCatalog();
  catalog.put(name, readFileContent(name, bytes));
  const changes = catalog.take();
  return { changes, problems: catalog.problems(), place: catalog.place };
}

/** Whether the input is empty, which means that the program that should write it has failed. */
export const isBlank = (bytes: Uint8Array): boolean =>
  bytes.every((byte) => byte === 0x20 || (byte >= 0x09 && byte <= 0x0d));
