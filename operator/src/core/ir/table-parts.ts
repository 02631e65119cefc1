// Shards a large route table into parts by a hash of the host, so that a change resends only one part:
// docs/adr/0129-split-route-tables.md

export type PartCount = 16 | 256;

const letters = Array.from({ length: 16 }, (_, index) => String.fromCharCode(0x61 + index));

/** The keys of a table's parts: `a` to `p`, or `aa` to `pp`. */
export const partKeys: Readonly<Record<PartCount, readonly string[]>> = {
  16: letters,
  256: letters.flatMap((first) => letters.map((second) => first + second)),
};

/** The two-letter keys of the hosts that the part with this key has. */
export const keysInPart = (key: string): readonly string[] => partKeys[256].filter((each) => each.startsWith(key));

/**
 * The key of the part that serves a host. It is an FNV-1a hash that ignores letter case, dots and the port. The module
 * in `xds/split` computes the same for each request. Running Envoys keep that module, so the hash must never change.
 */
export function partKeyOf(host: string, parts: PartCount = 256): string {
  let hash = 0x811c9dc5;
  for (let at = 0; at < host.length && host[at] !== ":"; at++)
    if (host[at] !== ".") hash = Math.imul(hash ^ (host.charCodeAt(at) | 0x20), 0x1000193);
  return `${letters[(hash >>> 16) & 15]}${parts === 256 ? letters[(hash >>> 24) & 15] : ""}`;
}

/** Whether a virtual host is in every part, since the names that it matches can have any hash. */
export const isInEveryPart = (host: string): boolean => host.startsWith("*");
