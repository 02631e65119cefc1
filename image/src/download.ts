// Downloads, cached and verified by hash.
import { createHash } from "node:crypto";
import { mkdir, readFile, rename, writeFile } from "node:fs/promises";
import path from "node:path";
import { createHttpClient, expectOk, readLimitedBody } from "../../operator/src/modules/http/index.ts";
import { ImageError, messageOf } from "./image-error.ts";

export type Digest = { readonly algorithm: "sha256" | "sha512"; readonly hex: string };

export const sha256 = (bytes: Uint8Array | string): string => createHash("sha256").update(bytes).digest("hex");

/** Returns the bytes with this hash from the cache, or fetches and caches them. */
export async function cachedDownload(
  folder: string,
  { algorithm, hex }: Digest,
  what: string,
  get: () => Promise<Uint8Array>,
): Promise<Buffer> {
  const file = path.join(folder, `${algorithm}-${hex}`);
  const hasHash = (bytes: Uint8Array) => createHash(algorithm).update(bytes).digest("hex") === hex;
  const known = await readFile(file).catch((error: NodeJS.ErrnoException) => {
    if (error.code === "ENOENT") return undefined;
    throw error;
  });
  if (known !== undefined && hasHash(known)) return known;
  const bytes = await get();
  if (!hasHash(bytes)) throw new ImageError(`${what} does not match its pin: its ${algorithm} is not ${hex}`);
  await mkdir(folder, { recursive: true });
  // Concurrent downloads write separate files, and the last rename wins.
  await writeFile(`${file}.${process.pid}`, bytes);
  await rename(`${file}.${process.pid}`, file);
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

export type Fetched = { readonly kind: "found"; readonly bytes: Uint8Array } | { readonly kind: "missing" };

const timeoutMs = 120_000;
const maxBytes = 1 << 28;

/** Fetches a file by HTTP, through the user's forward proxy if there is one. The caller must verify its hash. */
export async function fetchFile(address: string): Promise<Fetched> {
  const url = new URL(address);
  const insecureHosts = url.protocol === "http:" ? [url.host] : [];
  const client = createHttpClient({
    content: "packages",
    addresses: { allowsLoopback: true },
    insecureHosts,
    stallMs: timeoutMs,
  });
  try {
    const response = await client.get(url, { isPinned: true, signal: AbortSignal.timeout(timeoutMs) });
    if (response.status !== 404)
      return {
        kind: "found",
        bytes: await readLimitedBody(await expectOk(response, url.pathname), maxBytes, url.pathname),
      };
    response.body.destroy();
    return { kind: "missing" };
  } catch (error) {
    throw new ImageError(
      `${url.host} cannot be reached: ${messageOf(error)}. Give another mirror with --mirror, or build on a --base.`,
    );
  }
}
