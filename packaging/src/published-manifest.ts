export type Manifest = {
  readonly private?: boolean;
  readonly workspaces?: readonly string[];
  readonly files?: readonly string[];
  readonly [field: string]: unknown;
};

const developmentFields = new Set(["//", "devDependencies", "scripts"]);
/**
 * Whether `operator/bundle.ts` has bundled a dependency into the package. We bundle Sigstore's libraries because they
 * declare a newer Node than we require, which fails installations with `engine-strict`.
 */
const isBundled = (dependency: string): boolean => dependency.startsWith("@sigstore/");

/**
 * Removes the fields for development, and bundled dependencies. The export condition `source` is removed, too: its
 * files are not published, and other projects use the same name.
 */
export function publishedManifest(manifest: Manifest): Manifest {
  const kept = Object.fromEntries(Object.entries(manifest).filter(([field]) => !developmentFields.has(field)));
  return JSON.parse(JSON.stringify(kept), (key, value: unknown) =>
    key === "source" || isBundled(key) ? undefined : value,
  );
}
