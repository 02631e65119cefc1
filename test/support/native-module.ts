import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { needProgram, skipWithout } from "./needs.ts";

export type NativeModule = { readonly bytes: Buffer; readonly sha256: string };

const sources = {
  http: fileURLToPath(new URL("../../docs/modules/hello.c", import.meta.url)),
  reaching: fileURLToPath(new URL("reaching-module.c", import.meta.url)),
  threaded: fileURLToPath(new URL("threaded-module.c", import.meta.url)),
  refusing: fileURLToPath(new URL("refusing-module.c", import.meta.url)),
  faulty: fileURLToPath(new URL("faulty-module.c", import.meta.url)),
  network: fileURLToPath(new URL("network-module.c", import.meta.url)),
};

export const sha256Of = (bytes: Buffer): string => createHash("sha256").update(bytes).digest("hex");

/** The same file with the `e_machine` of arm64. */
export function forArm64(bytes: Buffer): Buffer {
  const patched = Buffer.from(bytes);
  patched.writeUInt16LE(183, 18);
  return patched;
}

/** Compiles a module for Envoy, with macros that make it another one: `GREETING`, `HEADER`, `ABI`, `NO_ROUTE_CONFIG`. */
export async function buildModule(
  use: keyof typeof sources = "http",
  macros: Readonly<Record<string, string>> = {},
  compiler = "cc",
): Promise<NativeModule> {
  if (process.platform !== "linux") skipWithout("Linux");
  needProgram(compiler);
  const folder = await mkdtemp(join(tmpdir(), "gatewright-module-"));
  try {
    const file = join(folder, "module.so");
    const defines = Object.entries(macros).map(([name, value]) => `-D${name}="${value}"`);
    await promisify(execFile)(compiler, [
      "-std=gnu23",
      "-O2",
      "-shared",
      "-fPIC",
      "-o",
      file,
      ...defines,
      sources[use],
    ]);
    const bytes = await readFile(file);
    return { bytes, sha256: sha256Of(bytes) };
  } finally {
    await rm(folder, { recursive: true });
  }
}

/** The example module, linked to a library or to a version of glibc that no machine has. */
export async function buildUnlinkable(lacking: "library" | "glibc"): Promise<Buffer> {
  const { bytes } = await buildModule();
  const [from, to] = lacking === "library" ? ["libc.so.6", "libq.so.6"] : ["GLIBC_2.", "GLIBC_9."];
  return Buffer.from(bytes.toString("latin1").replaceAll(from, to), "latin1");
}
