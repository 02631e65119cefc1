import type { FormWarning } from "./typed-form.ts";

const message =
  "each IPv6 address is counted separately, but a client can use any address of its network; set ipv6PrefixLength: 64, or 128 to keep counting each address";

/** Warns of a limit by client address that an IPv6 client can evade by changing its address. */
export const ipv6Warnings = (
  field: string,
  keys: { readonly clientAddress?: boolean; readonly ipv6PrefixLength?: number } = {},
): readonly FormWarning[] =>
  keys.clientAddress && keys.ipv6PrefixLength === undefined ? [{ field, rule: "ipv6-prefix", message }] : [];
