import type { ConfigurationKey } from "../../core/ir/index.ts";
import { isProxy } from "./proxy-identity.ts";

/** An Envoy that connects, with its certificate. */
export type ConnectingProxy = {
  readonly nodeCluster: string;
  readonly peer: { readonly certificate: { readonly subjectaltname?: string | undefined } | undefined };
};

/**
 * Operators that do not know this suffix reject the Envoy, which keeps its configuration until its pod is replaced. Otherwise a rollback
 * would send routes whose guards the filter chains of open connections ignore: docs/adr/0016-filter-chains-never-change.md.
 */
const chainLayout = "@fixed-chains";

/** `node.cluster` of the Envoys that the operator deploys. */
export const nodeClusterOf = (key: ConfigurationKey): string => key + chainLayout;

/**
 * Maps an Envoy to the configuration that it names in `node.cluster`, if its certificate was issued for that one. All
 * Envoys with the same configuration share its state.
 */
export function authorizeProxy({
  nodeCluster,
  peer,
}: ConnectingProxy):
  | { readonly kind: "proxy"; readonly key: ConfigurationKey }
  | { readonly kind: "refused"; readonly message: string } {
  const key = nodeCluster.endsWith(chainLayout) ? nodeCluster.slice(0, -chainLayout.length) : nodeCluster;
  return isProxy(key, peer.certificate?.subjectaltname)
    ? { kind: "proxy", key }
    : { kind: "refused", message: `its certificate was not issued for ${key}` };
}
