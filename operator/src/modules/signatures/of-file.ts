import { once } from "node:events";
import { stat } from "node:fs/promises";
import { extname } from "node:path";
import { Worker } from "node:worker_threads";
import { Semaphore } from "../semaphore.ts";
import { judgeFile, type SignedFile } from "./judge-file.ts";
import type { Signed, Verdict } from "./verify.ts";

const suffixes = [".sigstore.json", ".sig"];
/**
 * The largest file that is verified on the main thread. A larger file would stall the event loop, since it is hashed in
 * one piece for each key.
 */
const maxInlineBytes = 1024 * 1024;
/** At most two threads run at once, because each holds a whole file in the memory of this process. */
const threads = new Semaphore(2);

/**
 * Describes where the signatures of a plain file can be. `readBeside` reads the file that has the module's name plus a
 * suffix, and returns undefined if there is none.
 */
export const signedFile = (
  path: string,
  name: string,
  readBeside: (suffix: string) => Promise<Buffer | undefined>,
  signal: AbortSignal,
): Signed => ({
  name,
  places: suffixes.map(
    (suffix) =>
      async function* (policy) {
        const signature = await readBeside(suffix);
        if (signature === undefined) return;
        const file = { path, signature, policy };
        const isSmall = (await stat(path)).size <= maxInlineBytes;
        yield isSmall ? judgeFile(file) : threads.run(() => judgeInThread(file, signal));
      },
  ),
  advice: `write it to ${name}${suffixes[0]} with cosign sign-blob --bundle`,
});

async function judgeInThread(workerData: SignedFile, signal: AbortSignal): Promise<Verdict> {
  signal.throwIfAborted();
  const thread = new Worker(new URL(`./file-thread${extname(import.meta.url)}`, import.meta.url), { workerData });
  try {
    const [verdict] = await once(thread, "message", { signal });
    return verdict;
  } finally {
    await thread.terminate();
  }
}
