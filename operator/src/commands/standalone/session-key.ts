import { randomBytes } from "node:crypto";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Logger, Sensitive } from "../../core/lib/index.ts";

/**
 * Reads or creates the key from which OIDC filters derive their session keys. If it cannot be saved in its file,
 * sessions end with the process.
 */
export function findSessionKey(folder: string, logger: Logger): Sensitive {
  const file = join(folder, "session-key");
  const made = randomBytes(32).toString("base64");
  try {
    mkdirSync(folder, { recursive: true });
    writeFileSync(file, made, { flag: "wx", mode: 0o600 });
  } catch {
    // Either the file already exists, or the read below reports the failure.
  }
  try {
    const stored = readFileSync(file, "utf8").trim();
    if (stored.length >= made.length) return new Sensitive(stored);
  } catch (error) {
    logger.debug({ file, err: error }, "the session key cannot be saved");
  }
  return new Sensitive(made);
}
