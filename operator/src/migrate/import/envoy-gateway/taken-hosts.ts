// In Envoy Gateway, the policies of a wildcard listener do not hold for the hosts that another namespace's ListenerSet
// takes from it. Ours do if the listener is in the Gateway's namespace, unless its owner acknowledges that. A team's
// would need `hostOwners`, which no import writes.
import { coversHostname } from "../../../gatewayapi/index.ts";
import { waive } from "../convert/waivers.ts";
import { namespacedName } from "../input/objects.ts";
import { type EnvoyGatewayConversion, importedName } from "./conversion.ts";
import type { SourceListener, Topology } from "./topology.ts";

const hostnameOf = ({ field }: SourceListener): string => field.at("hostname").text ?? "*";

const takesFrom = (wide: SourceListener, other: SourceListener): boolean =>
  other.gateway === wide.gateway &&
  wide.parent.namespace === wide.gateway.namespace &&
  other.parent.namespace !== wide.gateway.namespace &&
  other.field.at("port").value === wide.field.at("port").value &&
  hostnameOf(other) !== hostnameOf(wide) &&
  coversHostname(hostnameOf(wide), hostnameOf(other));

/** Call it for a listener with a guard of its own, once its Gateway or ListenerSet is in the output. */
export function releaseTakenHosts(context: EnvoyGatewayConversion & Topology, guarded: SourceListener): void {
  if (!context.listeners.some((each) => takesFrom(guarded, each))) return;
  const { parent: source } = guarded;
  const key = namespacedName({ ...source, name: importedName(context, source.name) });
  waive(context, { kind: source.kind, key, name: "lost-listener-guard" }, { source, topic: "listeners" });
}
