// Parses and lints a user's Lua script, to find what the sandbox would refuse before Envoy loads it.
import luaparse, { type Chunk, type Expression, type Node } from "luaparse";
import { luaGlobals, luaModules, luaOsFunctions, reservedStatePrefixes } from "../../core/ir/index.ts";
import { memoize, messageOf } from "../../core/lib/index.ts";
import { canonicalHeaderName, type ProtectedHeaders } from "../kit/index.ts";

export type ParsedScript =
  { readonly kind: "parsed"; readonly nodes: readonly Node[] } | { readonly kind: "invalid"; readonly message: string };

/** A script is invalid if Envoy cannot load it, or would never run its refusals, as far as its text shows. */
export function parseScript(source: string): ParsedScript {
  const script = parse(source);
  // The parser reads `load[[…]]()` as two statements if the text has several lines, but not `load[[…]]._()`.
  const isAmbiguous = script.kind === "invalid" && script.message.includes("ambiguous syntax");
  return isAmbiguous ? parse(source.replaceAll(/(?<=\]=*\])(?=[ \t]*\()/g, "._")) : script;
}

function parse(source: string): ParsedScript {
  const nodes: Node[] = [];
  try {
    // Non-ASCII characters become `_`, because LuaJIT treats them as letters and the parser does not.
    const chunk = luaparse.parse(source.replace(/^\uFEFF/, "").replaceAll(/\P{ASCII}/gu, "_"), {
      luaVersion: "LuaJIT",
      comments: false,
      scope: true,
      locations: true,
      onCreateNode: (node) => nodes.push(node),
    });
    const message = findLoadFailure(chunk, nodes) ?? findUncalledRefusal(nodes);
    return message === undefined ? { kind: "parsed", nodes } : { kind: "invalid", message };
  } catch (error) {
    const position =
      error instanceof SyntaxError ? messageOf(error).replace(/^\[(\d+):\d+\]/, "line $1:") : "the script";
    return { kind: "invalid", message: `syntax error in ${position}` };
  }
}

/**
 * The first use of something that the sandbox lacks, if it certainly runs while the script loads. That is so for a
 * simple statement at the top level, before any statement that might end the script.
 */
function findLoadFailure({ body }: Chunk, nodes: readonly Node[]): string | undefined {
  const targets = nodes.flatMap(assignmentTargetsOf);
  const mayRedefine =
    mayDefineAnyGlobal(nodes) ||
    targets.some((target) => /^(?:os|require)$/.test(globalNameOf("base" in target ? target.base : target) ?? ""));
  if (mayRedefine) return undefined;
  const defined = definedGlobalNames(targets);
  const end = body.findIndex(({ type }) => !/^(?:(?:Local|Assignment|Call)Statement|FunctionDeclaration)$/.test(type));
  for (const statement of end === -1 ? body : body.slice(0, end))
    for (const node of alwaysEvaluatedNodes(statement)) {
      const missingFeature = missingFeatureOf(node, defined);
      if (missingFeature !== undefined)
        return `line ${node.loc?.start.line}: ${missingFeature}, so Envoy cannot load the script`;
    }
  return undefined;
}

const mayDefineAnyGlobal = (nodes: readonly Node[]): boolean =>
  nodes.some((node) => /^(?:_G|load|loadstring)$/.test(globalNameOf(node) ?? ""));

/** With a misspelled or local handler, a script loads without an error, and every request passes it. */
const findUncalledRefusal = (nodes: readonly Node[]): string | undefined =>
  definedGlobalNames(nodes.flatMap(assignmentTargetsOf)).has("envoy_on_request") ||
  mayDefineAnyGlobal(nodes) ||
  refusalOf(nodes) === undefined
    ? undefined
    : "the script refuses requests, but Envoy never asks it; define the global function envoy_on_request";

/** The calls and lookups that a statement or an expression makes unconditionally. */
function alwaysEvaluatedNodes(node: Node): readonly Node[] {
  if ("init" in node) return node.init.flatMap(alwaysEvaluatedNodes);
  if (node.type === "CallStatement") return alwaysEvaluatedNodes(node.expression);
  if (node.type === "LogicalExpression") return alwaysEvaluatedNodes(node.left);
  if (node.type === "BinaryExpression") return [node.left, node.right].flatMap(alwaysEvaluatedNodes);
  if (node.type === "TableConstructorExpression")
    return node.fields.flatMap(({ value }) => alwaysEvaluatedNodes(value));
  if (!("base" in node)) return [];
  return [
    ...[node.base, ...(node.type === "CallExpression" ? node.arguments : [])].flatMap(alwaysEvaluatedNodes),
    node,
  ];
}

