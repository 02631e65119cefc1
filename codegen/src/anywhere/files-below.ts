import { readdir, realpath, stat } from "node:fs/promises";
import path from "node:path";
import { CannotRun } from "./cannot-run.ts";
import { compare } from "./definition.ts";

/** Returns the file itself, or all YAML and JSON files below a folder in order, following links. */
export async function filesBelow(place: string): Promise<readonly string[]> {
  const found = await stat(place).catch(() => undefined);
  if (found === undefined) throw new CannotRun(`${place}: no such file or folder`);
  return found.isDirectory() ? await filesIn(place, new Set()) : [place];
}

async function filesIn(folder: string, above: ReadonlySet<string>): Promise<readonly string[]> {
  const own = await realpath(folder);
  // A link to a parent folder is skipped, because following it would never end.
  if (above.has(own)) return [];
  const files: string[] = [];
  for (const name of (await readdir(folder)).toSorted(compare)) {
    const place = path.join(folder, name);
    const isManifest = /\.(?:ya?ml|json)$/i.test(name);
    const found = await stat(place).catch(() => undefined);
    if (found === undefined && isManifest) throw new CannotRun(`${place}: this link is broken`);
    if (found?.isDirectory()) files.push(...(await filesIn(place, new Set([...above, own]))));
    else if (found?.isFile() && isManifest) files.push(place);
  }
  return files;
}
