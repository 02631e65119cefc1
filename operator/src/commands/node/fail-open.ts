// The rules that let connections bypass an Envoy that is gone. Missing renewals cannot show that, because a stalled
// process renews no rules either. But a connection to the capture port is refused only if Envoy is gone:
// docs/adr/0068-hung-and-stalled-processes.md
import type { Capture } from "./captures.ts";
import { addSet, elementOf, type Family, openTimeout, replaceElements, table } from "./nft.ts";

/** Declares two sets: `open` has the ports that fail open, and `down` contains the protocol TCP while Envoy is gone. */
export const failOpenSets = (families: readonly Family[]): readonly string[] => [
  ...families.map(({ suffix, type }) => addSet(`open${suffix}`, `${type} . inet_service`)),
  `add set ${table} down { typeof meta l4proto; flags dynamic, timeout; timeout ${openTimeout}; size 1; }`,
];

/**
 * A rule for the output hook, which notices that Envoy refuses connections. A reset with the sequence number 0 answers
 * a SYN for which no socket listens.
 */
export const noticeRefusal = ({ ip }: Family, address: string, port: number, capturedMark: number): string =>
  `${ip} saddr ${address} tcp sport ${port} tcp flags & (rst | ack) == rst | ack tcp sequence 0 ` +
  `ct mark & ${capturedMark} != 0 tcp sport != @alive add @down { meta l4proto }`;

/** A rule that lets connections pass while Envoy is down. It goes at the start of each chain that captures or resets connections. */
export const passWhileDown = ({ suffix, ip }: Family): string =>
  `meta l4proto tcp meta l4proto @down ct original ${ip} daddr . ct original proto-dst @open${suffix} counter accept`;

export const openElements = ({ suffix }: Family, captures: readonly Capture[]): readonly string[] =>
  replaceElements(`open${suffix}`, captures.filter(({ isClosed }) => !isClosed).map(elementOf));

/**
 * The command that empties the set `down`. A process that writes captures knows whether Envoy runs, so it needs no
 * record of a refused connection.
 */
export const forgetRefusal = `flush set ${table} down`;
