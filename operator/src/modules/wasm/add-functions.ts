// Adds functions to a wasm module, which stand between it and its host: in place of its imports, or of its exports.
// https://webassembly.github.io/spec/core/binary/modules.html
import { encodeBytes, encodeInteger, encodeList, unreadableWasm, unsupportedWasm, WasmCursor } from "./binary.ts";
import { type FunctionRedirects, redirectConstant, redirectInstruction } from "./instructions.ts";

/** Node has this global, but only the compiler's library for browsers declares it. */
declare const WebAssembly: { readonly validate: (module: Uint8Array) => boolean };

const sectionIds = {
  type: 1,
  import: 2,
  function: 3,
  table: 4,
  memory: 5,
  global: 6,
  export: 7,
  start: 8,
  element: 9,
  code: 10,
};
const lastSectionId = 13;
const externalKinds = { function: 0, table: 1, memory: 2, global: 3 };

/** A function whose parameters and results are all `i32`. */
export type AddedFunction = {
  readonly parameters: number;
  readonly results: 0 | 1;
  /** Its locals and code. */
  readonly body: Buffer;
  /** The index of an imported function. The module's own code then calls this one in its place. */
  readonly replaces?: number;
  /** The name under which the host finds it, in place of the module's own function. */
  readonly exportedAs?: string;
};

/** The functions of a module, by their indices. */
export type ModuleFunctions = {
  readonly imports: readonly string[];
  readonly exports: ReadonlyMap<string, number>;
  /** The index of the first added function. */
  readonly count: number;
};

/**
 * Appends the functions that `plan` returns. No other index changes. With `privatePages`, it also appends a memory of
 * that size, with the index 1. Returns undefined if there is no function to add.
 */
export function addFunctions(
  module: Buffer,
  plan: (functions: ModuleFunctions) => readonly AddedFunction[],
  privatePages = 0,
): Buffer | undefined {
  const file = new WasmCursor(module);
  const header = file.bytes(8);
  const sections: { readonly id: number; readonly content: Buffer }[] = [];
  while (!file.isAtEnd) sections.push({ id: file.byte(), content: file.bytes() });
  function entriesOf<T>(sectionId: number, read: (cursor: WasmCursor) => T): T[] {
    const cursor = new WasmCursor(sections.find(({ id }) => id === sectionId)?.content ?? encodeList([]));
    return cursor.list(() => read(cursor));
  }

  const imports = entriesOf(sectionIds.import, readImport);
  const imported = imports.filter(({ kind }) => kind === externalKinds.function).map(({ name }) => name);
  const exports = entriesOf(sectionIds.export, readExport);
  const typeIndices = entriesOf(sectionIds.function, (cursor) => cursor.integer());
  const count = imported.length + typeIndices.length;
  const exported = exports.filter(({ kind }) => kind === externalKinds.function);
  const added = plan({ imports: imported, exports: new Map(exported.map(({ name, index }) => [name, index])), count });
  if (added.length === 0) return undefined;

  const memories = entriesOf(sectionIds.memory, (cursor) => cursor.span(skipLimits));
  // With several memories, a wrapper might check arguments in one while Envoy reads them from another.
  if (imports.filter(({ kind }) => kind === externalKinds.memory).length + memories.length !== 1)
    throw unreadableWasm("it must have exactly one memory");
  if (privatePages > 0) {
    memories.push(Buffer.concat([Buffer.of(1), encodeInteger(privatePages), encodeInteger(privatePages)]));
    if (!sections.some(({ id }) => id === sectionIds.memory)) {
      const next = sections.findIndex(({ id }) => id > sectionIds.memory);
      sections.splice(next, 0, { id: sectionIds.memory, content: encodeList([]) });
    }
  }

  const redirects = new Map(
    added.flatMap(({ replaces }, at) => (replaces === undefined ? [] : [[replaces, count + at]])),
  );
  const types = entriesOf(sectionIds.type, (cursor) => cursor.span(skipFunctionType));
  const bodies = entriesOf(sectionIds.code, (cursor) =>
    redirects.size === 0 ? cursor.bytes() : redirectBody(new WasmCursor(cursor.bytes()), redirects),
  );
  const newExports = added.flatMap(({ exportedAs: name }, at) =>
    name === undefined ? [] : { name, kind: externalKinds.function, index: count + at },
  );
  const keptExports = exports
    .filter(({ name }) => !newExports.some((each) => each.name === name))
    .map((each) =>
      each.kind === externalKinds.function ? { ...each, index: redirects.get(each.index) ?? each.index } : each,
    );
  const extended = new Map([
    [sectionIds.type, [...types, ...added.map(encodeFunctionType)]],
    [sectionIds.function, [...typeIndices, ...added.map((_, at) => types.length + at)].map(encodeInteger)],
    [sectionIds.memory, memories],
    [sectionIds.export, [...keptExports, ...newExports].map(encodeExport)],
    [sectionIds.code, [...bodies, ...added.map(({ body }) => body)].map(encodeBytes)],
  ]);
  const rewritten = sections.flatMap(({ id, content }) => {
    const entries = extended.get(id);
    return [Buffer.of(id), encodeBytes(entries ? encodeList(entries) : redirectSection(id, content, redirects))];
  });
  // An invalid module could refer to what we add, and so get past the checks.
  if (!WebAssembly.validate(module)) throw unreadableWasm("it is not valid");
  return Buffer.concat([header, ...rewritten]);
}

