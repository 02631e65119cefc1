// Bundles what `src/index.ts` reaches of the operator. Files of crd-types are read where they are installed.
import { writeFileSync } from "node:fs";
import path from "node:path";
import { build } from "esbuild";
import { writeNotices } from "../packaging/src/notices.ts";

const { metafile } = await build({
  absWorkingDir: import.meta.dirname,
  entryPoints: ["src/index.ts"],
  outfile: "dist/engine.js",
  bundle: true,
  platform: "node",
  format: "cjs",
  target: "node22",
  conditions: ["source"],
  minify: true,
  keepNames: true,
  define: { "import.meta.resolve": "resolveFile", "import.meta.dirname": "kitFolder", "import.meta.url": "undefined" },
  inject: ["src/bundled/resolve.ts", "src/bundled/rules.ts"],
  metafile: true,
  logLevel: "warning",
});
writeNotices(import.meta.dirname, [metafile]);

// The package loads the bundle at the first call, so that a cdk8s app that has switched its checks off never does.
const functions = ["checkObjects", "translateObjects", "exposeObjects", "diffObjects"];
const lines = functions.map((name) => `exports.${name} = (...args) => require("./engine.js").${name}(...args);`);
const head = ['"use strict";', 'Object.defineProperty(exports, "__esModule", { value: true });'];
writeFileSync(path.join(import.meta.dirname, "dist/index.js"), [...head, ...lines, ""].join("\n"));
