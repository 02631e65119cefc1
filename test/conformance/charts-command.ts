// What `npm run charts` makes of these sources.
import { cp } from "node:fs/promises";
import { mustRun } from "../lab/index.ts";
import { chartsMain } from "../support/commands.ts";
import { oncePerRun } from "../support/make-once.ts";

/** Returns the command's output. */
export const charts = (...args: readonly string[]): Promise<string> =>
  mustRun([process.execPath, ...chartsMain, ...args]);

/** Writes the files of a release into a folder. Making them takes seconds, so a run does it once for each version. */
export async function copyRelease(folder: string, version: string, image: string): Promise<void> {
  const flags = [`--version=${version}`, `--image=${image}`];
  const made = await oncePerRun(`release ${flags.join(" ")}`, (to) => charts("release", ...flags, `--output=${to}`));
  await cp(made, folder, { recursive: true });
}
