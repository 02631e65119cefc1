import type { HostOwner } from "@gatewright/crd-types/config/v1";
import type { Gateway } from "@gatewright/crd-types/gateway/v1";
import type { LabelSelector } from "@gatewright/crd-types/meta/v1";
import { covers } from "../../../gatewayapi/index.ts";
import { type Result, warning } from "../result.ts";

type Admitted = { readonly from?: string; readonly selector?: LabelSelector } | undefined;

const nameLabel = "kubernetes.io/metadata.name";

/** A selector admits only one namespace if it asks for its name. */
const admitsSeveral = ({ from, selector: { matchLabels = {}, matchExpressions = [] } = {} }: Admitted = {}): boolean =>
  from === "All" ||
  (from === "Selector" &&
    !(nameLabel in matchLabels) &&
    !matchExpressions.some(
      ({ key, operator, values }) => key === nameLabel && operator === "In" && values?.length === 1,
    ));

/** Warns where several namespaces may use any host of a Gateway. `entries` are those of its class and its own. */
export function openHosts({ metadata, spec }: Gateway, entries: readonly HostOwner[]): readonly Result[] {
  const owned = entries.filter(({ namespaces, pathPrefixes }) => !pathPrefixes && !namespaces.includes("*"));
  const isOpen = (host = "*") => !owned.some(({ hostname }) => covers(hostname, host) || covers(host, hostname));
  const places = spec.listeners
    .filter(({ protocol }) => ["HTTP", "HTTPS", "TLS"].includes(protocol))
    .filter(({ hostname, allowedRoutes }) => admitsSeveral(allowedRoutes?.namespaces) && isOpen(hostname))
    .map(({ name }) => `listener ${name}`);
  if (admitsSeveral(spec.allowedListeners?.namespaces) && isOpen()) places.push("allowedListeners");
  if (places.length === 0) return [];
  return [
    warning(
      `several namespaces may use any host of Gateway ${metadata.namespace}/${metadata.name} (${places.join(", ")}), so one can take the requests of another`,
      "name the owner of each host in spec.hostOwners of the MeshConfig",
    ),
  ];
}
