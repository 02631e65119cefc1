import { createHash } from "node:crypto";
import { open } from "node:fs/promises";
import { ModuleFault } from "./fault.ts";
import { type HttpResponse, interruptedDownloadFault } from "./http/index.ts";

export type DownloadOptions = {
  readonly path: string;
  readonly maxBytes: number;
  /** The name of the download in messages. */
  readonly what: string;
};

/** Writes a body to a file, which it replaces. Returns its hash as hex digits. */
export async function downloadToFile(
  { body, headers }: HttpResponse,
  { path, maxBytes, what }: DownloadOptions,
): Promise<string> {
  const tooLarge = () => new ModuleFault("TooLarge", `${what} has more than ${maxBytes} bytes`);
  const hash = createHash("sha256");
  const file = await open(path, "w", 0o600);
  let bytes = 0;
  try {
    if (Number(headers["content-length"]) > maxBytes) throw tooLarge();
    for await (const chunk of body) {
      if (!Buffer.isBuffer(chunk)) throw new TypeError("a body of bytes is expected");
      bytes += chunk.length;
      if (bytes > maxBytes) throw tooLarge();
      hash.update(chunk);
      await file.writeFile(chunk);
    }
  } catch (error) {
    body.destroy();
    throw interruptedDownloadFault(error, what);
  } finally {
    await file.close();
  }
  return hash.digest("hex");
}
