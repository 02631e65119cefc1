// Finds and verifies the cosign signature beside a module that is a plain file, not an OCI image.
import { once } from "node:events";
import { stat } from "node:fs/promises";
import { extname } from "node:path";
import { Worker } from "node:worker_threads";
import { Semaphore } from "../semaphore.ts";
import { type SignedFile, verifyFileSignature } from "./verify-file.ts";
import type { SignatureVerdict, SignedArtifact } from "./verify.ts";

const suffixes = [".sigstore.json", ".sig"];
/** The largest file that is verified on the main thread. It is hashed in one piece for each key. */
const maxInlineBytes = 1024 * 1024;
/** At most two threads run at once, because each holds a whole file in the memory of this process. */
const threads = new Semaphore(2);

/** `readSibling` reads the file with the module's name plus a suffix, and returns undefined if there is none. */
export const signedFile = (
  path: string,
  name: string,
  readSibling: (suffix: string) => Promise<Buffer | undefined>,
  signal: AbortSignal,
): SignedArtifact => ({
  name,
  locations: suffixes.map(
    (suffix) =>
      async function* (policy) {
        const signature = await readSibling(suffix);
        if (signature === undefined) return;
        const file = { path, signature, policy };
        const isSmall = (await stat(path)).size <= maxInlineBytes;
        yield isSmall ? verifyFileSignature(file) : threads.run(() => verifyInThread(file, signal));
      },
  ),
  advice: `write it to ${name}${suffixes[0]} with cosign sign-blob --bundle`,
});

async function verifyInThread(workerData: SignedFile, signal: AbortSignal): Promise<SignatureVerdict> {
  signal.throwIfAborted();
  const thread = new Worker(new URL(`./file-thread${extname(import.meta.url)}`, import.meta.url), { workerData });
  try {
    const [verdict] = await once(thread, "message", { signal });
    return verdict;
  } finally {
    await thread.terminate();
  }
}
