// Bundles what `src/index.ts` reaches of the operator, with the files that it reads.
import { globSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { brotliCompressSync, constants } from "node:zlib";
import { build, type Plugin } from "esbuild";
import { writeNotices } from "../packaging/src/notices.ts";

const embedding: Plugin = {
  name: "embedded files",
  setup: (bundler) =>
    bundler.onResolve({ filter: /^node:fs$/ }, ({ importer }) =>
      /import\.meta\.(resolve|dirname)/.test(readFileSync(importer, "utf8"))
        ? { path: path.join(import.meta.dirname, "src/bundled/files.ts") }
        : undefined,
    ),
};

const compress = (content: string | Buffer): string =>
  brotliCompressSync(content, { params: { [constants.BROTLI_PARAM_QUALITY]: 9 } }).toString("base64");

/** The schemas repeat themselves, so they shrink to a tenth. */
const compressedSchemas: Plugin = {
  name: "compressed schemas",
  setup: (bundler) =>
    bundler.onLoad({ filter: /generated[/\\]api[/\\]schemas\.ts$/ }, ({ path: file }) => ({
      loader: "ts",
      contents: readFileSync(file, "utf8").replaceAll(/(?<=JSON\.parse\()".*"(?=\))/g, (literal) => {
        const bytes = `Buffer.from("${compress(JSON.parse(literal))}", "base64")`;
        return `require("node:zlib").brotliDecompressSync(${bytes}).toString()`;
      }),
    })),
};

const { metafile } = await build({
  absWorkingDir: import.meta.dirname,
  entryPoints: ["src/index.ts"],
  outfile: "dist/engine.js",
  bundle: true,
  platform: "node",
  format: "cjs",
  target: "node26",
  conditions: ["source"],
  minify: true,
  keepNames: true,
  define: { "import.meta.resolve": "resolveFile", "import.meta.dirname": "kitFolder", "import.meta.url": "undefined" },
  inject: ["src/bundled/files.ts", "src/bundled/rules.ts"],
  external: ["./embedded.js"],
  plugins: [embedding, compressedSchemas],
  metafile: true,
  logLevel: "warning",
});
writeNotices(import.meta.dirname, [metafile]);

/** Most of a CRD is descriptions, which the checks do not read. */
const withoutDescriptions = (yaml: string): string =>
  yaml.replaceAll(/^( +)description: .+\n(?:\1 .*\n|\n)*/gm, '$1description: ""\n');

const pack = (file: string): string =>
  compress(file.endsWith(".yaml") ? withoutDescriptions(readFileSync(file, "utf8")) : readFileSync(file));

const embedded = Object.entries({
  "../crd-types/src/generated": ["crds/{standard,experimental}/*.yaml", "proto/descriptors.binpb"],
  "../operator/src": ["filters/**/*.lua"],
}).flatMap(([folder, patterns]) => {
  const cwd = path.join(import.meta.dirname, folder);
  return globSync(patterns, { cwd })
    .toSorted()
    .map((file) => [file, pack(path.join(cwd, file))]);
});
writeFileSync(
  path.join(import.meta.dirname, "dist/embedded.js"),
  `module.exports = ${JSON.stringify(Object.fromEntries(embedded))};\n`,
);

// The package loads the bundle at the first call, so that a cdk8s app that has switched its checks off never does.
const functions = ["analyzeObjects", "checkObjects", "translateObjects", "exposeObjects", "diffObjects"];
const lines = functions.map((name) => `exports.${name} = (...args) => require("./engine.js").${name}(...args);`);
const head = ['"use strict";', 'Object.defineProperty(exports, "__esModule", { value: true });'];
writeFileSync(path.join(import.meta.dirname, "dist/index.js"), [...head, ...lines, ""].join("\n"));
