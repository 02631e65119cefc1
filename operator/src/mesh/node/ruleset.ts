// Builds the nftables table of a mesh node. It captures pods' connections to Service ports, that is, redirects them by
// DNAT to the node's Envoy, and routes the backends' replies back to that Envoy.
import type { CapturePoint } from "../../xds/index.ts";
import type { Capture } from "./captures.ts";
import {
  bypassWhileDownRule,
  detectRefusalRule,
  failOpenSetElements,
  failOpenSets,
  flushDownSet,
} from "./fail-open.ts";
import { flagSetDeclarations } from "./handover-flags.ts";
import { declareHoldObjects, discardPort, holdRules, holdSetCommands, learnRule } from "./hold-rules.ts";
import { addMtlsChains, expiringMtlsSets, jumpToMtlsChain } from "./mtls-chains.ts";
import {
  addDynamicSet,
  addSet,
  captureElement,
  ipFamilies,
  type IpFamily,
  isFailOpenTimeout,
  isInFamily,
  listedElements,
  nftScript,
  nftTable,
  replaceChain,
  replaceElements,
} from "./nft.ts";

/** Captures are renewed this often. */
export const renewalMs = 2_000;

/**
 * The bits that we use in firewall and conntrack marks. They avoid kube-proxy's 0x4000 and 0x8000, and `receivedFirewallMark`
 * of mTLS.
 */
export const marks = {
  /** Marks the connections that Envoy opens from a client's address. */
  transparent: 0x10,
  /** Marks the replies on `transparent` connections, which the kernel must deliver to Envoy instead of the client. */
  reply: 0x20,
  /**
   * Set together with `reply`, and only in firewall marks: the reply has arrived on an interface other than loopback.
   */
  arrived: 0x40,
  captured: 0x40,
  /** Marks a connection captured for a consumer route. Only conntrack has it, so it can share `reply`'s bit. */
  consumer: 0x20,
} as const;

/**
 * The table's sets and chains, as input of `nft -f`. The captures are elements of those sets: none are added here, and
 * existing ones are kept. Our NAT chains run before kube-proxy's (priority -100), because only the first rule that
 * translates a connection's address counts.
 */
export function formatTable({ addresses, port, transparentMark }: CapturePoint): string {
  const nodeFamilies = ipFamilies.flatMap((family) => {
    const address = addresses.find((each) => isInFamily(family, each));
    return address === undefined ? [] : [{ ...family, address }];
  });
  return nftScript(
    `add table ${nftTable}`,
    ...ipFamilies.flatMap(({ suffix, type }) => [
      addSet(`services${suffix}`, `${type} . inet_service`),
      addSet(`clients${suffix}`, `${type} . ${type} . inet_service`),
      addSet(`filtered${suffix}`, `${type} . inet_service`),
      addSet(`paused${suffix}`, type),
    ]),
    ...flagSetDeclarations,
    ...addMtlsChains,
    ...failOpenSets(ipFamilies),
    ...replaceChain("refusals", "filter hook output priority -5", [
      jumpToMtlsChain("output"),
      ...nodeFamilies.map((family) => detectRefusalRule(family, family.address, port, marks.captured)),
    ]),
    ...ipFamilies.flatMap(declareHoldObjects),
    ...replaceChain("newcomers", "nat hook prerouting priority -106", [
      jumpToMtlsChain("newcomers"),
      ...nodeFamilies.map(learnRule),
    ]),
    // Learns the MAC address and interface of pods that open no connection, from their replies to a SYN.
    ...replaceChain("servers", "filter hook prerouting priority -106", [
      jumpToMtlsChain("servers"),
      ...nodeFamilies.flatMap((family) =>
        ["tcp flags & (syn | ack) == syn | ack", `tcp sport ${discardPort}`].map(
          (reply) => `${reply} ${learnRule(family)}`,
        ),
      ),
    ]),
    // The input hook is for backends in the node's own network.
    ...(["forward", "input"] as const).flatMap((hook) =>
      replaceChain(`bypass_${hook}`, `filter hook ${hook} priority -5`, [
        jumpToMtlsChain(hook),
        ...nodeFamilies.map(bypassWhileDownRule),
        ...nodeFamilies.map(resetBypassRule),
      ]),
    ),
    // charts/host/gatewright-mesh.nft can fill this chain at boot with rules that hold connections to Services.
    // Replacing the chain ends that hold.
    ...replaceChain("capture", "nat hook prerouting priority -105", [
      jumpToMtlsChain("capture"),
      ...nodeFamilies.flatMap((family) => {
        const { suffix, ip, address } = family;
        const target = (mark: number) =>
          `ct mark set ct mark | ${mark} dnat ${ip} to ${suffix === "6" ? `[${address}]` : address}:${port}`;
        return [
          bypassWhileDownRule(family),
          ...holdRules(family),
          `${ip} saddr . ${ip} daddr . tcp dport @clients${suffix} ${target(marks.captured + marks.consumer)}`,
          `${ip} daddr . tcp dport @services${suffix} ${target(marks.captured)}`,
        ];
      }),
    ]),
    ...replaceChain(
      "guard",
      "filter hook input priority -5",
      nodeFamilies.flatMap(({ suffix, ip, address }) =>
        [
          // Only captured connections may reach the capture port: Envoy would pass any other back to itself. That
          // includes a connection to a Service whose endpoint is this port.
          `ct mark & ${marks.captured} == 0 reject with tcp reset`,
          // A stale connection whose conntrack entry was deleted must not resume.
          "ct state new tcp flags & syn == 0 reject with tcp reset",
          `ct state new ${ip} daddr @paused${suffix} counter drop`,
          "ct state new tcp dport @closing counter drop",
        ].map((rule) => `${ip} daddr ${address} tcp dport ${port} ${rule}`),
      ),
    ),
    ...(transparentMark === undefined ? [] : returnPathCommands(nodeFamilies)),
  );
}

