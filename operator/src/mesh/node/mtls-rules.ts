// Builds the nftables rules that enforce mTLS on a mesh node: they redirect mTLS connections to the receiver (the
// node's Envoy), refuse plain text, and delay pods that Envoy does not know yet. See
// operator/src/mesh/README.md
import { meshPort } from "../../core/ir/index.ts";
import { type CapturePoint, receivedFirewallMark } from "../../xds/index.ts";
import { type EnforcedMtls, podsWithIdentity } from "./enforcement.ts";
import {
  addressOfPodKey,
  declareTraitObjects,
  discardPort,
  forgetTraitsCommands,
  learnRule,
  unknownPodMatches,
} from "./hold-rules.ts";
import { mtlsChains } from "./mtls-chains.ts";
import {
  addSet,
  ipFamilies,
  type IpFamily,
  isInFamily,
  nftScript,
  nftTable,
  replaceChain,
  replaceElements,
} from "./nft.ts";
import { marks } from "./ruleset.ts";

type MtlsRules = Readonly<Record<keyof typeof mtlsChains, readonly string[]>>;

/**
 * Changes a family's suffix, so that the rules of `hold-rules.ts` use separate sets of known pods for mTLS. The sets
 * for consumer routes cannot be shared, because they list other pods.
 */
const withMtlsSuffix = (family: IpFamily): IpFamily => ({ ...family, suffix: `_mtls${family.suffix}` });

export const formatNoMtls = (): string =>
  nftScript(...Object.values(mtlsChains).flatMap((chain) => replaceChain(chain, undefined, [])));

/**
 * The commands that enforce mTLS. `uplinks` are the interfaces that lead to other nodes, and `received` the addresses
 * whose mTLS connections go to the receiver. `before` is what the kernel has now, if that is known.
 */
export function formatMtls(
  point: CapturePoint,
  { uplinks, received }: { readonly uplinks: readonly string[]; readonly received: readonly string[] },
  enforced: EnforcedMtls,
  before: EnforcedMtls | undefined,
): string {
  const rules = ipFamilies.map((family) => buildMtlsRules(family, point, uplinks));
  const chain = (name: keyof MtlsRules) =>
    replaceChain(
      mtlsChains[name],
      undefined,
      rules.flatMap((familyRules) => familyRules[name]),
    );
  return nftScript(
    ...ipFamilies.flatMap((family) => [
      ...declareMtlsObjects(family),
      ...replaceElements(
        `mtls_receivers${family.suffix}`,
        received.filter((address) => isInFamily(family, address)),
      ),
      ...mtlsSetElements(family, enforced, before),
    ]),
    ...(["capture", "captureOwn", "newcomers", "servers", "forward", "input", "output"] as const).flatMap(chain),
  );
}

function declareMtlsObjects(family: IpFamily): readonly string[] {
  const { suffix, type } = family;
  return [
    addSet(`mtls_receivers${suffix}`, type),
    addSet(`mtls_refused${suffix}`, `${type} . inet_service`),
    addSet(`mtls_identified${suffix}`, `${type} . inet_service`),
    `add set ${nftTable} mtls_held${suffix} { typeof tcp dport; flags timeout; }`,
    ...declareTraitObjects(withMtlsSuffix(family)),
    // Drops the packets of unknown pods. TCP sends them again, so they get through once the kubelet has reported the
    // pod.
    ...replaceChain(
      `mtls_unknown${suffix}`,
      undefined,
      unknownPodMatches(withMtlsSuffix(family)).map((match) => `${match} counter drop`),
    ),
  ];
}

