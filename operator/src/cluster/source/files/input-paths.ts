// The paths that commands take: files, folders, `-`, and what a shell puts in the place of `<(command)`.
import { createReadStream, statSync } from "node:fs";
import { messageOf, readUpTo } from "../../../core/lib/index.ts";
import { maxFileBytes } from "./limits.ts";

export const isStdin = (path: string): boolean => path === "-" || path === "/dev/stdin";

/** Whether a path is a stream, whose reader must wait for its writer. */
export const isStream = (path: string): boolean => isStdin(path) || /^\/(?:dev|proc\/self)\/fd\/\d+$/.test(path);

/** Why the paths cannot be read; undefined if they can. */
export function pathsProblem(paths: readonly string[]): string | undefined {
  try {
    const missing = paths.filter((path) => !isStream(path) && !isFileOrFolder(path));
    return missing.length > 0 ? `no such file or folder: ${missing.join(", ")}` : undefined;
  } catch (error) {
    return messageOf(error);
  }
}

/** Whether a path is a regular file or a folder. Anything else, such as a device, may never end. */
function isFileOrFolder(path: string): boolean {
  const found = statSync(path, { throwIfNoEntry: false });
  return found !== undefined && (found.isFile() || found.isDirectory());
}

/** Reads a stream to its end, or until it has exceeded `maxFileBytes`. */
export const readStream = (path: string): Promise<Buffer> => readUpTo(createReadStream(path), maxFileBytes);
