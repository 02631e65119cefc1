// What the packages of a checkout export, as the compiler sees it.
import { existsSync, readdirSync, readFileSync, realpathSync } from "node:fs";
import path from "node:path";
import { Project, ts } from "ts-morph";
import { deprecatedPaths } from "../../../projenrc/released-paths.ts";
import { createShapeReader, isHidden, type Shape, type ShapeId } from "./shape.ts";

/** A class is both. */
export type Export = { readonly value?: ShapeId; readonly type?: ShapeId };
export type Exports = {
  /** By import path and name. A path to a file that is no module has no names. */
  readonly paths: Readonly<Record<string, Readonly<Record<string, Export>>>>;
  readonly shapes: readonly Shape[];
};
export type Manifest = {
  readonly name: string;
  readonly private?: boolean;
  readonly workspaces?: readonly string[];
  readonly bin?: Readonly<Record<string, string>>;
  readonly exports?: Readonly<Record<string, string | { readonly source: string }>>;
};

const manifestOf = (folder: string): Manifest => JSON.parse(readFileSync(path.join(folder, "package.json"), "utf8"));

export const packagesOf = (checkout: string) =>
  (manifestOf(checkout).workspaces ?? [])
    .map((name) => ({ folder: path.join(realpathSync(checkout), name), ...manifestOf(path.join(checkout, name)) }))
    .filter((each) => each.private !== true);

/** Returns the file of each import path. Patterns are expanded; the build leaves out tests and their helpers. */
export function importPathsOf(checkout: string): ReadonlyMap<string, string> {
  const files = new Map<string, string>();
  for (const { folder, name, exports = {} } of packagesOf(checkout))
    for (const [pattern, target] of Object.entries(exports)) {
      // Only our own packages import this path: operator/src/commands/to-typescript/convert.ts.
      if (pattern === "./internal") continue;
      const [start = "", end] = (typeof target === "string" ? target : target.source).split("*");
      const base = path.join(folder, start);
      if (end === undefined) {
        if (existsSync(base)) files.set(path.posix.join(name, pattern), base);
        continue;
      }
      for (const entry of readdirSync(base, { recursive: true, withFileTypes: true })) {
        const file = path.relative(base, path.join(entry.parentPath, entry.name));
        if (!entry.isFile() || !file.endsWith(end) || /(^|\/)testing\/|\.test\.ts$/.test(file)) continue;
        const match = file.slice(0, file.length - end.length);
        files.set(path.posix.join(name, pattern.replace("*", match)), path.join(base, file));
      }
    }
  return files;
}

export function openProject(checkout: string): Project {
  const project = new Project({
    tsConfigFilePath: path.join(checkout, "tsconfig.json"),
    skipAddingFilesFromTsConfig: true,
    compilerOptions: { types: ["node"] },
  });
  for (const file of importPathsOf(checkout).values()) if (file.endsWith(".ts")) project.addSourceFileAtPath(file);
  return project;
}

export function readExports(checkout: string, project = openProject(checkout)): Exports {
  const files = importPathsOf(checkout);
  const program = project.getProgram().compilerObject;
  const checker = program.getTypeChecker();
  const { shapes, read } = createShapeReader(checker);

  function exportsOf(module: ts.Symbol, prefix = ""): [string, Export][] {
    return checker.getExportsOfModule(module).flatMap((exported) => {
      const symbol = exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
      const name = prefix + exported.name;
      if (isHidden(symbol)) return [];
      if (symbol.declarations?.some(ts.isSourceFile)) return exportsOf(symbol, `${name}.`);
      const isValue =
        symbol.flags & ts.SymbolFlags.Value && !exported.declarations?.some(ts.isTypeOnlyExportDeclaration);
      const found = {
        ...(isValue && { value: read(checker.getTypeOfSymbol(symbol)) }),
        ...(symbol.flags & ts.SymbolFlags.Type && { type: read(checker.getDeclaredTypeOfSymbol(symbol)) }),
      };
      return [[name, found]];
    });
  }

  const paths = [...files.keys()].toSorted().map((importPath) => {
    const source = program.getSourceFile(files.get(importPath) ?? "");
    const module = source?.fileName.endsWith(".ts") ? checker.getSymbolAtLocation(source) : undefined;
    return [importPath, Object.fromEntries(module ? exportsOf(module) : [])];
  });
  return { paths: Object.fromEntries(paths), shapes };
}

export const isDeprecated = (importPath: string): boolean =>
  deprecatedPaths.some((each) => importPath === `@gatewright/operator/${each}`);

/** For the record of a new release. The types of these paths gain fields with the operator, which must not become promises. */
export const withoutDeprecatedPaths = ({ paths, shapes }: Exports): Exports => ({
  paths: Object.fromEntries(Object.entries(paths).filter(([importPath]) => !isDeprecated(importPath))),
  shapes,
});
