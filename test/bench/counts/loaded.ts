// What a command loads before it does anything. A release has the same code in a bundle.
import path from "node:path";
import { build } from "esbuild";

const sources = path.resolve(import.meta.dirname, "../../../operator/src");

/** Follows imports and `require`, but no `import()`. `entry` is below operator/src. */
export async function countLoaded(entry: string): Promise<{ readonly modules: number; readonly kilobytes: number }> {
  const { metafile } = await build({
    entryPoints: [path.join(sources, entry)],
    bundle: true,
    write: false,
    metafile: true,
    platform: "node",
    format: "esm",
    conditions: ["source"],
    minifyWhitespace: true,
    logLevel: "silent",
    plugins: [
      {
        name: "lazy",
        setup: (bundler) =>
          bundler.onResolve({ filter: /./ }, ({ kind }) =>
            kind === "dynamic-import" ? { external: true } : undefined,
          ),
      },
    ],
  });
  const bytes = Object.values(metafile.outputs).reduce((sum, output) => sum + output.bytes, 0);
  return { modules: Object.keys(metafile.inputs).length, kilobytes: Math.round(bytes / 1000) };
}
