// The nftables rules that let pods reach Services directly while their mesh node's Envoy is down. Envoy counts as down
// only if this process has stopped renewing the rules, and a connection to the capture port has been refused. The first
// alone is not enough, since the process may only be stalled.
//
// Waiting for the rules to expire would refuse connections for 5 minutes after a kill. Relying on a refusal alone would
// let a client provoke one, to switch the auth filters off. `tproxy` could see whether Envoy listens, but needs another
// kernel module. The price is that the first connection after a kill is always refused.
import { type Capture, failsOpen } from "./captures.ts";
import { addSet, captureElement, failOpenTimeout, type IpFamily, nftTable, replaceElements } from "./nft.ts";

/** Declares two sets: `open` has the ports that fail open, and `down` contains the protocol TCP while Envoy is gone. */
export const failOpenSets = (families: readonly IpFamily[]): readonly string[] => [
  ...families.map(({ suffix, type }) => addSet(`open${suffix}`, `${type} . inet_service`)),
  `add set ${nftTable} down { typeof meta l4proto; flags dynamic, timeout; timeout ${failOpenTimeout}; size 1; }`,
];

/**
 * A rule for the output hook, which fills the set `down` if a captured connection is refused while the flag `alive` has
 * expired. A refusal is a reset with the sequence number 0: the kernel's reply to a SYN for which no socket listens.
 */
export const detectRefusalRule = ({ ip }: IpFamily, address: string, port: number, capturedMark: number): string =>
  `${ip} saddr ${address} tcp sport ${port} tcp flags & (rst | ack) == rst | ack tcp sequence 0 ` +
  `ct mark & ${capturedMark} != 0 tcp sport != @alive add @down { meta l4proto }`;

/** A rule that lets connections pass while Envoy is down. It goes at the start of each chain that captures or resets connections. */
export const bypassWhileDownRule = ({ suffix, ip }: IpFamily): string =>
  `meta l4proto tcp meta l4proto @down ct original ${ip} daddr . ct original proto-dst @open${suffix} counter accept`;

export const failOpenSetElements = ({ suffix }: IpFamily, captures: readonly Capture[]): readonly string[] =>
  replaceElements(`open${suffix}`, captures.filter(failsOpen).map(captureElement));

/**
 * The command that empties the set `down`. A process that writes captures knows whether Envoy runs, so it needs no
 * record of a refused connection.
 */
export const flushDownSet = `flush set ${nftTable} down`;
