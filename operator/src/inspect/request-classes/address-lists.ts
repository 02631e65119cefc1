import type { AddressList, AddressRange } from "../../core/ir/index.ts";
import { everywhere, formatRange, judgeAddressList, type Network } from "../../access/index.ts";
import { refOf } from "../explain/index.ts";
import { any, not, test } from "./condition.ts";
import type { Filter } from "./filters.ts";
import { fingerprint } from "./fingerprint.ts";

const within = (ranges: readonly AddressRange[]) =>
  any(ranges.map((range) => test("client", "range", formatRange(range))));

/** Describes the `rbac` filter of a TCP, TLS or UDP port. */
export function describeAddressList({ origin, ...list }: AddressList, isUdp: boolean, network: Network): Filter {
  const { action, ranges, except } = list;
  const ref = refOf(origin);
  return {
    name: `${ref.kind} ${ref.key} (rbac)`,
    type: "rbac",
    ref,
    id: fingerprint([list]),
    isGuard: true,
    cases: everywhere(judgeAddressList({ origin, ...list }, isUdp, network)),
    admits: { when: any([within(except), action === "allow" ? within(ranges) : not(within(ranges))]), isExact: true },
  };
}
