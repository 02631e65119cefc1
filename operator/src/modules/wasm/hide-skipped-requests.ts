// Envoy creates a plugin's context for each request of the listener, also for those that skip the plugin, such as the
// requests to other teams' Services. It calls the plugin when it logs such a request, and lets it switch to any context
// by its ID. So we rewrite the plugin: it hears of a context only when Envoy gives it the request's headers.
//
// The IDs of the contexts that it knows are a list in a second memory, which its own code cannot reach.
import { type AddedFunction, addFunctions, type ModuleFunctions } from "./add-functions.ts";
import {
  call,
  type Code,
  constant,
  equal,
  forever,
  functionBody,
  get,
  ifSo,
  isZero,
  loadPrivate,
  minus,
  plus,
  returns,
  set,
  storePrivate,
} from "./assembly.ts";

/** Room for a million open requests of one worker. A page takes memory only once it is used. */
const privatePages = 64;

// The private memory starts with two words: the position of the list's last ID, and the parent of the newest context.
// Positions count bytes from the second word, so that 0 means none.
const [lastOffset, parentOffset, listOffset, wordBytes] = [0, 4, 4, 4];
const read = (offset: number): Code => [...constant(0), ...loadPrivate(offset)];
const write = (offset: number, ...value: readonly Code[]): Code => [constant(0), ...value, storePrivate(offset)].flat();
const moveLast = (operator: Code): Code => write(lastOffset, read(lastOffset), constant(wordBytes), operator);

/** The first parameter of each function here is the ID of a context. */
const context = get(0);

const remember: Code = [moveLast(plus), read(lastOffset), context, storePrivate(listOffset)].flat();

/** Moves the last ID to the position that a local holds. */
const forgetAt = (local: number): Code =>
  [get(local), read(lastOffset), loadPrivate(listOffset), storePrivate(listOffset), moveLast(minus)].flat();

/** Returns the position of a context in the list. It searches from the newest. */
const findContext: AddedFunction = {
  parameters: 1,
  results: 1,
  body: functionBody(
    1,
    read(lastOffset),
    set(1),
    forever(
      [get(1), isZero, ifSo(constant(0), returns)].flat(),
      [get(1), loadPrivate(listOffset), context, equal, ifSo(get(1), returns)].flat(),
      [get(1), constant(wordBytes), minus, set(1)].flat(),
    ),
  ),
};

/** The results of proxy-wasm: to go on with a request, that a context may be deleted, and for an unknown context. */
const [proceed, isDone, badArgument] = [0, 1, 2];

function planWrappers({ imports, exports, count }: ModuleFunctions): readonly AddedFunction[] {
  const position: Code = [...context, ...call(count)];
  const returnIfUnknown = (...result: readonly Code[]): Code => [position, isZero, ifSo(...result, returns)].flat();
  /** Calls the plugin's own hook, if it has that. */
  function callHook(name: string, args: readonly Code[], otherwise: Code = []): Code {
    const index = exports.get(`proxy_on_${name}`);
    return index === undefined ? otherwise : [...args.flat(), ...call(index)];
  }
  const hook = (name: string, parameters: number, results: 0 | 1, body: Buffer): AddedFunction => ({
    exportedAs: `proxy_on_${name}`,
    parameters,
    results,
    body,
  });
  const create = (parent: Code): Code => [...remember, ...callHook("context_create", [context, parent])];
  const headerArgs = exports.has("proxy_abi_version_0_1_0") ? [context, get(1)] : [context, get(1), get(2)];
  const switches = imports.flatMap((name, index) => (name === "proxy_set_effective_context" ? index : []));
  return [
    findContext,
    // A context without a parent is the plugin's own. Envoy creates that of a request right before it gives the headers.
    hook("context_create", 2, 0, functionBody(0, write(parentOffset, get(1)), get(1), isZero, ifSo(create(get(1))))),
    hook(
      "request_headers",
      headerArgs.length,
      1,
      functionBody(0, create(read(parentOffset)), callHook("request_headers", headerArgs, constant(proceed))),
    ),
    hook("log", 1, 0, functionBody(0, returnIfUnknown(), callHook("log", [context]))),
    hook(
      "done",
      1,
      1,
      functionBody(0, returnIfUnknown(constant(isDone)), callHook("done", [context], constant(isDone))),
    ),
    hook("delete", 1, 0, functionBody(1, position, set(1), get(1), ifSo(forgetAt(1), callHook("delete", [context])))),
    ...switches.map(
      (index): AddedFunction => ({
        replaces: index,
        parameters: 1,
        results: 1,
        body: functionBody(0, returnIfUnknown(constant(badArgument)), context, call(index)),
      }),
    ),
  ];
}

/** Rewrites an HTTP plugin so that it gets only the requests that it runs for. Throws a `ModuleFault` if it cannot be read. */
export const hideSkippedRequests = (plugin: Buffer): Buffer | undefined =>
  addFunctions(plugin, planWrappers, privatePages);
