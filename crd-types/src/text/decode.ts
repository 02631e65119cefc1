import { isUtf8 } from "node:buffer";
import { legacyHookDecode } from "@exodus/bytes/encoding-lite.js";

export type Undecodable = { readonly message: string; readonly line: number };

/**
 * Decodes UTF-8, or what a byte order mark names: https://encoding.spec.whatwg.org/#decode
 * Invalid bytes become U+FFFD, which suits formats that may have any bytes in comments.
 */
export const decodeLeniently = (bytes: Uint8Array): string => legacyHookDecode(bytes);

/** Decodes a file, and refuses it if characters are lost. */
export function decode(bytes: Uint8Array): string | Undecodable {
  const text = decodeLeniently(bytes);
  // In valid UTF-8, U+FFFD is the author's own. But UTF-16 without a mark can be valid too, with NUL beside each letter.
  const faultAt = text.search(isUtf8(bytes) ? /^.?\0/s : /\uFFFD/);
  if (faultAt === -1) return text;
  return {
    message: "the file is not UTF-8, or UTF-16 with a byte order mark: save it as UTF-8",
    line: text.slice(0, faultAt).split("\n").length,
  };
}
