import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Logger } from "./logger.ts";
import { messageOf } from "./text.ts";

/** Strings that are persisted across restarts. The functions do not throw. */
type FileCache = {
  readonly read: (id: string) => string | undefined;
  /** An empty string removes the file. */
  readonly write: (id: string, text: string) => void;
};

/**
 * Keeps one small file for each id, in a folder that several processes of the user may share. `warning` is logged if a
 * file cannot be written.
 */
export function createFileCache(folder: string, logger: Logger, warning: string): FileCache {
  const fileOf = (id: string) => join(folder, `${id}.json`);

  function replace(file: string, text: string): void {
    // Only this user may read the files, because they can contain secrets, such as the settings of a module.
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    const temporary = `${file}.${process.pid}.tmp`;
    writeFileSync(temporary, text, { mode: 0o600 });
    renameSync(temporary, file);
  }

  return {
    read: (id) => {
      try {
        return readFileSync(fileOf(id), "utf8");
      } catch {
        return undefined;
      }
    },
    write: (id, text) => {
      const file = fileOf(id);
      try {
        if (text === "") rmSync(file, { force: true });
        else replace(file, text);
      } catch (error) {
        logger.warn({ file, err: messageOf(error) }, warning);
      }
    },
  };
}
