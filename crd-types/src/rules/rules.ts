// Evaluates the CEL rules of a CRD (`x-kubernetes-validations`) without a cluster, with the API server's messages.
import { isCelError, isCelList, isCelMap, parse, plan } from "@bufbuild/cel";
import { formatPath, type Path, type Schema } from "../schema/index.ts";
import { environment } from "./environment.ts";
import { calledFunctions, isKnownFunction } from "./functions.ts";
import { celName, compileConverter, type Fields, isFields, type Value } from "./values.ts";

/** https://kubernetes.io/docs/reference/generated/kubernetes-api/v1.33/#validationrule-v1-apiextensions-k8s-io */
type Rule = {
  readonly rule: string;
  readonly message?: string;
  readonly messageExpression?: string;
  readonly fieldPath?: string;
  readonly reason?: string;
};

/** A rule violation, with the API server's message. */
export type RuleProblem = {
  readonly path: Path;
  /** The full message, including the path. */
  readonly message: string;
};

/** `detail` follows the path, as in `spec.ports[0].port: Invalid value: 0: must be …`. */
export const problemAt = (path: Path, detail: string): RuleProblem => ({
  path,
  message: `${formatPath(path)}: ${detail}`,
});

type Expression = (value: Value) => unknown;
type CompiledRule = { readonly rule: Rule; readonly holds: Expression; readonly message: Expression | undefined };

/** Reports the rules that a value violates. `self` is the CEL form of the value, if it was already converted. */
type Checker = (value: unknown, self: Value | undefined, path: Path, report: (problem: RuleProblem) => void) => void;

/** The object must fit the schema. Transition rules (`oldSelf`) are skipped: a file has no previous version. */
export function ruleProblems(schema: Schema, object: Fields): readonly RuleProblem[] {
  const problems: RuleProblem[] = [];
  checkerOf(schema)?.(object, undefined, [], (problem) => problems.push(problem));
  return problems;
}

const checkers = new WeakMap<Schema, { readonly check: Checker | undefined }>();

/** Compiled once for each schema. Undefined if neither the schema nor its children have rules. */
function checkerOf(schema: Schema): Checker | undefined {
  const known = checkers.get(schema);
  if (known !== undefined) return known.check;
  const check = compileChecker(schema);
  checkers.set(schema, { check });
  return check;
}

function compileChecker(schema: Schema): Checker | undefined {
  const sources = rulesOf(schema);
  const members = Object.entries(schema.properties ?? {}).flatMap(([field, member]): Member[] => {
    const check = compileChecker(member);
    return check === undefined ? [] : [{ field, name: celName(field), check }];
  });
  const other =
    typeof schema.additionalProperties === "object" ? compileChecker(schema.additionalProperties) : undefined;
  const item = schema.items === undefined ? undefined : compileChecker(schema.items);
  if (sources.length + members.length === 0 && other === undefined && item === undefined) return undefined;
  // The rules are compiled lazily, because most objects omit most fields that have rules.
  let rules: readonly CompiledRule[] | undefined;
  let converter: ReturnType<typeof compileConverter> | undefined;
  const convert = (value: unknown) => (converter ??= compileConverter(schema))(value);
  const isKnown = (field: string) => Object.hasOwn(schema.properties ?? {}, field);

  const checkValue: Checker = (value, given, path, report) => {
    if (value === undefined || value === null) return;
    rules ??= sources.flatMap(compileRule);
    const self = given ?? (rules.length > 0 ? convert(value) : undefined);
    if (self !== undefined) applyRules(rules, self, value, path, report);
    const inner = (key: string | number) => (self === undefined ? undefined : partOf(self, key));
    if (Array.isArray(value)) {
      if (item === undefined) return;
      for (const [index, each] of value.entries()) item(each, inner(index), [...path, index], report);
    } else if (isFields(value)) {
      for (const { field, name, check } of members)
        if (value[field] !== undefined) check(value[field], inner(name), [...path, field], report);
      if (other === undefined) return;
      for (const field of Object.keys(value))
        if (!isKnown(field))
          other(value[field], inner(field), [...path, field], (problem) => report(atMapKey(path, field, problem)));
    }
  };
  return sources.length === 0 ? checkValue : skippingKnownValues(checkValue);
}

const maxKnownValues = 64;
const maxKnownLength = 512;

/** Remembers the last small values that have passed, since many objects have the same parents, filters and matches. */
function skippingKnownValues(check: Checker): Checker {
  const passed = new Set<string>();
  return (value, self, path, report) => {
    const text = JSON.stringify(value ?? null);
    if (passed.has(text)) return;
    let hasPassed = true;
    check(value, self, path, (problem) => {
      hasPassed = false;
      report(problem);
    });
    if (!hasPassed || text.length > maxKnownLength) return;
    if (passed.size === maxKnownValues) passed.clear();
    passed.add(text);
  };
}

