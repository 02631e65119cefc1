// Warns of rate limits by client address without `ipv6PrefixLength`, which an IPv6 client can evade by changing its
// address: docs/reference/rate-limits.md.
import type { Reporter } from "./reporter.ts";
import type { Translated } from "./translate.ts";

export function tellLimitsByAddress({ store, filters }: Translated, reporter: Reporter): void {
  for (const key of store.objects.HTTPFilter.keys()) {
    if (filters.get(key)?.kind !== "valid") continue;
    const { localRateLimit: local, globalRateLimit: global } = store.objects.HTTPFilter.get(key)?.spec ?? {};
    const byAddress = {
      "localRateLimit.perClient": local?.perClient,
      "localRateLimit.keys": local?.keys?.clientAddress ? local.keys : undefined,
      "globalRateLimit.keys": global?.keys?.clientAddress ? global.keys : undefined,
    };
    for (const [field, stated] of Object.entries(byAddress))
      if (stated !== undefined && stated.ipv6PrefixLength === undefined)
        reporter.tell({
          kind: "HTTPFilter",
          key,
          field: `spec.${field}`,
          severity: "warning",
          rule: "ipv6-prefix",
          message: "each IPv6 address has a count of its own, and a client can use any address of its network",
          hint: "set ipv6PrefixLength: 64, or 128 to keep a count for each address",
        });
  }
}
