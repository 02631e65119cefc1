// Authorizes an Envoy's xDS connection by its client certificate.
import { type ConfigurationKey, configurationOfNodeCluster } from "../../core/ir/index.ts";
import { isProxyCertificate } from "./proxy-identity.ts";

export type ConnectingProxy = {
  readonly nodeCluster: string;
  readonly peer: { readonly certificate: { readonly subjectaltname?: string | undefined } | undefined };
};

/**
 * Maps an Envoy to the configuration that it names in `node.cluster`, if its certificate was issued for that
 * configuration. All Envoys with the same configuration share its state.
 */
export function authorizeProxy({
  nodeCluster,
  peer,
}: ConnectingProxy):
  | { readonly kind: "proxy"; readonly key: ConfigurationKey }
  | { readonly kind: "refused"; readonly message: string } {
  const key = configurationOfNodeCluster(nodeCluster);
  return isProxyCertificate(key, peer.certificate?.subjectaltname)
    ? { kind: "proxy", key }
    : { kind: "refused", message: `its certificate was not issued for ${key}` };
}
