import type { AddressList, AddressRange } from "../../core/ir/index.ts";
import { refOf } from "../explain/index.ts";
import { any, not, test } from "./condition.ts";
import { type Filter, only } from "./filters.ts";
import { fingerprint } from "./fingerprint.ts";
import { isWide } from "./rbac.ts";

const textOf = ({ address, prefixLength }: AddressRange): string => `${address}/${prefixLength}`;

const within = (ranges: readonly AddressRange[]) => any(ranges.map((range) => test("client", "range", textOf(range))));

/** Describes the `rbac` filter of a TCP, TLS or UDP port. It keeps strangers out if it admits only narrow ranges. */
export function describeAddressList({ origin, ...list }: AddressList): Filter {
  const { action, ranges, except } = list;
  const ref = refOf(origin);
  const isForFew =
    action === "allow"
      ? !ranges.map(textOf).some(isWide)
      : ranges.filter(({ prefixLength }) => prefixLength === 0).length === 2;
  return {
    name: `${ref.kind} ${ref.key} (rbac)`,
    type: "rbac",
    ref,
    id: fingerprint([list]),
    isGuard: true,
    cases: only(isForFew && !except.map(textOf).some(isWide) ? "guards" : "restricts"),
    admits: { when: any([within(except), action === "allow" ? within(ranges) : not(within(ranges))]), isExact: true },
  };
}
