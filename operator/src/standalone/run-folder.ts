// Creates the private temporary folder for the sockets of standalone mode, and restores it if it is deleted.
import { lstat, mkdir, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** The maximum length of a socket path on all systems (macOS: 104 bytes with the final null). */
const maxSocketPath = 103;

/** The length of `/gatewright-XXXXXX/envoy-12345/admin.sock`. */
const longestSuffixLength = 42;

/** Creates a folder that only this user can access, which also protects the sockets in it. */
export async function createRunFolder(env: NodeJS.ProcessEnv = process.env): Promise<string> {
  // Folders below /run/user are avoided: a logout removes them, and only root can create them again.
  const candidates = [env["XDG_RUNTIME_DIR"] ?? "", tmpdir(), "/tmp"].filter(
    (folder) => folder !== "" && !folder.startsWith("/run/user/"),
  );
  for (const parent of candidates) {
    if (Buffer.byteLength(parent) + longestSuffixLength > maxSocketPath) continue;
    try {
      // mkdtemp creates it with mode 0700.
      return await mkdtemp(join(parent, "gatewright-"));
    } catch {
      // The folder does not exist or is not writable: try the next one.
    }
  }
  throw new Error(`cannot create a folder for sockets in ${candidates.join(", ")}`);
}

/** Creates the folder again if it was deleted. Throws if another user has taken its name. */
async function restoreRunFolder(folder: string): Promise<void> {
  await mkdir(folder, { recursive: true, mode: 0o700 });
  if ((await lstat(folder)).uid !== process.geteuid?.()) throw new Error(`${folder} belongs to another user`);
}

export type FolderKeeper = {
  /** Runs `restore` now and with each later check. It must create its file only if that is missing. */
  readonly keep: (restore: () => Promise<void>) => Promise<void>;
  readonly check: () => Promise<void>;
  /** After this call, no further step begins. */
  readonly close: () => Promise<void>;
};

const checkEveryMs = 2_000;

/** Restores the folder and its files if something, such as systemd-tmpfiles, deletes them. */
export function createFolderKeeper(folder: string): FolderKeeper {
  const steps = [() => restoreRunFolder(folder)];
  let idle = Promise.resolve();
  let isClosed = false;
  function check(): Promise<void> {
    const checked = steps.reduce((before, step) => before.then(() => (isClosed ? undefined : step())), idle);
    // A failure is ignored here. If it lasts, the next start of an Envoy reports it.
    idle = checked.catch(() => undefined);
    return checked;
  }
  const timer = setInterval(() => void check(), checkEveryMs).unref();
  return {
    check,
    keep: (restore) => {
      steps.push(restore);
      return check();
    },
    close: () => {
      isClosed = true;
      clearInterval(timer);
      return idle;
    },
  };
}

export const removeRunFolder = (folder: string): Promise<void> => rm(folder, { recursive: true, force: true });
