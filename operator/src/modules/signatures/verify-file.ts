import { hash } from "node:crypto";
import { readFile } from "node:fs/promises";
import type { SignaturePolicy } from "../types.ts";
import { readDetachedSignature } from "./signature.ts";
import { type SignatureVerdict, verifySignature } from "./verify.ts";

/** A file to verify. `signature` is the content of the signature file beside it. */
export type SignedFile = { readonly path: string; readonly signature: Uint8Array; readonly policy: SignaturePolicy };

export async function verifyFileSignature({ path, signature, policy }: SignedFile): Promise<SignatureVerdict> {
  const file = await readFile(path);
  return verifySignature(
    readDetachedSignature(Buffer.from(signature), file),
    [`sha256:${hash("sha256", file)}`],
    policy,
  );
}