/**
 * Resets a connection that bypasses a port's filters as soon as its client sends data. Acknowledgements pass, so a response that is on its
 * way still arrives.
 */
const resetBypassRule = ({ suffix, ip }: IpFamily): string =>
  `tcp flags & psh != 0 ct direction original ct mark & ${marks.captured} == 0 iif != lo ` +
  `ct original ${ip} daddr . ct original proto-dst @filtered${suffix} counter reject with tcp reset`;

/**
 * The return path: a backend replies to the client's address, from which Envoy has connected. These chains, and the
 * routing rules of `routeReplies`, deliver such replies to Envoy.
 */
function returnPathCommands(nodeFamilies: readonly (IpFamily & { readonly address: string })[]): readonly string[] {
  const transparent = `ct mark & ${marks.transparent} != 0`;
  const markReply = (mark: number) => `ct direction reply ${transparent} meta mark set meta mark | ${mark}`;
  return [
    ...nodeFamilies.map(({ suffix, type }) => addDynamicSet(`hairpin${suffix}`, `${type} . ${type}`, "1m")),
    ...replaceChain("replies", "filter hook prerouting priority -145", [
      `iif != lo ${markReply(marks.reply + marks.arrived)}`,
    ]),
    ...replaceChain("upstream", "route hook output priority -145", [
      `meta l4proto tcp meta mark ${marks.transparent} ct mark set ct mark | ${marks.transparent}`,
      // This rule is for the replies of backends in the node's own network.
      markReply(marks.reply),
    ]),
    // If the backend is the client itself, or shares a bridge with it, a reply to the client's address would never pass
    // the node's rules. So for these backends the source is changed to the node's address.
    ...replaceChain(
      "hairpin",
      "nat hook postrouting priority 95",
      nodeFamilies.flatMap(({ suffix, ip, address }) => [
        // nftables cannot compare two fields of a packet, except through a set.
        `${transparent} update @hairpin${suffix} { ${ip} saddr . ${ip} saddr }`,
        `${transparent} ${ip} saddr . ${ip} daddr @hairpin${suffix} snat ${ip} to ${address}`,
        `${transparent} meta oifkind "bridge" snat ${ip} to ${address}`,
      ]),
    ),
  ];
}

/** The commands that replace the captures `before` with `captures`, in one transaction. */
export const formatCaptures = (captures: readonly Capture[], before: readonly Capture[]): string =>
  nftScript(
    ...ipFamilies.flatMap((family) => {
      const isOfFamily = ({ address }: Capture) => isInFamily(family, address);
      const familyCaptures = captures.filter(isOfFamily);
      return [
        ...replaceElements(
          `services${family.suffix}`,
          familyCaptures.filter(({ others }) => others).map(captureElement),
        ),
        ...replaceElements(`clients${family.suffix}`, familyCaptures.flatMap(consumerElements)),
        ...replaceElements(
          `filtered${family.suffix}`,
          familyCaptures.filter(({ isFiltered }) => isFiltered).map(captureElement),
        ),
        ...holdSetCommands(family, familyCaptures, before.filter(isOfFamily)),
        ...failOpenSetElements(family, familyCaptures),
      ];
    }),
    flushDownSet,
  );

const consumerElements = (capture: Capture): readonly string[] =>
  (capture.pods ?? []).flatMap(({ address, chain }) => (chain ? `${address} . ${captureElement(capture)}` : []));

/**
 * The commands that hold new connections to these addresses of the node, instead of refusing them. TCP retries until
 * the next process ends the pause. If no process comes, the pause expires.
 */
export const formatPause = (addresses: readonly string[]): string =>
  nftScript(
    ...ipFamilies.flatMap((family) =>
      replaceElements(
        `paused${family.suffix}`,
        addresses.filter((address) => isInFamily(family, address)).map((address) => `${address} timeout 1m`),
      ),
    ),
  );

const captureSets = ["services", "clients", "filtered", "consumed", "closed"].flatMap((name) =>
  ipFamilies.map(({ suffix }) => `${name}${suffix}`),
);

/** Gives the captures that fail closed a new timeout, or none. `listing` is the output of `nft list table`. */
export const formatFailClosedExpiry = (listing: string, timeout?: string): string =>
  nftScript(
    ...[...captureSets, ...expiringMtlsSets].flatMap((set) => {
      const closed = listedElements(listing, set)
        .filter((element) => !isFailOpenTimeout(element.timeout))
        .map(({ key }) => (timeout === undefined ? key : `${key} timeout ${timeout}`));
      return closed.length === 0 ? [] : replaceElements(set, closed);
    }),
  );

/** The commands that remove our table, whether or not it exists. */
export const formatTableRemoval = (): string => nftScript(`add table ${nftTable}`, `delete table ${nftTable}`);
