// Decodes wasm instructions to redirect their function calls, so that wrappers can restrict a plugin's host calls.
// https://webassembly.github.io/spec/core/binary/instructions.html
import { unsupportedWasm, type WasmCursor } from "./binary.ts";

/** New indices of functions, by their old ones. */
export type FunctionRedirects = ReadonlyMap<number, number>;

/** Reads what follows an opcode. */
type OperandReader = (cursor: WasmCursor, redirects: FunctionRedirects) => unknown;

const range = (first: number, last: number) => Array.from({ length: last - first + 1 }, (_, at) => first + at);

function buildOpcodeTable(
  ...rows: (readonly [OperandReader, readonly number[]])[]
): readonly (OperandReader | undefined)[] {
  const table: OperandReader[] = [];
  for (const [operands, opcodes] of rows) for (const opcode of opcodes) table[opcode] = operands;
  return table;
}

const noOperands: OperandReader = () => undefined;
const oneInteger: OperandReader = (cursor) => cursor.integer();
const twoIntegers: OperandReader = (cursor) => cursor.integer() + cursor.integer();
const fixedBytes = (length: number) => (cursor: WasmCursor) => cursor.bytes(length);

function memoryArgument(cursor: WasmCursor): void {
  const alignment = cursor.integer();
  // A larger value would have flag bits that announce more operands, such as the index of a memory.
  if (alignment > 4) throw unsupportedWasm("alignment", alignment);
  cursor.integer();
}

function blockType(cursor: WasmCursor): void {
  if (cursor.peek() > 0x40 && cursor.peek() < 0x80) cursor.valueType();
  else cursor.integer();
}

function prefixedOpcodes(...rows: Parameters<typeof buildOpcodeTable>): OperandReader {
  const table = buildOpcodeTable(...rows);
  return (cursor, redirects) => {
    const opcode = cursor.integer();
    const operands = table[opcode];
    if (operands === undefined) throw unsupportedWasm("extended instruction", opcode);
    operands(cursor, redirects);
  };
}

const bulk = prefixedOpcodes(
  [noOperands, range(0, 7)],
  [oneInteger, [9, 11, 13, 15, 16, 17]],
  [twoIntegers, [8, 10, 12, 14]],
);
const atomic = prefixedOpcodes([memoryArgument, [0, 1, 2, ...range(0x10, 0x4e)]], [fixedBytes(1), [3]]);
const vector = prefixedOpcodes(
  [memoryArgument, [...range(0, 11), 92, 93]],
  [fixedBytes(16), [12, 13]],
  [fixedBytes(1), range(21, 34)],
  [(cursor) => [memoryArgument(cursor), cursor.byte()], range(84, 91)],
  [noOperands, [...range(14, 20), ...range(35, 83), ...range(94, 0x113)]],
);

function tryTable(cursor: WasmCursor, redirects: FunctionRedirects): void {
  blockType(cursor);
  cursor.list(() => (cursor.byte() < 2 ? twoIntegers : oneInteger)(cursor, redirects));
}

const [end, call, returnCall, functionReference] = [0x0b, 0x10, 0x12, 0xd2];

/** WebAssembly 2.0 with tail calls, atomics and exceptions. An unknown one could hide a call, so it is an error. */
const instructions = buildOpcodeTable(
  [(cursor, redirects) => cursor.replaceIndex(redirects), [call, returnCall, functionReference]],
  [noOperands, [0x00, 0x01, 0x05, 0x0a, end, 0x0f, 0x19, 0x1a, 0x1b, ...range(0x45, 0xc4), 0xd1]],
  [oneInteger, [0x07, 0x08, 0x09, 0x0c, 0x0d, 0x18, ...range(0x20, 0x26), ...range(0x3f, 0x42)]],
  [twoIntegers, [0x11, 0x13]],
  [blockType, [0x02, 0x03, 0x04, 0x06]],
  [tryTable, [0x1f]],
  [(cursor) => [cursor.list(() => cursor.integer()), cursor.integer()], [0x0e]],
  [(cursor) => cursor.list(() => cursor.valueType()), [0x1c]],
  [(cursor) => cursor.valueType(), [0xd0]],
  [memoryArgument, range(0x28, 0x3e)],
  [fixedBytes(4), [0x43]],
  [fixedBytes(8), [0x44]],
  [bulk, [0xfc]],
  [vector, [0xfd]],
  [atomic, [0xfe]],
);

/** Reads one instruction, and replaces the function indices in it. Returns its opcode. */
export function redirectInstruction(cursor: WasmCursor, redirects: FunctionRedirects): number {
  const opcode = cursor.byte();
  const operands = instructions[opcode];
  if (operands === undefined) throw unsupportedWasm("instruction", opcode);
  operands(cursor, redirects);
  return opcode;
}

/** Replaces the function indices in a constant expression, which has no blocks and ends at the first `end`. */
export function redirectConstant(cursor: WasmCursor, redirects: FunctionRedirects): void {
  while (redirectInstruction(cursor, redirects) !== end);
}