/** Says what a call or a lookup needs that the sandbox lacks. */
function missingFeatureOf(node: Node, defined: ReadonlySet<string>): string | undefined {
  if (!("base" in node)) return undefined;
  const { base } = node;
  const name = globalNameOf(base);
  if (name !== undefined && !defined.has(name)) return `${name} is not available to extensions`;
  if (
    base.type === "MemberExpression" &&
    globalNameOf(base.base) === "os" &&
    !luaOsFunctions.includes(base.identifier.name)
  )
    return `os.${base.identifier.name} is not available to extensions`;
  const module = name === "require" ? stringLiteralOf(firstArgumentOf(node)) : undefined;
  return module === undefined || luaModules.includes(module)
    ? undefined
    : `module ${module} is not available to extensions`;
}

const definedGlobalNames = (targets: readonly Node[]): ReadonlySet<string> =>
  new Set([...luaGlobals, ...targets.flatMap((target) => globalNameOf(target) ?? [])]);

/** The nodes within a global function. The parser completes its name first, then its body, and then the function. */
function nodesOfFunction(nodes: readonly Node[], global: string): ReadonlySet<Node> {
  const declaration = nodes.findLast(
    (node) => node.type === "FunctionDeclaration" && node.identifier && globalNameOf(node.identifier) === global,
  );
  const [name] = declaration ? assignmentTargetsOf(declaration) : [];
  return new Set(declaration && name ? nodes.slice(nodes.indexOf(name), nodes.indexOf(declaration)) : []);
}

/** How a script is used. `refs` is the name of the field that lists its `clusters`. */
type ScriptUse = { readonly clusters: readonly string[]; readonly refs: string; readonly isGuard: boolean };

/** What will fail or have no effect when the script runs, as far as its text shows. */
export function scriptWarnings(nodes: readonly Node[], { clusters, refs, isGuard }: ScriptUse): readonly string[] {
  const targets = nodes.flatMap(assignmentTargetsOf);
  const defined = definedGlobalNames(targets);
  const constantStringOf = createConstantResolver(nodes, targets);
  const ofResponse = nodesOfFunction(nodes, "envoy_on_response");
  const effect = isGuard ? "a request that reaches this line gets 500" : "the script stops at this line";

  function failureOf(node: Node): string | undefined {
    const name = "base" in node ? globalNameOf(node.base) : undefined;
    if (name !== undefined && !defined.has(name)) return `${name} is not available to extensions`;
    if (node.type === "MemberExpression" && name === "os" && !luaOsFunctions.includes(node.identifier.name))
      return `os.${node.identifier.name} is not available to extensions`;
    const first = constantStringOf(firstArgumentOf(node));
    if (first === undefined) return undefined;
    if (name === "require" && !luaModules.includes(first)) return `module ${first} is not available to extensions`;
    if (calledMethodName(node) === "httpCall" && !clusters.includes(first))
      return `cluster ${first} is not in ${refs}${clusters.length === 0 ? "" : `, which gives ${clusters.join(", ")}`}`;
    const isState = calledMethodName(node) === "set" && calledMethodName(receiverOf(node)) === "filterState";
    return isState && reservedStatePrefixes.some((prefix) => first.startsWith(prefix))
      ? `filter state ${first} is reserved`
      : undefined;
  }

  function warningOf(node: Node): string | undefined {
    const failure = failureOf(node);
    if (failure !== undefined) return `${failure}, so ${effect}`;
    const method = calledMethodName(node);
    const isOfRequest = defined.has("envoy_on_request") && !ofResponse.has(node);
    return isGuard && isOfRequest && (method === "bodyChunks" || method === "trailers")
      ? `${method}() lets the request continue to the backend; call body() to refuse it by its content`
      : undefined;
  }

  const warnings = nodes.flatMap((node) => {
    const warning = warningOf(node);
    return warning === undefined ? [] : [`line ${node.loc?.start.line}: ${warning}`];
  });
  return defined.has("envoy_on_request") || defined.has("envoy_on_response")
    ? [...new Set(warnings)]
    : ["the script defines neither the global function envoy_on_request nor envoy_on_response, so it has no effect"];
}

/** The changes of fixed request headers that a script's text shows. */
export function protectedHeaderWarnings(
  nodes: readonly Node[],
  { names, prefixes }: ProtectedHeaders,
): readonly string[] {
  const constantStringOf = createConstantResolver(nodes, nodes.flatMap(assignmentTargetsOf));
  const inHandler = nodesOfFunction(nodes, "envoy_on_request");
  return nodes.flatMap((node) => {
    if (!/^(?:add|remove|replace)$/.test(calledMethodName(node) ?? "")) return [];
    const header = canonicalHeaderName(constantStringOf(firstArgumentOf(node)) ?? "");
    const isFixed = names.includes(header) || prefixes.some((prefix) => header.startsWith(prefix));
    if (!isFixed || !(inHandler.has(node) || /^:(?!status)/.test(header))) return [];
    return `line ${node.loc?.start.line}: a script cannot change ${header}, so a request that reaches this line gets 500${remediesByHeader.get(header) ?? ""}`;
  });
}

