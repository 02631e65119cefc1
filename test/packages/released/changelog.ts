import { readFileSync } from "node:fs";
import path from "node:path";

/** The top section of a checkout's changelog. */
export function newestChanges(checkout: string): { readonly version: string; readonly text: string } {
  const [, text = ""] = readFileSync(path.join(checkout, "CHANGELOG.md"), "utf8").split(/^## /m);
  return { version: text.slice(0, text.indexOf("\n")), text };
}
