import type { AddressRange } from "./address-ranges.ts";
import type { Origin } from "./origin.ts";

/** An IP allowlist or denylist for connections and datagrams. */
export type AddressList = {
  /** The HTTPFilter. */
  readonly origin: Origin;
  /** `allow` admits only the clients in `ranges`, and `deny` only the others. */
  readonly action: "allow" | "deny";
  readonly ranges: readonly AddressRange[];
  /** The clients that are admitted regardless of `action`. */
  readonly except: readonly AddressRange[];
};

/** Whether the list admits nobody, which is how a guard that cannot be enforced fails closed. */
export const admitsNobody = ({ action, ranges, except }: AddressList): boolean =>
  action === "allow" && ranges.length + except.length === 0;
