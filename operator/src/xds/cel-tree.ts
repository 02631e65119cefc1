// Builds CEL expressions as syntax trees, for the extensions of Envoy that cannot parse their text.
// https://github.com/google/cel-spec/blob/master/proto/cel/expr/syntax.proto
import type { JsonObject } from "@bufbuild/protobuf";

/** Builds a node. `nextId` numbers the nodes of its tree. */
type Node = (nextId: () => number) => JsonObject;

export const text =
  (stringValue: string): Node =>
  (nextId) => ({ id: nextId(), constExpr: { stringValue } });

const select =
  (testOnly: boolean) =>
  (name: string, field: string): Node =>
  (nextId) => ({ id: nextId(), selectExpr: { operand: { id: nextId(), identExpr: { name } }, field, testOnly } });

/** `name.field` */
export const attribute = select(false);

/** `has(name.field)` */
export const has = select(true);

/** Calls a function or an operator, such as `_==_`. */
export const call =
  (name: string, ...args: readonly Node[]): Node =>
  (nextId) => ({ id: nextId(), callExpr: { function: name, args: args.map((each) => each(nextId)) } });

/** `target.name(argument)` */
export const method =
  (target: Node, name: string, argument: Node): Node =>
  (nextId) => ({ id: nextId(), callExpr: { target: target(nextId), function: name, args: [argument(nextId)] } });

/** Joins nodes by `||`. The tree is balanced, because protobuf limits the depth of a message. */
export function either(nodes: readonly Node[]): Node {
  if (nodes.length < 2) return nodes[0] ?? ((nextId) => ({ id: nextId(), constExpr: { boolValue: false } }));
  const half = nodes.length >> 1;
  return call("_||_", either(nodes.slice(0, half)), either(nodes.slice(half)));
}

/** The message `CelExpression`, as JSON. */
export function parsed(root: Node): JsonObject {
  let id = 0;
  return { celExprParsed: { expr: root(() => ++id) } };
}