const [functionType, i32] = [0x60, 0x7f];

function skipFunctionType(cursor: WasmCursor): void {
  const form = cursor.byte();
  if (form !== functionType) throw unsupportedWasm("type", form);
  cursor.list(() => cursor.valueType());
  cursor.list(() => cursor.valueType());
}

const encodeFunctionType = ({ parameters, results }: AddedFunction): Buffer =>
  Buffer.concat([
    Buffer.of(functionType),
    ...[parameters, results].map((count) => encodeBytes(Buffer.alloc(count, i32))),
  ]);

type Export = { readonly name: string; readonly kind: number; readonly index: number };

const readExport = (cursor: WasmCursor): Export => ({
  name: cursor.bytes().toString(),
  kind: cursor.byte(),
  index: cursor.integer(),
});

const encodeExport = ({ name, kind, index }: Export): Buffer =>
  Buffer.concat([encodeBytes(Buffer.from(name)), Buffer.of(kind), encodeInteger(index)]);

function readImport(cursor: WasmCursor) {
  cursor.bytes();
  const [name, kind] = [cursor.bytes().toString(), cursor.byte()];
  if (kind === externalKinds.function) cursor.integer();
  else if (kind === externalKinds.table) skipTable(cursor);
  else if (kind === externalKinds.memory) skipLimits(cursor);
  else if (kind === externalKinds.global) skipGlobalType(cursor);
  else throw unsupportedWasm("import", kind);
  return { name, kind };
}

function skipLimits(cursor: WasmCursor): void {
  const flags = cursor.byte();
  if (flags > 3) throw unsupportedWasm("limit", flags);
  cursor.integer();
  if (flags & 1) cursor.integer();
}

/** Rejects a table with an initial value, which could be a function. */
function skipTable(cursor: WasmCursor): void {
  cursor.valueType();
  skipLimits(cursor);
}

function skipGlobalType(cursor: WasmCursor): void {
  cursor.valueType();
  cursor.byte();
}

function redirectBody(cursor: WasmCursor, redirects: FunctionRedirects): Buffer {
  cursor.list(() => [cursor.integer(), cursor.valueType()]);
  while (!cursor.isAtEnd) redirectInstruction(cursor, redirects);
  return cursor.copy();
}

function redirectSection(id: number, content: Buffer, redirects: FunctionRedirects): Buffer {
  if (id > lastSectionId) throw unsupportedWasm("section", id);
  const cursor = new WasmCursor(content);
  if (id === sectionIds.start) cursor.replaceIndex(redirects);
  else if (id === sectionIds.table) cursor.list(() => skipTable(cursor));
  else if (id === sectionIds.global) cursor.list(() => [skipGlobalType(cursor), redirectConstant(cursor, redirects)]);
  else if (id === sectionIds.element) cursor.list(() => redirectElements(cursor, redirects));
  else return content;
  return cursor.copy();
}

function redirectElements(cursor: WasmCursor, redirects: FunctionRedirects): void {
  const flags = cursor.integer();
  if (flags > 7) throw unsupportedWasm("element segment", flags);
  const [hasTable, hasOffset, hasType, hasExpressions] = [flags % 4 === 2, flags % 2 === 0, flags % 4 > 0, flags >= 4];
  if (hasTable) cursor.integer();
  if (hasOffset) redirectConstant(cursor, redirects);
  if (hasType && hasExpressions) cursor.valueType();
  else if (hasType) cursor.byte();
  cursor.list(() => (hasExpressions ? redirectConstant(cursor, redirects) : cursor.replaceIndex(redirects)));
}
