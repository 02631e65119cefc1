// TypeScript expressions that can be both printed and evaluated. Evaluating one with the real constructs tells whether
// it gives the value that it is meant to stand for.
import { type Fields, isFields, printable } from "../../core/lib/index.ts";

/** A variable of the app, or a member of one. It is a class, so that user data cannot be mistaken for it. */
export class Variable {
  readonly name: string;
  readonly value: unknown;
  readonly member: string | undefined;

  constructor(name: string, value: unknown, member?: string) {
    this.name = name;
    this.value = value;
    this.member = member;
  }

  at(member: string): Variable {
    return new Variable(this.name, Reflect.get(Object(this.value), member), member);
  }
}

/** A call of a function. `callee` is our own text, never a user's. */
export class CallExpression {
  readonly callee: string;
  readonly args: readonly Code[];
  readonly run: (...args: readonly unknown[]) => unknown;

  constructor(callee: string, args: readonly Code[], run: CallExpression["run"]) {
    this.callee = callee;
    this.args = args;
    this.run = run;
  }
}

/** A JSON value, in which any part may be a `Variable` or a `CallExpression`. */
export type Code = unknown;

/** Whether code is an object literal. */
export const isObjectLiteral = (code: Code): code is Fields =>
  isFields(code) && !(code instanceof Variable) && !(code instanceof CallExpression);

/** A copy has the shape of its original, which is much faster than building one from entries. */
export function mapFields(fields: Fields, map: (value: unknown, key: string) => unknown): Fields {
  const copy: Record<string, unknown> = { ...fields };
  for (const key of Object.keys(fields)) copy[key] = map(fields[key], key);
  return copy;
}

export function evaluateCode(code: Code): unknown {
  if (code instanceof Variable) return code.value;
  if (code instanceof CallExpression) return code.run(...code.args.map(evaluateCode));
  if (Array.isArray(code)) return code.map(evaluateCode);
  return isFields(code) ? mapFields(code, evaluateCode) : code;
}

/** The names of the variables and of the imports that code uses. */
export function identifiersIn(code: Code, names = new Set<string>()): ReadonlySet<string> {
  if (code instanceof Variable) return names.add(code.name);
  if (code instanceof CallExpression) names.add(/^(?:new )?(\w+)/.exec(code.callee)?.[1] ?? "");
  if (typeof code === "object" && code !== null)
    for (const part of code instanceof CallExpression ? code.args : Object.values(code)) identifiersIn(part, names);
  return names;
}

const maxWidth = 120;

/** Prints code that begins `used` characters into a line with this indentation. It breaks only what does not fit. */
export function printCode(code: Code, used = 0, indent = ""): string {
  const line = printOnOneLine(code, maxWidth - used - 1);
  if (line !== undefined) return line;
  const inner = `${indent}  `;
  const lines = (open: string, items: readonly string[], close: string) =>
    items.length === 0
      ? open + close
      : `${open}\n${items.map((item) => `${inner}${item},\n`).join("")}${indent}${close}`;
  if (code instanceof CallExpression) {
    const head = `${code.callee}(${code.args
      .slice(0, -1)
      .map((argument) => `${printCode(argument)}, `)
      .join("")}`;
    const last = code.args.at(-1);
    return typeof last === "object" && used + head.length < maxWidth
      ? `${head}${printCode(last, used + head.length + 1, indent)})`
      : lines(
          `${code.callee}(`,
          code.args.map((argument) => printCode(argument, inner.length, inner)),
          ")",
        );
  }
  if (Array.isArray(code))
    return lines(
      "[",
      code.map((item) => printCode(item, inner.length, inner)),
      "]",
    );
  if (isMultilineText(code)) return `${lines("[", code.split("\n").map(quoted), "]")}.join("\\n")`;
  if (!isObjectLiteral(code)) return printScalar(code);
  const members = Object.entries(code).map(([key, value]) => {
    const head = `${printKey(key)}: `;
    return head + printCode(value, inner.length + head.length, inner);
  });
  return lines("{", members, "}");
}

/** Prints code in at most `room` characters of one line, or returns undefined. */
function printOnOneLine(code: Code, room: number): string | undefined {
  const joined = (open: string, parts: readonly Code[], close: string, keys?: readonly string[]) => {
    let text = open;
    for (const [index, part] of parts.entries()) {
      text += (index === 0 ? "" : ", ") + (keys ? `${printKey(keys[index] ?? "")}: ` : "");
      const printed = printOnOneLine(part, room - text.length - close.length);
      if (printed === undefined) return undefined;
      text += printed;
    }
    return text + close;
  };
  if (room <= 0) return undefined;
  if (code instanceof CallExpression) return joined(`${code.callee}(`, code.args, ")");
  if (Array.isArray(code)) return joined("[", code, "]");
  if (isObjectLiteral(code)) {
    const keys = Object.keys(code);
    return keys.length === 0 ? "{}" : joined("{ ", Object.values(code), " }", keys);
  }
  const text = printScalar(code);
  return text.length > room || isMultilineText(code) ? undefined : text;
}

function printScalar(code: Code): string {
  if (code instanceof Variable) return code.member === undefined ? code.name : `${code.name}.${code.member}`;
  return typeof code === "string" ? quoted(code) : String(code);
}

/**
 * Such text is printed as a list of quoted lines. In a template literal, a user's line could be interpreted as code.
 */
const isMultilineText = (code: Code): code is string => typeof code === "string" && code.trimEnd().includes("\n");

const quoted = (text: string): string => printable(JSON.stringify(text));

/** In an object literal, only a computed key `__proto__` is a field. A plain one sets the prototype. */
const printKey = (key: string): string =>
  key === "__proto__" ? '["__proto__"]' : /^[A-Za-z_]\w*$/.test(key) ? key : quoted(key);
