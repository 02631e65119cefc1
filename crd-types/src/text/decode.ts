import { isUtf8 } from "node:buffer";

export type Undecodable = { readonly message: string; readonly line?: number };

/**
 * Decodes UTF-8, or UTF-16 with a byte order mark; otherwise returns the error and its line. Strips byte order marks, also at the start of
 * a line in concatenated files. A mark before `---` stays, because kubectl does not split documents there.
 */
export function decode(bytes: Uint8Array): string | Undecodable {
  const text = decodeBytes(bytes);
  return typeof text === "string" && text.includes("\uFEFF") ? text.replaceAll(/^\uFEFF(?!---)/gm, "") : text;
}

/** Replaces invalid bytes by U+FFFD instead of failing: for logs, and for formats that may have any bytes in comments. */
export const decodeLeniently = (bytes: Uint8Array): string => new TextDecoder(encodingOf(bytes)).decode(bytes);

/** The encoding that the byte order mark names; UTF-8 if there is none. */
export function encodingOf([first, second]: Uint8Array): "utf-8" | "utf-16le" | "utf-16be" {
  if (first === 0xff && second === 0xfe) return "utf-16le";
  return first === 0xfe && second === 0xff ? "utf-16be" : "utf-8";
}

function decodeBytes(bytes: Uint8Array): string | Undecodable {
  const encoding = encodingOf(bytes);
  if (encoding !== "utf-8") return decodeWide(bytes, encoding);
  const [first, second] = bytes;
  if (isUtf8(bytes)) {
    // ASCII text in UTF-16 is also valid UTF-8, with NUL as every second character.
    const isWide = (first === 0 && second !== 0) || (second === 0 && first !== 0 && bytes.length > 1);
    return isWide
      ? { message: "the file is UTF-16 without its mark: save it as UTF-8" }
      : new TextDecoder("utf-8").decode(bytes);
  }
  const { line, byte } = findFault(bytes);
  // Invalid UTF-8 is most often Windows-1252 or Latin-1.
  const char = new TextDecoder("windows-1252").decode(Uint8Array.of(byte));
  return {
    line,
    message: `the file is not UTF-8: byte 0x${byte.toString(16)} would be ${char} in Windows-1252; save it as UTF-8`,
  };
}

function decodeWide(bytes: Uint8Array, encoding: "utf-16le" | "utf-16be"): string | Undecodable {
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    return { message: "the file begins as UTF-16 and is not: it may be cut off; save it as UTF-8" };
  }
}

function findFault(bytes: Uint8Array): { readonly line: number; readonly byte: number } {
  let line = 1;
  for (let start = 0; start < bytes.length; line++) {
    const next = bytes.indexOf(10, start);
    const end = next === -1 ? bytes.length : next + 1;
    const text = bytes.subarray(start, end);
    if (!isUtf8(text)) return { line, byte: firstWrong(text) };
    start = end;
  }
  return { line, byte: 0 };
}

/** The first byte of the first sequence that is not valid UTF-8. */
function firstWrong(text: Uint8Array): number {
  const decoder = new TextDecoder("utf-8", { fatal: true });
  let start = 0;
  for (let at = 0; at < text.length; at++) {
    try {
      if (decoder.decode(text.subarray(at, at + 1), { stream: true }) !== "") start = at + 1;
    } catch {
      break;
    }
  }
  return text[start] ?? 0;
}