const hostRewriteRemedy = "; use the hostname of a URLRewrite filter";
const remediesByHeader = new Map(
  Object.entries({ ":path": "; set allowPathChange", ":authority": hostRewriteRemedy, host: hostRewriteRemedy }),
);

/**
 * How a script seems to refuse some requests. One that only `throttles` returns no other error than 429. A status that
 * the text does not show counts as a refusal, since scripts often pass on that of an authentication server.
 */
export function refusalOf(nodes: readonly Node[]): "denies" | "throttles" | undefined {
  // The headers of a response also give away a call whose name is misspelled.
  const responds = (node: Node) =>
    (node.type === "MemberExpression" && node.identifier.name === "respond") ||
    (calledMethodName(node) !== undefined && statusIn(firstArgumentOf(node)) !== undefined);
  if (!nodes.some(responds)) return undefined;
  if (nodes.some((node) => "raw" in node && /^["']?40[13]["']?$/.test(node.raw))) return "denies";
  const constantStringOf = createConstantResolver(nodes, nodes.flatMap(assignmentTargetsOf));
  const statuses = nodes
    .flatMap((node) => statusIn(node) ?? [])
    .map((value) => (value.type === "NumericLiteral" ? value.raw : (constantStringOf(value) ?? "")));
  const errors = statuses.filter((status) => !/^[23]\d\d$/.test(status));
  if (statuses.length === 0 || errors.some((status) => status !== "429")) return "denies";
  return errors.length > 0 ? "throttles" : undefined;
}

/** Whether a script answers 401, and so asks for credentials. One that answers only 403 may be a deny list. */
export const asksForCredentials = (lua: { readonly inlineCode: string }): boolean => judgeLogin(lua).asks;

const judgeLogin = memoize(({ inlineCode }: { readonly inlineCode: string }) => {
  if (!/\b401\b/.test(inlineCode)) return { asks: false };
  const script = parseScript(inlineCode);
  if (script.kind === "invalid") return { asks: /\brespond\b/.test(inlineCode) };
  const names401 = script.nodes.some((node) => "raw" in node && /^["']?401["']?$/.test(node.raw));
  return { asks: names401 && refusalOf(script.nodes) !== undefined };
});

/** The value of `:status` in a table of headers. */
const statusIn = (node: Node | undefined): Expression | undefined =>
  node?.type === "TableConstructorExpression"
    ? node.fields.find((field) => field.type === "TableKey" && stringLiteralOf(field.key) === ":status")?.value
    : undefined;

/** What a statement assigns to. */
function assignmentTargetsOf(node: Node): readonly Node[] {
  if (node.type === "AssignmentStatement" || node.type === "LocalStatement") return node.variables;
  return node.type === "FunctionDeclaration" ? [...(node.identifier ? [node.identifier] : []), ...node.parameters] : [];
}

/** The name of a global variable, also in the form `_G.name`. */
function globalNameOf(node: Node): string | undefined {
  if (node.type === "Identifier") return "isLocal" in node && node.isLocal === false ? node.name : undefined;
  const isField = node.type === "MemberExpression" && node.base.type === "Identifier" && node.base.name === "_G";
  return isField ? node.identifier.name : undefined;
}

function firstArgumentOf(node: Node): Expression | undefined {
  if (node.type === "StringCallExpression") return node.argument;
  return node.type === "CallExpression" ? node.arguments[0] : undefined;
}

const calledMember = (node: Node | undefined) =>
  node?.type === "CallExpression" && node.base.type === "MemberExpression" && node.base.indexer === ":"
    ? node.base
    : undefined;

const calledMethodName = (node: Node | undefined): string | undefined => calledMember(node)?.identifier.name;
const receiverOf = (node: Node): Node | undefined => calledMember(node)?.base;

const stringLiteralOf = (node: Node | undefined) =>
  node?.type === "StringLiteral" ? /^["']([^\\]*)["']$/.exec(node.raw)?.[1] : undefined;

/** Returns a reader of the text of a literal without escapes, or of a variable that only ever holds one. */
function createConstantResolver(nodes: readonly Node[], targets: readonly Node[]) {
  const byName = Map.groupBy(targets, (target) => (target.type === "Identifier" ? target.name : ""));
  const values = new Map<Node | undefined, Node | undefined>(
    nodes.flatMap((node) => ("init" in node ? node.variables.map((each, at) => [each, node.init[at]] as const) : [])),
  );
  return (node: Node | undefined): string | undefined => {
    if (node?.type !== "Identifier") return stringLiteralOf(node);
    const assignments = byName.get(node.name);
    return assignments?.length === 1 ? stringLiteralOf(values.get(assignments[0])) : undefined;
  };
}
