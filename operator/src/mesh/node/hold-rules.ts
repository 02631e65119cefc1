// The nftables rules that hold (delay) the connections of new pods on a mesh node. Consumer routes apply only to the
// clients of one namespace, so Envoy must know each client's pod. A pod can connect before the kubelet has reported its
// address. Until Envoy knows the pod's namespace, the kernel drops its SYN packets to ports with consumer routes, and
// TCP retransmits them.
//
// A node learns only of its own pods, so that a new pod updates one node, and all nodes share the rest of their
// configuration. The hold can delay any new pod, which is why consumer routes need the administrator's permission.
// Holding only while a pod with consumer routes starts would be too late, since the node may hear of it afterwards. A
// chained CNI plugin would know in time, but needs write access to the host, and no pod starts while it is broken.
//
// Envoy distinguishes clients only by IP address. A pod that reuses an address is recognized by its MAC address or
// interface, and is kept away from Envoy even after the hold has expired: it connects directly to a port without
// filters, and stays held at a port with filters. Connections that were opened before a capture are reset if the port
// has filters. Otherwise they may last 60 s, since a lost request is worse than a route that applies late.
import type { Capture } from "./captures.ts";
import {
  addDynamicSet,
  addSet,
  captureElement,
  deleteElements,
  type IpFamily,
  replaceChain,
  replaceElements,
} from "./nft.ts";

/**
 * In a mesh that fails open, an unknown client is held for at most this long. It may never become known: the operator
 * may be down, or the client may not be a pod.
 */
const maxHoldTimeout = "4s500ms";

/**
 * The port to which the node sends its probe of a pod: the discard port. A pod's kernel replies whether or not a
 * program listens there.
 */
export const discardPort = 9;

/**
 * The traits that distinguish a pod from an earlier one with the same IP address: its MAC address, and the node's
 * interface to it (unless pods share a bridge). For each trait, the set `seen` lists the addresses whose trait is
 * known, and the set `values` pairs each address with its trait.
 */
const linkTraits = [
  { seen: "seen", values: "macs", field: "ether saddr", type: "ether_addr" },
  { seen: "linked", values: "links", field: "iif", type: "iface_index" },
] as const;

/** The sets and chains that the rules below use. */
export const declareHoldObjects = (family: IpFamily): readonly string[] => {
  const { suffix, type } = family;
  return [
    // `consumed` has the ports with consumer routes, and `closed` those of them that fail closed.
    addSet(`consumed${suffix}`, `${type} . inet_service`),
    addSet(`closed${suffix}`, `${type} . inet_service`),
    ...declareTraitObjects(family),
    // `holding` has the clients that are held now. `held` has all that have been held, so that none is held twice.
    addDynamicSet(`holding${suffix}`, type, maxHoldTimeout),
    addDynamicSet(`held${suffix}`, type, "1h"),
    ...replaceChain(`hold${suffix}`, undefined, holdChainRules(family)),
  ];
};

/** The sets of the known pods and their traits, and the chain that records the traits. */
export function declareTraitObjects(family: IpFamily): readonly string[] {
  const { suffix, type } = family;
  return [
    addSet(`pods${suffix}`, type),
    // A set must be declared exactly as in earlier versions, because their table may still exist. So longer timeouts
    // are set by the rules, and not in the declaration.
    ...linkTraits.flatMap((trait) => [
      addDynamicSet(`${trait.seen}${suffix}`, type, "1h"),
      addDynamicSet(`${trait.values}${suffix}`, `${type} . ${trait.type}`, "2h"),
    ]),
    ...replaceChain(`learn${suffix}`, undefined, learnChainRules(family)),
  ];
}

const learnChainRules = ({ suffix, ip }: IpFamily): readonly string[] =>
  linkTraits.flatMap(({ seen, values, field }) => {
    const [source, pair] = [`${ip} saddr`, `${ip} saddr . ${field}`];
    const remember = `update @${values}${suffix} { ${pair} timeout 8d } update @${seen}${suffix} { ${source} timeout 7d }`;
    return [`${pair} @${values}${suffix} ${remember}`, `${source} != @${seen}${suffix} ${remember}`];
  });

function holdChainRules({ suffix, ip }: IpFamily): readonly string[] {
  const [source, port] = [`${ip} saddr`, `${ip} daddr . tcp dport`];
  const asConsumer = `${source} . ${port} @clients${suffix}`;
  return [
    `${source} != @held${suffix} add @held${suffix} { ${source} } update @holding${suffix} { ${source} }`,
    `update @held${suffix} { ${source} }`,
    `${source} @holding${suffix} counter drop`,
    `${port} @closed${suffix} counter drop`,
    // The hold is over, and the address is still listed for the consumer routes of its previous pod, which Envoy would
    // apply. So the client bypasses Envoy, or is dropped if that would skip the port's filters.
    `${asConsumer} ${port} @filtered${suffix} counter drop`,
    `${asConsumer} counter accept`,
  ];
}

/** A rule that notes the traits of a packet's pod. It skips loopback, where Envoy uses the addresses of pods. */
export const learnRule = ({ suffix, ip }: IpFamily): string =>
  `${ip} saddr @pods${suffix} iif != lo jump learn${suffix}`;

/** Expressions that each match packets from a pod that the node does not know. */
export const unknownPodMatches = ({ suffix, ip }: IpFamily): readonly string[] => [
  `${ip} saddr != @pods${suffix}`,
  // These match a new pod that has the address of a pod whose end has not been reported yet.
  ...linkTraits.map(
    ({ seen, values, field }) => `${ip} saddr @${seen}${suffix} ${ip} saddr . ${field} != @${values}${suffix}`,
  ),
];

/** These rules go at the start of the capturing NAT chain, which sees only a connection's first packet. */
export const holdRules = (family: IpFamily): readonly string[] =>
  unknownPodMatches(family).map(
    (match) => `${family.ip} daddr . tcp dport @consumed${family.suffix} ${match} jump hold${family.suffix}`,
  );

export const forgetTraitsCommands = ({ suffix }: IpFamily, addresses: readonly string[]): readonly string[] =>
  linkTraits.flatMap(({ seen }) => deleteElements(`${seen}${suffix}`, addresses));

/** Replaces the ports and pods of a family, and forgets what the kernel has noted about addresses whose pod has changed. */
export function holdSetCommands(
  family: IpFamily,
  captures: readonly Capture[],
  before: readonly Capture[],
): readonly string[] {
  const { suffix } = family;
  const known = knownPods(captures);
  const changed = [...known.symmetricDifference(knownPods(before))].map(addressOfPodKey);
  const consumed = captures.filter(({ pods }) => pods !== undefined);
  return [
    ...replaceElements(`consumed${suffix}`, consumed.map(captureElement)),
    ...replaceElements(`closed${suffix}`, consumed.filter(({ isClosed }) => isClosed).map(captureElement)),
    ...replaceElements(`pods${suffix}`, [...known].map(addressOfPodKey)),
    ...forgetTraitsCommands(family, changed),
    ...deleteElements(`held${suffix}`, changed),
  ];
}

/** The pods that all listeners with consumer routes know, as `address id`. */
export function knownPods(captures: readonly Capture[]): ReadonlySet<string> {
  const [first = new Set<string>(), ...others] = captures.flatMap(({ pods }) =>
    pods === undefined ? [] : new Set(pods.map(({ address, id }) => `${address} ${id}`)),
  );
  return new Set([...first].filter((pod) => others.every((pods) => pods.has(pod))));
}

export const addressOfPodKey = (pod: string): string => pod.slice(0, pod.indexOf(" "));
