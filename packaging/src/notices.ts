// Writes the licence notices of the third-party packages whose code is in our esbuild bundles.
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";

const noticesFile = "THIRD-PARTY-NOTICES";

/** The part of esbuild's metafile that says which files are in the bundle. Paths are relative to the package. */
export type Bundle = { readonly outputs: Readonly<Record<string, Output>> };

type Output = {
  readonly inputs: Readonly<Record<string, { bytesInOutput: number }>>;
  readonly imports: readonly { readonly path: string; readonly external?: boolean }[];
};

const apacheLicence = path.resolve(import.meta.dirname, "../../LICENSE");
const read = (...parts: readonly string[]) => readFileSync(path.join(...parts), "utf8").trim();

/** The third-party files in the bundles of the package in `folder`, by the folder of their own package. */
export function bundledFilesByPackage(folder: string, bundles: readonly Bundle[]): ReadonlyMap<string, string[]> {
  const files = bundles
    .flatMap(({ outputs }) => Object.values(outputs))
    .flatMap(({ inputs }) => Object.entries(inputs))
    .flatMap(([file, { bytesInOutput }]) => (bytesInOutput > 0 ? [path.resolve(folder, file)] : []));
  const byPackage = Map.groupBy(files.toSorted(), (file) => /^.*\/node_modules\/(@[^/]+\/)?[^/]+/.exec(file)?.[0]);
  return new Map(
    [...byPackage].flatMap(([packageFolder, bundled]) =>
      packageFolder === undefined ? [] : [[packageFolder, bundled] as const],
    ),
  );
}

/** Writes the notices of the bundles of the package in `folder` to its `dist`. Throws if one of them is missing. */
export function writeNotices(folder: string, bundles: readonly Bundle[]): void {
  const notices = [...bundledFilesByPackage(folder, bundles)].map(([packageFolder, bundled]) =>
    noticeOf(packageFolder, bundled),
  );
  const head = "The bundled files of this package contain code of the following packages.";
  writeFileSync(path.join(folder, "dist", noticesFile), `${[head, ...notices].join(`\n\n${"=".repeat(78)}\n`)}\n`);
}

function noticeOf(packageFolder: string, bundled: readonly string[]): string {
  const { name, version, license = "see below" } = JSON.parse(read(packageFolder, "package.json"));
  const licenceFiles = readdirSync(packageFolder).filter((file) =>
    /^(licen[cs]e|copying|notice|copyrightnotice)/i.test(file),
  );
  const texts =
    licenceFiles.length > 0 ? licenceFiles.map((file) => read(packageFolder, file)) : copyrightHeadersOf(bundled);
  if (texts.length === 0) throw new Error(`${name} ${version} is bundled, but has neither a licence file nor a header`);
  if (licenceFiles.length === 0 && license.includes("Apache-2.0")) texts.push(read(apacheLicence));
  return [`${name} ${version} (${license})`, ...texts].join("\n\n");
}

/** The copyright notices at the top of these files. Some packages state their licence only there. */
const copyrightHeadersOf = (files: readonly string[]): string[] => [
  ...new Set(
    files.flatMap((file) => {
      const header = /^(?:\/\/.*\n)+|^\/\*[^]*?\*\//m.exec(read(file))?.[0] ?? "";
      return /copyright/i.test(header) ? [header.trim()] : [];
    }),
  ),
];
