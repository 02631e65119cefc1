import { hash } from "node:crypto";
import { readFile } from "node:fs/promises";
import type { SignaturePolicy } from "../types.ts";
import { readDetached } from "./signature.ts";
import { judge, type Verdict } from "./verify.ts";

/** A file to verify. `signature` is the content of the signature file beside it. */
export type SignedFile = { readonly path: string; readonly signature: Uint8Array; readonly policy: SignaturePolicy };

export async function judgeFile({ path, signature, policy }: SignedFile): Promise<Verdict> {
  const file = await readFile(path);
  return judge(readDetached(Buffer.from(signature), file), [`sha256:${hash("sha256", file)}`], policy);
}
