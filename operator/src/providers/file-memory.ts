import { mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Logger } from "../core/lib/index.ts";
import type { ProviderMemory } from "./store.ts";

/** One small file for each provider, in a folder that several processes may share. */
export const createFileMemory = (folder: string, logger: Logger): ProviderMemory => ({
  read: (id) => {
    try {
      return readFileSync(join(folder, `${id}.json`), "utf8");
    } catch {
      return undefined;
    }
  },
  write: (id, text) => {
    try {
      mkdirSync(folder, { recursive: true, mode: 0o700 });
      const temporary = join(folder, `${id}.${process.pid}.tmp`);
      writeFileSync(temporary, text);
      renameSync(temporary, join(folder, `${id}.json`));
    } catch (error) {
      logger.warn({ folder, err: error }, "keys cannot be saved");
    }
  },
});
