import { GrowingBuffer } from "../../core/lib/index.ts";

const lineFeed = 0x0a;
/** The longest line that we accept, far larger than any object that an API server stores. */
const maxLineMiB = 64;

/**
 * Splits chunks into lines and keeps an incomplete line for the next call. Throws if a line is longer than any valid
 * one.
 */
export function createLineSplitter(): (chunk: Buffer) => Generator<string, void> {
  const rest = new GrowingBuffer();
  return function* split(chunk) {
    let start = 0;
    for (let end = chunk.indexOf(lineFeed); end !== -1; end = chunk.indexOf(lineFeed, start)) {
      let line = chunk.toString("utf8", start, end);
      if (rest.length > 0) {
        // Decode the line as a whole: a character may be split between chunks.
        rest.append(chunk.subarray(start, end));
        line = rest.bytes().toString();
        rest.clear();
      }
      start = end + 1;
      if (line !== "") yield line;
    }
    rest.append(chunk.subarray(start));
    if (rest.length > maxLineMiB * 2 ** 20) throw new Error(`a line of the response is longer than ${maxLineMiB} MiB`);
  };
}
