// Builds the `.so` files of our dynamic module that hashes a request's host into a header. By this SRDS key, Envoy
// selects the part of a split route table.
import { arm64Listing, x64Listing } from "./key-code.ts";
import { buildSharedObject, codeBytes, type ElfMachine, importsOffset } from "./shared-object.ts";

/** The module replaces whatever a client has sent in this header. The listings state its length. */
export const keyHeader = "x-gatewright-part";

/** A running Envoy never loads a file again, so a module with other code needs another name. */
export const keyModuleName = "gatewright-part-key-1";

/** The offsets from the start of the code at which the listings expect their data. */
export const addresses = { version: 0x200, authority: 0x210, header: 0x220, imports: importsOffset } as const;

const abiSymbolPrefix = "envoy_dynamic_module_";
const imports = ["get_header_value", "set_header"].map(
  (name) => `${abiSymbolPrefix}callback_early_header_mutation_${name}`,
);

/** Reads the bytes of a listing, and the offsets of the functions that Envoy calls. */
export function parseListing(listing: string) {
  const exports = new Map<string, number>();
  let hex = "";
  for (const [, label, bytes = ""] of listing.matchAll(/^(?:(on_\w+):| {2}([0-9a-f]+) )/gm)) {
    if (label !== undefined) exports.set(abiSymbolPrefix + label, hex.length / 2);
    hex += bytes;
  }
  return { instructions: Buffer.from(hex, "hex"), exports };
}

function buildModule(processor: ElfMachine, listing: string): Buffer {
  const { instructions, exports } = parseListing(listing);
  const code = Buffer.concat([instructions], codeBytes);
  code.write("v0.2.0", addresses.version);
  code.write(":authority", addresses.authority);
  code.write(keyHeader, addresses.header);
  return buildSharedObject(processor, { code, exports, imports });
}

const fileName = (platform: string): string => `${keyModuleName}.${platform}.so`;

/**
 * The path that Envoy opens. The dynamic linker replaces `$PLATFORM` by its name for the processor, so one
 * configuration serves Envoys on all processors: https://man7.org/linux/man-pages/man8/ld.so.8.html
 */
export const keyModulePath = (folder: string): string => `${folder}/${fileName("$PLATFORM")}`;

/** The files that the folder must have, by name. Depending on its version and the processor, glibc has three names for x86-64. */
export function keyModuleFiles(): ReadonlyMap<string, Buffer> {
  const x64 = buildModule({ machine: 62, globalData: 6 }, x64Listing);
  const arm64 = buildModule({ machine: 183, globalData: 1025 }, arm64Listing);
  return new Map([
    ...["x86_64", "haswell", "xeon_phi"].map((platform) => [fileName(platform), x64] as const),
    [fileName("aarch64"), arm64],
  ]);
}
