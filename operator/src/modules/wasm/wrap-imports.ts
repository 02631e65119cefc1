// Rewrites a wasm module so that it calls chosen host functions only through wrappers.
// https://webassembly.github.io/spec/core/binary/modules.html
import { encodeBytes, encodeInteger, encodeList, unreadableWasm, unsupportedWasm, WasmCursor } from "./binary.ts";
import { type FunctionRedirects, redirectConstant, redirectInstruction } from "./instructions.ts";

const sectionIds = {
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

/**
 * Appends a wrapper for some imported functions, and points all uses of the import to it. `wrapperOf` returns the
 * wrapper's body. No other index changes. Returns undefined if nothing needs a wrapper.
 */
export function wrapImports(
  module: Buffer,
  wrapperOf: (name: string, index: number) => Buffer | undefined,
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
  const functions = imports.filter(({ kind }) => kind === externalKinds.function);
  const wrappers = functions.flatMap(({ name, type }, index) => {
    const body = wrapperOf(name, index);
    return body === undefined ? [] : { index, type, body };
  });
  if (wrappers.length === 0) return undefined;
  // With several memories, a wrapper might check arguments in one while Envoy reads them from another.
  if (
    imports.filter(({ kind }) => kind === externalKinds.memory).length +
      entriesOf(sectionIds.memory, skipLimits).length !==
    1
  )
    throw unreadableWasm("it must have exactly one memory");

  const types = entriesOf(sectionIds.function, (cursor) => cursor.integer());
  const redirects = new Map(wrappers.map(({ index }, at) => [index, functions.length + types.length + at]));
  const bodies = entriesOf(sectionIds.code, (cursor) => redirectBody(new WasmCursor(cursor.bytes()), redirects));
  const extended = new Map([
    [sectionIds.function, encodeList([...types, ...wrappers.map(({ type }) => type)].map(encodeInteger))],
    [sectionIds.code, encodeList([...bodies, ...wrappers.map(({ body }) => body)].map(encodeBytes))],
  ]);
  const rewritten = sections.flatMap(({ id, content }) => [
    Buffer.of(id),
    encodeBytes(extended.get(id) ?? redirectSection(id, content, redirects)),
  ]);
  return Buffer.concat([header, ...rewritten]);
}

function readImport(cursor: WasmCursor) {
  cursor.bytes();
  const [name, kind] = [cursor.bytes().toString(), cursor.byte()];
  if (kind === externalKinds.function) return { name, kind, type: cursor.integer() };
  if (kind === externalKinds.table) skipTable(cursor);
  else if (kind === externalKinds.memory) skipLimits(cursor);
  else if (kind === externalKinds.global) skipGlobalType(cursor);
  else throw unsupportedWasm("import", kind);
  return { name, kind, type: 0 };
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
  else if (id === sectionIds.export) cursor.list(() => redirectExport(cursor, redirects));
  else if (id === sectionIds.element) cursor.list(() => redirectElements(cursor, redirects));
  else return content;
  return cursor.copy();
}

function redirectExport(cursor: WasmCursor, redirects: FunctionRedirects): void {
  cursor.bytes();
  if (cursor.byte() === externalKinds.function) cursor.replaceIndex(redirects);
  else cursor.integer();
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
