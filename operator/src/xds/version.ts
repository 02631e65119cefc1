import { hash } from "node:crypto";

/**
 * An 11-character content hash: 66 bits of SHA-256. It takes 2 µs for a virtual host and needs no library. The hash is
 * cryptographic, so that nobody can craft an edit that keeps the old version and so is never sent to Envoy.
 */
export const contentVersion = (content: string | Uint8Array): string =>
  hash("sha256", content, "base64url").slice(0, 11);
