// No name becomes public by accident: docs/contributing/release.md#what-a-release-promises
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import path from "node:path";
import { ts } from "ts-morph";
import { isOfOperator } from "./breaks.ts";
import { newestChanges } from "./changelog.ts";
import { importPathsOf } from "./exports.ts";
import { fixedAt, readRecord, readRecords } from "./records.ts";

const root = path.resolve(import.meta.dirname, "../../..");
const isGenerated = (file: string) => path.relative(root, file).includes("/src/generated/");

function namesOf(statement: ts.Statement): readonly string[] {
  if (ts.isExportAssignment(statement)) return ["default"];
  if (ts.isExportDeclaration(statement)) {
    const list = statement.exportClause;
    return list && ts.isNamedExports(list) ? list.elements.map(({ name }) => name.text) : [];
  }
  const modifiers = ts.canHaveModifiers(statement) ? ts.getModifiers(statement) : [];
  if (!modifiers?.some(({ kind }) => kind === ts.SyntaxKind.ExportKeyword)) return [];
  const declarations = ts.isVariableStatement(statement)
    ? statement.declarationList.declarations
    : [statement as ts.DeclarationStatement];
  return declarations.map(({ name }) => name?.getText() ?? "default");
}

/** The files of which a statement exports everything. */
function followedBy(statement: ts.Statement): readonly string[] {
  if (!ts.isExportDeclaration(statement) || (statement.exportClause && ts.isNamedExports(statement.exportClause)))
    return [];
  const { text } = statement.moduleSpecifier as ts.StringLiteral;
  return [path.resolve(statement.getSourceFile().fileName, "..", text)];
}

const readLists = () =>
  [...importPathsOf(root)]
    .filter(([, file]) => file.endsWith(".ts") && !isGenerated(file))
    .map(([importPath, file]) => {
      const { statements } = ts.createSourceFile(file, readFileSync(file, "utf8"), ts.ScriptTarget.Latest, true);
      return { importPath, file, names: statements.flatMap(namesOf), followed: statements.flatMap(followedBy) };
    });

describe("the import paths of today's packages", () => {
  let lists: ReturnType<typeof readLists>;
  before(() => (lists = readLists()));

  it("list their names, so that a new export of a folder reaches no package", () => {
    const isListed = (file: string) => isGenerated(file) || lists.some((list) => list.file === file);
    const open = lists.flatMap(({ importPath, followed }) => (followed.every(isListed) ? [] : importPath));
    assert.deepEqual(open, [], `Replace "export *" by a list of names in ${open.join(", ")}`);
  });

  it("give the operator no new path and no new name", () => {
    const { paths } = readRecord(fixedAt);
    const newPaths = [...importPathsOf(root).keys()].filter((each) => isOfOperator(each) && !(each in paths));
    const newNames = lists
      .filter(({ importPath }) => isOfOperator(importPath))
      .flatMap(({ importPath, names }) =>
        names.filter((name) => !Object.hasOwn(paths[importPath] ?? {}, name)).map((name) => `${importPath}: ${name}`),
      );
    const added = [...newPaths, ...newNames];
    assert.deepEqual(added, [], `The operator's lists are fixed. Remove ${added.join(", ")}`);
  });

  it("give another package a new name only if the changelog announces it", () => {
    const paths = readRecords().at(-1)?.paths ?? {};
    const { text } = newestChanges(root);
    const silent = lists
      .filter(({ importPath }) => !isOfOperator(importPath))
      .flatMap(({ importPath, names }) =>
        names
          .filter((name) => !Object.hasOwn(paths[importPath] ?? {}, name) && !text.includes(`\`${name}\``))
          .map((name) => `${importPath}: ${name}`),
      );
    assert.deepEqual(silent, [], `Remove these, or name them in the top section of CHANGELOG.md: ${silent.join(", ")}`);
  });
});
