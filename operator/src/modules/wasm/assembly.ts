// The instructions of the functions that we add to wasm plugins. All values are `i32`.
// https://webassembly.github.io/spec/core/binary/instructions.html
import { encodeInteger } from "./binary.ts";

export type Code = readonly number[];

const [i32, noResult, end] = [0x7f, 0x40, 0x0b];

/** The indices of the `locals` follow those of the parameters. */
export const functionBody = (locals: number, ...code: readonly Code[]): Buffer =>
  Buffer.from([...(locals === 0 ? [0] : [1, locals, i32]), ...code.flat(), end]);

export const block = (...code: readonly Code[]): Code => [0x02, noResult, ...code.flat(), end];
/** Repeats the code until it returns. */
export const forever = (...code: readonly Code[]): Code => [0x03, noResult, ...code.flat(), 0x0c, 0, end, 0x00];
/** Runs the code unless the value on the stack is 0. */
export const ifSo = (...code: readonly Code[]): Code => [0x04, noResult, ...code.flat(), end];
/** Leaves the innermost block unless the value on the stack is 0. */
export const breakIf: Code = [0x0d, 0];
export const returns: Code = [0x0f];
export const call = (index: number): Code => [0x10, ...encodeInteger(index)];

export const get = (local: number): Code => [0x20, local];
export const set = (local: number): Code => [0x21, local];
export const constant = (value: number): Code => [0x41, ...encodeInteger(value)];

export const isZero: Code = [0x45];
export const equal: Code = [0x46];
export const notEqual: Code = [0x47];
export const plus: Code = [0x6a];
export const minus: Code = [0x6b];

/** Reads a byte of the plugin's memory, `offset` after the address on the stack. */
export const loadByte = (offset: number): Code => [0x2d, 0, ...encodeInteger(offset)];

/** An aligned word of the memory 1, which the plugin's own code cannot reach. */
const privateWord = (offset: number): Code => [0x42, 1, offset];
export const loadPrivate = (offset: number): Code => [0x28, ...privateWord(offset)];
export const storePrivate = (offset: number): Code => [0x36, ...privateWord(offset)];
