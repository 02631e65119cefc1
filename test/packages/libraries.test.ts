// The libraries that this project is built on do their jobs in shipped code: docs/adr/0049.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import path from "node:path";
import { build } from "esbuild";
import { publishedManifest } from "../../packaging/src/published-manifest.ts";

const root = path.resolve(import.meta.dirname, "../..");

/** For each package: where its programs start, and the folder that uses each library. */
const packages = {
  operator: {
    entries: ["src/run.ts", "src/xds/validate/rules.ts"],
    uses: {
      "@bufbuild/protobuf": "src/xds/",
      "@bufbuild/protovalidate": "src/xds/validate/",
      "@grpc/grpc-js": "src/serve/agent/",
      "@kubernetes/client-node": "src/cluster/kubernetes/",
      "@sigstore/verify": "src/modules/signatures/",
    },
  },
  charts: { entries: ["src/main.ts"], uses: { cdk8s: "src/", "cdk8s-plus-28": "src/" } },
  constructs: { entries: ["src/index.ts"], uses: { cdk8s: "src/" } },
  middleware: { entries: ["src/index.ts"], uses: { "@bufbuild/protobuf": "src/" } },
  codegen: { entries: ["src/cli.ts"], uses: { "ts-morph": "src/api/source.ts" } },
};

/** What the files that the entries reach import at run time. Imports of types do not count. */
async function importsOf(folder: string, entryPoints: string[]) {
  const { metafile } = await build({
    absWorkingDir: path.join(root, folder),
    entryPoints,
    outdir: "unwritten",
    write: false,
    metafile: true,
    bundle: true,
    packages: "external",
    platform: "node",
    format: "esm",
    tsconfigRaw: { compilerOptions: { verbatimModuleSyntax: false } },
  });
  return Object.entries(metafile.inputs).map(([file, { imports }]) => ({ file, imports }));
}

for (const [folder, { entries, uses }] of Object.entries(packages))
  describe(`the package ${folder}`, () => {
    let reached: Awaited<ReturnType<typeof importsOf>>;
    before(async () => (reached = await importsOf(folder, entries)));

    for (const [library, place] of Object.entries(uses))
      it(`depends on ${library}, and runs it in ${place}`, () => {
        const { dependencies, peerDependencies } = JSON.parse(
          readFileSync(path.join(root, folder, "package.json"), "utf8"),
        );
        assert.ok(library in { ...dependencies, ...peerDependencies });
        const imported = reached.filter(({ file }) => file.startsWith(place)).flatMap(({ imports }) => imports);
        assert.ok(imported.some((each) => `${each.path}/`.startsWith(`${library}/`)));
      });
  });

describe("what users install with our packages", () => {
  const read = (file: string) => JSON.parse(readFileSync(path.join(root, file), "utf8"));
  const { packages: locked } = read("package-lock.json");

  /** Where Node finds a package from a folder of the lock file. */
  function locate(name: string, from: string): string {
    const place = path.posix.join(from, "node_modules", name);
    return place in locked || from === "." ? place : locate(name, path.posix.dirname(from));
  }

  /** Knows the ranges that packages use for Node, such as `^20.17.0 || 22 || >=24`. */
  const allows = (range: string, [major = 0, minor = 0]: readonly number[]): boolean =>
    range.split("||").some((part) => {
      const [, isOpen, from = "0", fromMinor = "0"] = /(>=?)?[\s^v]*(\d+)(?:\.(\d+))?/.exec(part) ?? [];
      if (major === Number(from)) return minor >= Number(fromMinor);
      return part.trim() === "*" || (isOpen !== undefined && major > Number(from));
    });

  // With `engine-strict`, and with Yarn, one such package fails the installation.
  for (const folder of ["crd-types", "check", ...Object.keys(packages)])
    it(`accepts the oldest Node of the package ${folder}`, () => {
      const manifest = read(`${folder}/package.json`);
      const oldest = manifest.engines.node.replace(">=", "").split(".").map(Number);
      const places = new Set(
        Object.keys(publishedManifest(manifest)["dependencies"] ?? {}).map((name) => locate(name, folder)),
      );
      for (const place of places)
        for (const name of Object.keys(locked[place].dependencies ?? {})) places.add(locate(name, place));
      assert.deepEqual(
        [...places].filter((place) => !allows(locked[place].engines?.node ?? "*", oldest)),
        [],
      );
    });
});
