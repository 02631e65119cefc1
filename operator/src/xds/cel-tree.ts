// Builds CEL expressions as syntax trees, for the extensions of Envoy that cannot parse their text.
// https://github.com/google/cel-spec/blob/master/proto/cel/expr/syntax.proto
import type { JsonObject } from "@bufbuild/protobuf";

/** Builds a node. `nextId` numbers the nodes of its tree. */
type CelNode = (nextId: () => number) => JsonObject;

export const celString =
  (stringValue: string): CelNode =>
  (nextId) => ({ id: nextId(), constExpr: { stringValue } });

const fieldSelection =
  (testOnly: boolean) =>
  (name: string, field: string): CelNode =>
  (nextId) => ({ id: nextId(), selectExpr: { operand: { id: nextId(), identExpr: { name } }, field, testOnly } });

/** `name.field` */
export const celAttribute = fieldSelection(false);

/** `has(name.field)` */
export const celHas = fieldSelection(true);

/** Calls a function or an operator, such as `_==_`. */
export const celCall =
  (name: string, ...args: readonly CelNode[]): CelNode =>
  (nextId) => ({ id: nextId(), callExpr: { function: name, args: args.map((each) => each(nextId)) } });

/** `target.name(argument)` */
export const celMethod =
  (target: CelNode, name: string, argument: CelNode): CelNode =>
  (nextId) => ({ id: nextId(), callExpr: { target: target(nextId), function: name, args: [argument(nextId)] } });

/** Joins nodes by `||`. The tree is balanced, because protobuf limits the depth of a message. */
export function celOr(nodes: readonly CelNode[]): CelNode {
  if (nodes.length < 2) return nodes[0] ?? ((nextId) => ({ id: nextId(), constExpr: { boolValue: false } }));
  const half = nodes.length >> 1;
  return celCall("_||_", celOr(nodes.slice(0, half)), celOr(nodes.slice(half)));
}

/** The message `CelExpression`, as JSON. */
export function celExpression(root: CelNode): JsonObject {
  let id = 0;
  return { celExprParsed: { expr: root(() => ++id) } };
}
