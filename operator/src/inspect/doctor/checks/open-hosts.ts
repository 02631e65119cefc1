import type { HostOwner } from "@gatewright/crd-types/config/v1";
import type { Gateway, ListenerSet } from "@gatewright/crd-types/gateway/v1";
import type { LabelSelector } from "@gatewright/crd-types/meta/v1";
import { coversHostname } from "../../../gatewayapi/index.ts";
import { type DoctorResult, warning } from "../result.ts";

type NamespacePolicy = { readonly from?: string; readonly selector?: LabelSelector } | undefined;

const nameLabel = "kubernetes.io/metadata.name";

/** A Gateway can have thousands of ListenerSets. */
const maxNamedListeners = 3;

/** A selector admits only one namespace if it asks for its name. */
const admitsSeveralNamespaces = ({
  from,
  selector: { matchLabels = {}, matchExpressions = [] } = {},
}: NamespacePolicy = {}): boolean =>
  from === "All" ||
  (from === "Selector" &&
    !(nameLabel in matchLabels) &&
    !matchExpressions.some(
      ({ key, operator, values }) => key === nameLabel && operator === "In" && values?.length === 1,
    ));

/** Warns of listeners where any of several namespaces may claim a hostname. `hostOwners` is from the MeshConfigs. */
export function diagnoseUnownedHosts(
  { metadata, spec }: Gateway,
  sets: readonly ListenerSet[],
  hostOwners: readonly HostOwner[],
): readonly DoctorResult[] {
  const exclusiveOwners = hostOwners.filter(
    ({ namespaces, pathPrefixes }) => !pathPrefixes && !namespaces.includes("*"),
  );
  const isUnowned = (host = "*") =>
    !exclusiveOwners.some(({ hostname }) => coversHostname(hostname, host) || coversHostname(host, hostname));
  const unownedListeners = (listeners: Gateway["spec"]["listeners"] | ListenerSet["spec"]["listeners"]) =>
    listeners
      .filter(({ protocol }) => ["HTTP", "HTTPS", "TLS"].includes(protocol))
      .filter(
        ({ hostname, allowedRoutes }) => admitsSeveralNamespaces(allowedRoutes?.namespaces) && isUnowned(hostname),
      )
      .map(({ name }) => `listener ${name}`);
  const isAttached = ({ metadata: { namespace }, spec: { parentRef }, status }: ListenerSet) =>
    parentRef.name === metadata.name &&
    (parentRef.namespace ?? namespace) === metadata.namespace &&
    !status?.conditions?.some(({ type, status: verdict }) => type === "Accepted" && verdict === "False");
  const listenerSetListeners = sets
    .filter(isAttached)
    .flatMap(({ metadata: { namespace, name }, spec: { listeners } }) =>
      unownedListeners(listeners).map((place) => `${place} of ListenerSet ${namespace}/${name}`),
    );
  const listenerNames = unownedListeners(spec.listeners);
  if (admitsSeveralNamespaces(spec.allowedListeners?.namespaces) && isUnowned()) listenerNames.push("allowedListeners");
  listenerNames.push(...listenerSetListeners.slice(0, maxNamedListeners));
  if (listenerSetListeners.length > maxNamedListeners)
    listenerNames.push(`and ${listenerSetListeners.length - maxNamedListeners} more`);
  if (listenerNames.length === 0) return [];
  return [
    warning(
      `several namespaces may use any host of Gateway ${metadata.namespace}/${metadata.name} (${listenerNames.join(", ")}), so one can take the requests of another`,
      "name the owner of each host in spec.hostOwners of the MeshConfig",
    ),
  ];
}
