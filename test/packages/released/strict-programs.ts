// For each release, a strict program that reads and writes each type that the release exported. The compiler judges it.
import path from "node:path";
import { type Project, ts } from "ts-morph";
import { isOfOperator } from "./breaks.ts";
import { type Exports, importPathsOf, isDeprecated } from "./exports.ts";
import type { ObjectShape, Shape, ShapeId, Slot } from "./shape.ts";

type Use = "read" | "write";

/** Gives a member the presence that today's type has, where two releases disagree. Undefined keeps the record's. */
export type Settle = (owner: ObjectShape, member: string) => "optional" | "required" | undefined;

/** Declares what a program of the release expects of a shape when it reads a value, and what it passes when it writes one. */
function createDeclarations(shapes: readonly Shape[], settle: Settle) {
  const declared = new Map<string, string>();
  const isUndefined = (id: ShapeId) => shapes[id]?.kind === "primitive" && shapes[id].name === "undefined";

  function nameOf(id: ShapeId, use: Use): string {
    const name = `${use}${id}`;
    if (!declared.has(name)) {
      declared.set(name, "");
      declared.set(name, textOf(shapes[id] ?? { kind: "open" }, use));
    }
    return name;
  }

  function textOf(shape: Shape, use: Use): string {
    const anything = use === "read" ? "unknown" : "any";
    switch (shape.kind) {
      case "open":
      case "foreign":
        return anything;
      // A program that reads an enum must expect new values.
      case "primitive":
        return use === "read" ? shape.name : shape.only === "a brand" ? "any" : (shape.only ?? shape.name);
      case "list":
        return `${use === "read" ? "readonly " : ""}${nameOf(shape.item, use)}[]`;
      case "union":
        return unionOf(shape.members, use);
      case "object":
        return shape.calls || shape.constructors || "0" in shape.members ? anything : objectOf(shape, use);
    }
  }

  function unionOf(members: readonly ShapeId[], use: Use): string {
    // So must one that reads a union of objects.
    if (use === "read" && members.filter((id) => shapes[id]?.kind === "object").length > 1)
      return members.some(isUndefined) ? "unknown" : "{} | null";
    return members.map((id) => nameOf(id, use)).join(" | ") || (use === "read" ? "unknown" : "never");
  }

  function memberOf(owner: ObjectShape, name: string, { shape, optional }: Slot, use: Use): string {
    const isOptional = (settle(owner, name) ?? (optional && "optional")) === "optional";
    const type = shapes[shape];
    const cases = type?.kind === "union" ? type.members : [shape];
    const text =
      optional && use === "write"
        ? unionOf(
            cases.filter((id) => !isUndefined(id)),
            use,
          )
        : nameOf(shape, use);
    return `${JSON.stringify(name)}${isOptional ? "?" : ""}: ${text}${isOptional && use === "read" ? " | undefined" : ""}`;
  }

  function objectOf(shape: ObjectShape, use: Use): string {
    const members = Object.entries(shape.members);
    if (members.some(([name]) => name.startsWith("__@"))) return use === "read" ? "unknown" : "any";
    if (members.length === 0 && shape.index !== undefined) return `{ [key: string]: ${nameOf(shape.index, use)} }`;
    return `{ ${members.map(([name, slot]) => memberOf(shape, name, slot, use)).join("; ")} }`;
  }

  return { nameOf, lines: () => [...declared].map(([name, text]) => `type ${name} = ${text};`) };
}

/** The compiler cannot name a generic type without its arguments, and the records have none. */
const lacksArguments = [2314, 2707];

/**
 * Adds the program of a release to the project of today's sources. The result compiles it, and returns the errors.
 * Envoy's messages are left out: they are many, and change only with Envoy.
 */
export function addProgram(
  project: Project,
  checkout: string,
  name: string,
  released: Exports,
  settle: Settle = () => undefined,
) {
  const files = importPathsOf(checkout);
  const { nameOf, lines } = createDeclarations(released.shapes, settle);
  const statements = Object.entries(released.paths).flatMap(([importPath, names]) => {
    const file = files.get(importPath);
    if (file === undefined || isDeprecated(importPath) || importPath.includes("/proto/")) return [];
    return Object.entries(names).flatMap(([exported, { type, value }]) => {
      if (type === undefined) return [];
      const today = `import(${JSON.stringify(file)}).${exported}`;
      const label = `${importPath}: ${exported}`;
      // What constructs take is for writing: its fields take more with each release, such as a Duration for a string.
      const isRead = !(importPath.startsWith("@gatewright/constructs") && takesMore.test(exported));
      // Programs get the instances of classes, and the operator's values, only from the packages.
      const isWritten = value === undefined && !isOfOperator(importPath);
      return [
        ...(isRead ? [{ label: `${label}, read`, text: `(value: ${today}): ${nameOf(type, "read")} => value;` }] : []),
        ...(isWritten
          ? [{ label: `${label}, written`, text: `(value: ${nameOf(type, "write")}): ${today} => value;` }]
          : []),
      ];
    });
  });
  const text = [...statements.map((each) => each.text), ...lines(), "export {};"].join("\n");
  const source = project.createSourceFile(path.join(checkout, `program-of-${name}.ts`), text, { overwrite: true });
  return (): readonly string[] =>
    project
      .getProgram()
      .compilerObject.getSemanticDiagnostics(source.compilerNode)
      .filter(({ code }) => !lacksArguments.includes(code))
      .map(({ start = 0, messageText }) => {
        const { line } = source.compilerNode.getLineAndCharacterOfPosition(start);
        const reasons = ts.flattenDiagnosticMessageText(messageText, "\n").split("\n");
        return `${statements[line]?.label ?? "the program"}: ${reasons
          .slice(-3)
          .map((each) => each.trim())
          .join(" ")}`;
      });
}

const takesMore = /(Options|Input|Rule)$/;
