// Replaces dist/run.js with a bundle: Node takes longer to find and link 1,500 modules than to run them. Other files of dist stay as
// the compiler wrote them, for programs that import the package.
import { mkdir, readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { build, type Plugin } from "esbuild";
import { writeBundleContents } from "../packaging/src/bundle-contents.ts";
import { writeNotices } from "../packaging/src/notices.ts";
import { parsedRules } from "../packaging/src/parsed-rules.ts";
import { bundlePage } from "./src/inspect/dashboard/page.ts";

const sources = path.join(import.meta.dirname, "src");

/** A module finds files relative to its own compiled file, not to the chunk that it is in. */
const ownPlaces: Plugin = {
  name: "own places",
  setup: (bundler) =>
    bundler.onLoad({ filter: /\.ts$/ }, async ({ path: file }) => {
      if (!file.startsWith(sources)) return undefined;
      const compiled = `../${path.relative(sources, file).replace(/\.ts$/, ".js")}`;
      const places: Readonly<Record<string, string>> = {
        url: `new URL(${JSON.stringify(compiled)}, import.meta.url).href`,
        filename: `(import.meta.dirname + ${JSON.stringify(`/${compiled}`)})`,
        dirname: `(import.meta.dirname + ${JSON.stringify(`/${path.dirname(compiled)}`)})`,
      };
      const text = await readFile(file, "utf8");
      return {
        loader: "ts",
        contents: text.replaceAll(/import\.meta\.(\w+)/g, (whole, name: string) => places[name] ?? whole),
      };
    }),
};

/** Importing `node:http` as an ES module evaluates all its exports, and `WebSocket` loads a second HTTP client. */
const lazyHttp: Plugin = {
  name: "lazy http",
  setup: (bundler) => {
    bundler.onResolve({ filter: /^node:http$/ }, () => ({ path: "http", namespace: "builtin" }));
    bundler.onLoad({ filter: /^http$/, namespace: "builtin" }, () => ({
      contents: 'module.exports = process.getBuiltinModule("node:http");',
    }));
  },
};

/**
 * We take only kubeconfigs from client-node, but their module also imports a model of every kind and an HTTP client for it: 25 MB
 * of code. If a new version imports other names from them, the build fails.
 */
const kubeconfigsOnly: Plugin = {
  name: "kubeconfigs only",
  setup: (bundler) => {
    bundler.onResolve({ filter: /^(\.\/gen\/index\.js|undici)$/ }, ({ importer }) =>
      importer.endsWith("@kubernetes/client-node/dist/config.js") ? { path: "client", namespace: "unused" } : undefined,
    );
    bundler.onLoad({ filter: /^client$/, namespace: "unused" }, () => ({
      contents: "export let createConfiguration, ServerConfiguration, Agent, ProxyAgent;",
    }));
  },
};

const { metafile } = await build({
  absWorkingDir: import.meta.dirname,
  // The image has only these modules, so each one that the code loads by its path must be here.
  entryPoints: [
    "./src/run.ts",
    // Loaded on first use.
    "./src/xds/validate/rules.ts",
    "./src/gatewayapi/crd-rules.ts",
    // Threads.
    "./src/serve/admission/review-thread.ts",
    "./src/modules/signatures/file-thread.ts",
    // Has libraries that users do not install.
    "./src/modules/signatures/sigstore.ts",
  ],
  outdir: "dist",
  chunkNames: "bundled/[name]-[hash]",
  bundle: true,
  splitting: true,
  format: "esm",
  platform: "node",
  target: "node26",
  conditions: ["source"],
  // These read files of their own packages.
  external: ["@grpc/grpc-js", "esbuild"],
  // V8 keeps the text in memory. Names stay, for stack traces.
  minifyWhitespace: true,
  lineLimit: 200,
  banner: { js: 'const require = process.getBuiltinModule("node:module").createRequire(import.meta.url);' },
  plugins: [ownPlaces, lazyHttp, kubeconfigsOnly, parsedRules],
  metafile: true,
  logLevel: "warning",
});

const pageFolder = path.join(import.meta.dirname, "dist/inspect/dashboard/page");
await mkdir(pageFolder, { recursive: true });
for (const [name, content] of await bundlePage()) await writeFile(path.join(pageFolder, name), content);

const page = await build({
  absWorkingDir: import.meta.dirname,
  entryPoints: ["./page/main.tsx"],
  bundle: true,
  write: false,
  metafile: true,
});
writeNotices(import.meta.dirname, [metafile, page.metafile]);
writeBundleContents(import.meta.dirname, metafile, page.metafile);