function mtlsSetElements(
  family: IpFamily,
  enforced: EnforcedMtls,
  before: EnforcedMtls | undefined,
): readonly string[] {
  const { suffix } = family;
  const isOfFamily = ({ address }: { readonly address: string }) => isInFamily(family, address);
  const receiverPods = enforced.pods.filter(isOfFamily).filter(({ ports }) => ports !== undefined);
  const identifiedPods = podsWithIdentity(enforced);
  const addressesIn = (pods: ReadonlySet<string>) =>
    [...pods].map(addressOfPodKey).filter((each) => isInFamily(family, each));
  return [
    ...replaceElements(
      `mtls_refused${suffix}`,
      receiverPods.flatMap(({ address, ports = [] }) =>
        ports.flatMap(({ refusesPlaintext, targetPort }) => (refusesPlaintext ? `${address} . ${targetPort}` : [])),
      ),
    ),
    ...replaceElements(
      `mtls_identified${suffix}`,
      enforced.identified.filter(isOfFamily).map(({ address, port }) => `${address} . ${port}`),
    ),
    ...replaceElements(`mtls_held${suffix}`, enforced.heldPorts.map(String)),
    ...replaceElements(`pods${withMtlsSuffix(family).suffix}`, addressesIn(identifiedPods)),
    ...forgetTraitsCommands(
      withMtlsSuffix(family),
      addressesIn(identifiedPods.symmetricDifference(podsWithIdentity(before))),
    ),
  ];
}

function buildMtlsRules(family: IpFamily, { addresses, port }: CapturePoint, uplinks: readonly string[]): MtlsRules {
  const { suffix, ip } = family;
  const node = addresses.find((address) => isInFamily(family, address));
  const redirectToReceiver =
    node === undefined
      ? []
      : [
          `${ip} daddr @mtls_receivers${suffix} tcp dport ${meshPort} ct mark set ct mark | ${marks.captured} ` +
            `dnat ${ip} to ${ip === "ip6" ? `[${node}]` : node}:${port}`,
        ];
  const plaintextPortMatch = `${ip} daddr . tcp dport @mtls_refused${suffix}`;
  const isSynAck = "tcp flags & (syn | ack) == syn | ack";
  const notUplink = uplinks.length === 0 ? "" : ` iifname != { ${uplinks.map((name) => `"${name}"`).join(", ")} }`;
  // A pod that the node does not know may belong to an enrolled Service. So it must not complete a handshake on any
  // port number that is enrolled.
  const holdNewServers = `${isSynAck} tcp sport @mtls_held${suffix} meta iifkind { "veth", "bridge" }${notUplink} jump mtls_unknown${suffix}`;
  const learn = learnRule(withMtlsSuffix(family));
  return {
    capture: [...redirectToReceiver, `${ip} daddr . tcp dport @mtls_identified${suffix} jump mtls_unknown${suffix}`],
    captureOwn: redirectToReceiver,
    newcomers: [learn],
    servers: [`${isSynAck} ${learn}`, `tcp sport ${discardPort} ${learn}`],
    forward: [
      holdNewServers,
      `${plaintextPortMatch} ct direction reply return`,
      // A forwarded packet goes straight to the pod without passing the receiver, so it is refused. That includes
      // packets to a Service's address that kube-proxy has translated.
      `${plaintextPortMatch} counter reject with tcp reset`,
    ],
    input: [`ct mark & ${receivedFirewallMark} != 0 ${holdNewServers}`],
    output: [
      // A socket has only one mark, and the receiver's have `receivedFirewallMark` instead of `marks.transparent`.
      // Their connections need the return path too, so they get both bits in conntrack.
      `meta mark ${receivedFirewallMark} ct mark set ct mark | ${receivedFirewallMark + marks.transparent} return`,
      `tcp dport @mtls_held${suffix} meta skgid != 0 ct mark set ct mark | ${receivedFirewallMark}`,
      `${plaintextPortMatch} ct direction reply return`,
      // Sockets of the group root may connect in plaintext, so that the kubelet's probes pass. Envoy must run in
      // another group, or any route could make it connect to the pod without passing the receiver.
      `${plaintextPortMatch} meta skgid 0 return`,
      `${plaintextPortMatch} meta skgid != 0 counter reject with tcp reset`,
      // Some packets have no socket, and so no group. New connections among them, which come from IPVS, are refused.
      // The last packets of a closed socket pass, so that its connection can end properly.
      `${plaintextPortMatch} ct state new counter reject with tcp reset`,
    ],
  };
}
