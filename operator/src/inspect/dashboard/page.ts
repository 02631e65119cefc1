import { readFile } from "node:fs/promises";
import { basename } from "node:path";
import { fileURLToPath } from "node:url";

export const pageFiles = [
  { path: "/", name: "index.html", type: "text/html" },
  { path: "/main.js", name: "main.js", type: "text/javascript" },
  { path: "/style.css", name: "style.css", type: "text/css" },
] as const;

/** The folder with the page's files in a built package. */
const pageFolder = new URL("page/", import.meta.url);

/** Bundles `operator/page`, and returns the files by name. Needs the development dependencies. */
export async function bundlePage(): Promise<ReadonlyMap<string, Uint8Array>> {
  const { build } = await import("esbuild");
  const { outputFiles } = await build({
    absWorkingDir: fileURLToPath(new URL("../../../page", import.meta.url)),
    entryPoints: ["index.html", "main.tsx", "style.css"],
    loader: { ".html": "copy" },
    bundle: true,
    minify: true,
    format: "esm",
    outdir: "out",
    write: false,
  });
  return new Map(outputFiles.map(({ path, contents }) => [basename(path), contents]));
}

/**
 * The files of the page, by name. When run from the TypeScript sources, there is no built page, so it is bundled now.
 */
export async function loadPage(): Promise<ReadonlyMap<string, Uint8Array>> {
  if (import.meta.url.endsWith(".ts")) return bundlePage();
  const files = pageFiles.map(async ({ name }) => [name, await readFile(new URL(name, pageFolder))] as const);
  return new Map(await Promise.all(files));
}
