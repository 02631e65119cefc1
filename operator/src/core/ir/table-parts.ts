// Shards a large route table into 256 parts by a hash of the host, so that a change resends only one part:
// docs/adr/0129-split-route-tables.md

const letters = Array.from({ length: 16 }, (_, index) => String.fromCharCode(0x61 + index));

/** The keys of the parts of a table, `aa` to `pp`. */
export const partKeys: readonly string[] = letters.flatMap((first) => letters.map((second) => first + second));

/**
 * The key of the part that serves a host. It is an FNV-1a hash that ignores letter case, dots and the port. The module
 * in `xds/split` computes the same for each request. Running Envoys keep that module, so the hash must never change.
 */
export function partKeyOf(host: string): string {
  let hash = 0x811c9dc5;
  for (let at = 0; at < host.length && host[at] !== ":"; at++)
    if (host[at] !== ".") hash = Math.imul(hash ^ (host.charCodeAt(at) | 0x20), 0x1000193);
  return `${letters[(hash >>> 16) & 15]}${letters[(hash >>> 24) & 15]}`;
}

/** Whether a virtual host is in every part, since the names that it matches can have any hash. */
export const isInEveryPart = (host: string): boolean => host.startsWith("*");

/** The key of the part with all hosts. While a table must stay whole, this part takes the place of the 256 others. */
export const allHostsPartKey = "all";

const partNameInfix = "+part-";

/** The name in Envoy of a part, which is a route table of its own. `table` is the key of the whole table. */
export const routeTablePartName = (table: string, key: string): string => table + partNameInfix + key;

/** The inverse of `routeTablePartName`. Undefined for the name of a whole table. */
export function parsePartName(name: string): { readonly table: string; readonly key: string } | undefined {
  const at = name.lastIndexOf(partNameInfix);
  return at === -1 ? undefined : { table: name.slice(0, at), key: name.slice(at + partNameInfix.length) };
}
