// `node compile-bundle.ts FOLDER URL CACHE` fills Node's compile cache as if the modules of FOLDER were at URL. Node
// finds a cache entry by the module's URL, so that must be the URL that the module will have in the image.
import { readdirSync, readFileSync } from "node:fs";
import { enableCompileCache, registerHooks } from "node:module";
import path from "node:path";

const [folder = "", baseUrl = "", cache] = process.argv.slice(2);
/** Thrown at a module's first import, to keep the module from running. Node has already compiled it by then. */
const stopAfterCompile = new Error("compiled");

enableCompileCache(cache);
registerHooks({
  resolve: (url) => {
    if (!url.startsWith(baseUrl)) throw stopAfterCompile;
    return { url, shortCircuit: true };
  },
  load: (url) => ({
    format: "module",
    source: readFileSync(path.join(folder, path.basename(url))),
    shortCircuit: true,
  }),
});
for (const name of readdirSync(folder).toSorted())
  await import(`${baseUrl}/${name}`).catch((error: unknown) => {
    if (error !== stopAfterCompile) throw error;
  });
