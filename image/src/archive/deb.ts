// Debian packages: https://manpages.debian.org/trixie/dpkg-dev/deb.5.en.html
import { spawnSync } from "node:child_process";
import { gunzipSync, zstdDecompressSync } from "node:zlib";
import type { Entry } from "../entry.ts";
import { ImageError, messageOf, NoDebianError } from "../image-error.ts";
import { readTar } from "./tar.ts";

/** The limit for a decompressed member: ten times the largest package in the image. */
const maxOutputLength = 1 << 30;

export type DebianPackage = {
  /** The text of the control file. */
  readonly control: string;
  readonly entries: readonly Entry[];
};

export async function readDeb(bytes: Uint8Array): Promise<DebianPackage> {
  const members = readAr(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength));
  const member = (name: string): Promise<Entry[]> => {
    const found = [...members].find(([key]) => key.startsWith(`${name}.tar`));
    if (found === undefined) throw new ImageError(`a package has no ${name}.tar`);
    return readTar(decompress(...found));
  };
  const control = (await member("control")).find(({ path }) => path === "control");
  if (control?.kind !== "file") throw new ImageError("a package has no control file");
  return { control: Buffer.from(control.content).toString("utf8"), entries: await member("data") };
}

/** The members of an `ar` archive by name. */
function readAr(bytes: Buffer): ReadonlyMap<string, Buffer> {
  if (bytes.toString("latin1", 0, 8) !== "!<arch>\n") throw new ImageError("this is not a Debian package");
  const members = new Map<string, Buffer>();
  for (let at = 8; at + 60 <= bytes.length;) {
    const name = bytes.toString("latin1", at, at + 16).trim();
    const digits = bytes.toString("latin1", at + 48, at + 58).trim();
    const size = Number(digits);
    if (!/^\d+$/.test(digits) || at + 60 + size > bytes.length) throw new ImageError("a package is cut off or damaged");
    members.set(name.replace(/\/$/, ""), bytes.subarray(at + 60, at + 60 + size));
    at += 60 + size + (size % 2);
  }
  return members;
}

function decompress(name: string, bytes: Buffer): Buffer {
  if (name.endsWith(".tar")) return bytes;
  if (name.endsWith(".xz")) return unxz(bytes);
  try {
    if (name.endsWith(".gz")) return gunzipSync(bytes, { maxOutputLength });
    if (name.endsWith(".zst")) return zstdDecompressSync(bytes, { maxOutputLength });
  } catch (error) {
    throw new ImageError(`${name} cannot be decompressed: ${messageOf(error)}`);
  }
  throw new ImageError(`${name} has an unknown compression format`);
}

function unxz(bytes: Buffer): Buffer {
  const { error, status, stdout, stderr } = spawnSync("xz", ["--decompress", "--stdout"], {
    input: bytes,
    maxBuffer: maxOutputLength,
  });
  if (error !== undefined && "code" in error && error.code === "ENOENT")
    throw new NoDebianError("xz, which unpacks Debian's packages, is not in PATH", "Install xz or xz-utils.");
  if (error !== undefined) throw error;
  if (status !== 0) throw new ImageError(`xz: ${stderr.toString("utf8").trim()}`);
  return stdout;
}
