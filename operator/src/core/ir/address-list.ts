import type { AddressRange } from "./address-ranges.ts";
import type { Origin } from "./origin.ts";

/** Decides by the client's address who may open a connection or send a datagram. */
export type AddressList = {
  /** The HTTPFilter. */
  readonly origin: Origin;
  /** `allow` admits only the clients in `ranges`, and `deny` only the others. */
  readonly action: "allow" | "deny";
  readonly ranges: readonly AddressRange[];
  /** The clients that are admitted in any case. */
  readonly except: readonly AddressRange[];
};

/** Whether the list admits nobody, as does that of a guard which cannot be enforced. */
export const admitsNobody = ({ action, ranges, except }: AddressList): boolean =>
  action === "allow" && ranges.length + except.length === 0;
