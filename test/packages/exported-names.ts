// The names that a module exports, types included, read from its source.
import path from "node:path";
import { Node, Project } from "ts-morph";

const project = new Project({ skipLoadingLibFiles: true, skipFileDependencyResolution: true });

export function exportedNames(file: string): readonly string[] {
  return project
    .addSourceFileAtPath(file)
    .getStatements()
    .flatMap((statement) => {
      if (Node.isExportDeclaration(statement)) {
        const namespace = statement.getNamespaceExport();
        if (namespace) return [namespace.getName()];
        if (statement.isNamespaceExport())
          return exportedNames(path.resolve(path.dirname(file), statement.getModuleSpecifierValue() ?? ""));
        return statement.getNamedExports().map((named) => named.getAliasNode()?.getText() ?? named.getName());
      }
      if (!Node.isExportable(statement) || !statement.hasExportKeyword()) return [];
      if (Node.isVariableStatement(statement)) return statement.getDeclarations().map((variable) => variable.getName());
      return Node.hasName(statement) ? [statement.getName()] : [];
    });
}
