import { closeSync, openSync } from "node:fs";

export type HeldSocket = { readonly path: string; readonly release: () => void };

/** Linux's `O_PATH`, which Node does not export. */
const pathOnly = 0o10000000;

/** Gives a Unix socket a path that still connects after its file was deleted. Undefined on other systems than Linux, or if the file is gone. */
export function holdSocket(path: string): HeldSocket | undefined {
  if (process.platform !== "linux") return undefined;
  try {
    const fd = openSync(path, pathOnly);
    return { path: `/proc/self/fd/${fd}`, release: () => closeSync(fd) };
  } catch {
    return undefined;
  }
}