/** Rewrites a problem's message so that the key of a map is in brackets, as the API server writes it for rules. */
function atMapKey(map: Path, key: string, { path, message }: RuleProblem): RuleProblem {
  const rest = message.slice(formatPath([...map, key]).length);
  return { path, message: `${formatPath(map)}[${key}]${rest}` };
}

type Member = { readonly field: string; readonly name: string; readonly check: Checker };

/** Takes a field or an item from a value that is already in CEL form, so that the part need not be converted again. */
const partOf = (self: Value, key: string | number): Value | undefined =>
  isCelMap(self) ? self.get(key) : isCelList(self) ? self.get(Number(key)) : undefined;

const rulesOf = (schema: Schema): readonly Rule[] =>
  (schema["x-kubernetes-validations"] ?? []).filter(
    (rule): rule is Rule => isFields(rule) && typeof rule["rule"] === "string",
  );

function compileRule(rule: Rule): readonly CompiledRule[] {
  if (/\boldSelf\b/.test(rule.rule) || expressionFault(rule.rule) !== undefined) return [];
  const { messageExpression } = rule;
  const hasMessage = messageExpression !== undefined && expressionFault(messageExpression) === undefined;
  const message = hasMessage ? compileExpression(messageExpression) : undefined;
  return [{ rule, holds: compileExpression(rule.rule), message }];
}

/**
 * Lists the rules that are skipped because of their syntax or an unknown function. An API server has more functions, and may reject objects
 * that pass here.
 */
export function uncheckedRules(schema: Schema, path: Path = []): readonly UncheckedRule[] {
  const own = rulesOf(schema).flatMap(({ rule }): UncheckedRule[] => {
    const reason = expressionFault(rule);
    return reason === undefined ? [] : [{ path, rule, reason }];
  });
  const inner: [string, Schema][] = Object.entries(schema.properties ?? {});
  if (schema.items !== undefined) inner.push(["[]", schema.items]);
  if (typeof schema.additionalProperties === "object") inner.push(["*", schema.additionalProperties]);
  return [...own, ...inner.flatMap(([name, member]) => uncheckedRules(member, [...path, name]))];
}

export type UncheckedRule = { readonly path: Path; readonly rule: string; readonly reason: string };

const faults = new Map<string, string | undefined>();

/** Why an expression cannot be evaluated. */
function expressionFault(source: string): string | undefined {
  if (!faults.has(source)) faults.set(source, findFault(source));
  return faults.get(source);
}

function findFault(source: string): string | undefined {
  try {
    const unknown = [...calledFunctions(parseOnce(source))].find((name) => !isKnownFunction(name));
    return unknown === undefined ? undefined : `the function ${unknown} is not known`;
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}

const parsed = new Map<string, ReturnType<typeof parse>>();

/** Parses an expression and caches the result, because parsing dominates the cost of its first evaluation. */
function parseOnce(source: string): ReturnType<typeof parse> {
  const known = parsed.get(source) ?? parse(source);
  parsed.set(source, known);
  return known;
}

/** The compiled expressions by their source, since many places of a schema have the same rules. */
const expressions = new Map<string, Expression>();

function compileExpression(source: string): Expression {
  const known = expressions.get(source);
  if (known !== undefined) return known;
  const evaluate = plan(environment, parseOnce(source));
  const expression: Expression = (self) => evaluate({ self });
  expressions.set(source, expression);
  return expression;
}

function applyRules(
  rules: readonly CompiledRule[],
  self: Value,
  value: unknown,
  path: Path,
  report: (problem: RuleProblem) => void,
): void {
  for (const { rule, holds, message } of rules) {
    const outcome = holds(self);
    if (outcome === true) continue;
    const at = rule.fieldPath === undefined ? path : [...path, ...fieldPathOf(rule.fieldPath)];
    if (isCelError(outcome))
      report(problemAt(at, `Invalid value: ${outcome.message} evaluating rule: ${rule.message ?? rule.rule}`));
    else report(problemAt(at, detailOf(rule, message?.(self), value)));
  }
}

function detailOf(rule: Rule, message: unknown, value: unknown): string {
  const words = typeof message === "string" ? message : (rule.message ?? `failed rule: ${rule.rule}`);
  const shown = typeof value === "object" ? "" : `${JSON.stringify(value)}: `;
  switch (rule.reason) {
    case "FieldValueForbidden":
      return `Forbidden: ${words}`;
    case "FieldValueRequired":
      return `Required value: ${words}`;
    case "FieldValueDuplicate":
      return `Duplicate value: ${shown === "" ? "" : JSON.stringify(value)}`;
    default:
      return `Invalid value: ${shown}${words}`;
  }
}

/** Parses a rule's `fieldPath`: `.a.b` or `.a['b']`. */
const fieldPathOf = (fieldPath: string): Path =>
  [...fieldPath.matchAll(/\.([A-Za-z_]\w*)|\['((?:[^'\\]|\\.)*)'\]/g)].map(([, name, quoted]) => name ?? quoted ?? "");
