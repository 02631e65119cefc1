import type { AddressList, AddressRange } from "../../core/ir/index.ts";
import { effectOfAddressList } from "../../filters/index.ts";
import { refOf } from "../explain/index.ts";
import { any, not, test } from "./condition.ts";
import { type Filter, only } from "./filters.ts";
import { fingerprint } from "./fingerprint.ts";

const textOf = ({ address, prefixLength }: AddressRange): string => `${address}/${prefixLength}`;

const within = (ranges: readonly AddressRange[]) => any(ranges.map((range) => test("client", "range", textOf(range))));

/** Describes the `rbac` filter of a TCP, TLS or UDP port. */
export function describeAddressList({ origin, ...list }: AddressList): Filter {
  const { action, ranges, except } = list;
  const ref = refOf(origin);
  return {
    name: `${ref.kind} ${ref.key} (rbac)`,
    type: "rbac",
    ref,
    id: fingerprint([list]),
    isGuard: true,
    cases: only(effectOfAddressList({ origin, ...list })),
    admits: { when: any([within(except), action === "allow" ? within(ranges) : not(within(ranges))]), isExact: true },
  };
}
