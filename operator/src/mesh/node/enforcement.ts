// Reads from the config dump of a mesh node's Envoy what nftables must enforce for mTLS, so that the kernel never
// admits a pod that Envoy does not know yet. The receiver is the listener that terminates mTLS for the node's pods.
import {
  callerIdentityFilterName,
  type MeshNode,
  receiverListenerName,
  rejectingChainName,
} from "../../core/ir/index.ts";
import { podCelMapEntry } from "../../xds/index.ts";
import { dumpField, dumpList, hasCallerFilter, listenerSockets } from "./captures.ts";

export type EnforcedMtls = MeshNode & {
  readonly kind: "enforced";
  /** The addresses and ports of Services whose connections get the identity of their pod. */
  readonly identified: readonly { readonly address: string; readonly port: number }[];
  /** The addresses of the pods whose identity Envoy does not have yet. */
  readonly pending: readonly string[];
};

export type Enforcement =
  | EnforcedMtls
  /** No Service port uses mTLS. */
  | { readonly kind: "none" }
  /** A port uses mTLS, but Envoy does not have the node's pods yet. The rules stay as they are. */
  | { readonly kind: "unknown" };

/**
 * The path at which Envoy's admin interface dumps the network filter with the pods' identities. It uses `mask`, because
 * the parameter `resource` would list only HTTP filters.
 */
export const callerFilterDumpPath = `/config_dump?mask=ecds_filters&name_regex=${callerIdentityFilterName}`;

/**
 * Reads what the kernel must enforce from Envoy's dump of its listeners. `readCallers` fetches `callerFilterDumpPath`
 * from Envoy.
 */
export async function readEnforcement(dump: unknown, readCallers: () => Promise<string>): Promise<Enforcement> {
  const listeners = dumpList(dump, "configs").map((entry) => dumpField(entry, "active_state", "listener"));
  const identified = listeners.filter(identifiesPods).flatMap(listenerSockets);
  const receiver = listeners.find((listener) => dumpField(listener, "name") === receiverListenerName);
  const meshNodeJson = dumpField(receiver, "filter_chain_matcher", "on_no_match", "action", "name");
  if (typeof meshNodeJson !== "string" || meshNodeJson === rejectingChainName) {
    const isInUse = identified.length > 0 || dumpList(dump, "configs").some(isLiveReceiverListener);
    return { kind: isInUse ? "unknown" : "none" };
  }
  const node: MeshNode = JSON.parse(meshNodeJson);
  // Envoy gets the receiver's listener and the filter with the identities separately, so the filter may still lack some
  // of the listener's pods.
  const callerFilterDump = identified.length === 0 ? undefined : await readCallers();
  const pending = node.pods.filter((pod) => callerFilterDump?.includes(podCelMapEntry(pod)) === false);
  return { kind: "enforced", ...node, identified, pending: pending.map(({ address }) => address) };
}

/**
 * Whether an entry of the dump is the receiver's listener, and has not been removed. Envoy also lists a removed
 * listener while it drains.
 */
const isLiveReceiverListener = (entry: unknown): boolean =>
  dumpField(entry, "name") === receiverListenerName &&
  ["active_state", "warming_state", "error_state"].some((state) => dumpField(entry, state) !== undefined);

const identifiesPods = (listener: unknown): boolean => dumpList(listener, "filter_chains").some(hasCallerFilter);

/** The pods, as `address incarnation`, whose identity Envoy has, so the kernel need not delay their packets. */
export const podsWithIdentity = (enforced: EnforcedMtls | undefined): ReadonlySet<string> =>
  new Set(
    enforced?.pods
      .filter(({ address }) => !enforced.pending.includes(address))
      .map(({ address, incarnation }) => `${address} ${incarnation}`),
  );

/** The addresses of the pods with mTLS ports that have gone since `before`. */
export function deletedReceiverAddresses({ pods }: EnforcedMtls, before: EnforcedMtls | undefined): readonly string[] {
  const uids = new Map(pods.map(({ address, uid }) => [address, uid]));
  return (before?.pods ?? []).flatMap(({ address, uid, ports }) => (ports && uids.get(address) !== uid ? address : []));
}
