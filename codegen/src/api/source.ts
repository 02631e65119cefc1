// Helpers with which the code generators build TypeScript statements as structures of ts-morph, and print them.
import {
  type ExportDeclarationStructure,
  type ImportDeclarationStructure,
  IndentationText,
  type InterfaceDeclarationStructure,
  Project,
  type PropertySignatureStructure,
  type StatementStructures,
  StructureKind,
  type TypeAliasDeclarationStructure,
  VariableDeclarationKind,
  type VariableStatementStructure,
  type WriterFunction,
} from "ts-morph";
import { docsOf, literal, propertyName } from "./text.ts";

/** A statement of generated code: a structure of ts-morph, or a string for code that no input changes. */
export type SourceStatement = StatementStructures | string;

const project = new Project({
  useInMemoryFileSystem: true,
  skipLoadingLibFiles: true,
  manipulationSettings: { indentationText: IndentationText.TwoSpaces },
});

const header = "// Written by `npm run generate` from the Go API types. Do not edit.";

/** Prints a file. A blank line separates its statements, except between consecutive imports and re-exports. */
export function printSource(statements: readonly SourceStatement[], firstLine = header): string {
  const spaced = statements.flatMap((statement, index): (SourceStatement | WriterFunction)[] =>
    isImportOrReexport(statement) && isImportOrReexport(statements[index - 1])
      ? [statement]
      : [(writer) => writer.blankLineIfLastNot(), statement],
  );
  const source = project.createSourceFile("/printed.ts", { statements: [firstLine, ...spaced] }, { overwrite: true });
  const text = source.getFullText();
  source.forget();
  return text;
}

export const isImportOrReexport = (
  statement: SourceStatement | undefined,
): statement is ImportDeclarationStructure | ExportDeclarationStructure =>
  typeof statement === "object" &&
  (statement.kind === StructureKind.ImportDeclaration || statement.kind === StructureKind.ExportDeclaration);

export const importFrom = (
  moduleSpecifier: string,
  what: Omit<ImportDeclarationStructure, "kind" | "moduleSpecifier">,
): ImportDeclarationStructure => ({ kind: StructureKind.ImportDeclaration, moduleSpecifier, ...what });

export const importTypes = (moduleSpecifier: string, ...namedImports: string[]): SourceStatement =>
  importFrom(moduleSpecifier, { isTypeOnly: true, namedImports });

export const exportFrom = (
  moduleSpecifier: string,
  what: Omit<ExportDeclarationStructure, "kind">,
): SourceStatement => ({
  kind: StructureKind.ExportDeclaration,
  moduleSpecifier,
  ...what,
});

export const typeAlias = (name: string, type: string, doc = ""): TypeAliasDeclarationStructure => ({
  kind: StructureKind.TypeAlias,
  isExported: true,
  name,
  type,
  docs: docsOf(doc),
});

export const constant = (name: string, initializer: string, doc = "", type?: string): VariableStatementStructure => ({
  kind: StructureKind.VariableStatement,
  isExported: true,
  declarationKind: VariableDeclarationKind.Const,
  declarations: [{ name, initializer, ...(type !== undefined && { type }) }],
  docs: docsOf(doc),
});

export const property = (name: string, type: string): PropertySignatureStructure => ({
  kind: StructureKind.PropertySignature,
  isReadonly: true,
  name: propertyName(name),
  type,
});

export const interfaceOf = (
  name: string,
  properties: PropertySignatureStructure[],
  doc = "",
): InterfaceDeclarationStructure => ({
  kind: StructureKind.Interface,
  isExported: true,
  name,
  properties,
  docs: docsOf(doc),
});

export const unionOf = (values: readonly (string | number | boolean)[]): string => values.map(literal).join(" | ");

/** An object or array literal with one member on each line; ts-morph indents them. */
export const multilineLiteral = (open: string, members: readonly string[], close: string): string =>
  [open, ...members.map((member) => `${member},`), close].join("\n");

/**
 * Source text that parses a value from one JSON string. That loads fastest: the compiler sees one token, and JSON.parse
 * is faster than an object literal.
 */
export const jsonParseExpression = (value: unknown): string => `JSON.parse(${literal(JSON.stringify(value))})`;
