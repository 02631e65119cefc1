// Downloads Go for machines that have none, in the same way as Go downloads newer versions of itself: as a module with
// the binaries of one platform. https://go.dev/ref/mod#module-proxy, https://go.dev/doc/toolchain
import { createHash } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { goToolchain } from "../../codegen/src/go/go.ts";
import { zipEntries } from "./unzip.ts";

/** The hashes from sum.golang.org. */
const toolchainHashes: Readonly<Record<string, string>> = {
  "darwin-amd64": "h1:lNZeEEL2d/WCVokXuF1aGUU66U7zkfcDLoxktzPJdQY=",
  "darwin-arm64": "h1:yCdfDZ+GhmDNz9efAMlsprJWmFX/baYtnSkwvgeWipA=",
  "linux-amd64": "h1:r0ub+FnqzZxoWm/dSUOI9DcIqYWn/mNYGFJcv7PyBzs=",
  "linux-arm64": "h1:VY4gDzfxOrsM17J2qtgZgiAIsWhp7XWK1jMfE3kXV0s=",
};

/** Installs Go in a folder and returns the folder of its binaries. */
export async function fetchGo(folder: string): Promise<string> {
  const platform = `${process.platform}-${process.arch === "x64" ? "amd64" : process.arch}`;
  const sum = toolchainHashes[platform];
  if (sum === undefined)
    throw new Error(`Go was not found, and there is no download for ${platform}. Install Go (https://go.dev/dl/).`);
  const name = `v0.0.1-${goToolchain}.${platform}`;
  const url = `${firstGoProxy(process.env["GOPROXY"])}/golang.org/toolchain/@v/${name}.zip`;
  const archive = await download(url);
  if (goModuleHash(archive) !== sum) throw new Error(`${url} does not have the expected hash.`);
  for (const entry of zipEntries(archive)) {
    const file = entry.name.slice(`golang.org/toolchain@${name}/`.length);
    const target = path.join(folder, file);
    mkdirSync(path.dirname(target), { recursive: true });
    // Module archives have no file modes.
    writeFileSync(target, entry.content(), { mode: /^(bin|pkg\/tool)\//.test(file) ? 0o755 : 0o644 });
  }
  return path.join(folder, "bin");
}

/** The first proxy in a GOPROXY list. */
export const firstGoProxy = (list = ""): string =>
  list
    .split(/[,|]/)
    .find((entry) => entry.startsWith("http"))
    ?.replace(/\/$/, "") ?? "https://proxy.golang.org";

async function download(url: string): Promise<Buffer> {
  try {
    const response = await fetch(url);
    if (!response.ok) throw new Error(`status ${response.status}`);
    return Buffer.from(await response.arrayBuffer());
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    throw new Error(`Go was not found, and ${url} cannot be fetched: ${why}. Install Go (https://go.dev/dl/).`, {
      cause: error,
    });
  }
}

/** The hash of a module: https://pkg.go.dev/golang.org/x/mod/sumdb/dirhash#Hash1 */
export function goModuleHash(archive: Buffer): string {
  const lines = [...zipEntries(archive)].map(({ name, content }) => {
    const hash = createHash("sha256").update(content()).digest("hex");
    return { name, line: `${hash}  ${name}\n` };
  });
  lines.sort((left, right) => Buffer.compare(Buffer.from(left.name), Buffer.from(right.name)));
  return `h1:${createHash("sha256")
    .update(lines.map(({ line }) => line).join(""))
    .digest("base64")}`;
}
