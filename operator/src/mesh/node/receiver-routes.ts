// Keeps local IP routes for mTLS connections within one mesh node. Envoy calls a pod at the pod's address, and nftables
// redirects the connection to the receiver, Envoy's mTLS listener. But the kernel looks up a route before nftables sees
// a packet. When the network plugin removes the route of a pod, a request on an open connection would stay in the
// socket for ever. So these connections get routes that we control.
import { meshPort } from "../../core/ir/index.ts";
import type { CapturePoint } from "../../xds/index.ts";
import { isIPv6 } from "./captures.ts";
import { nftScript } from "./nft.ts";
import { addRouting } from "./routing.ts";
import type { RunProgram } from "./run-program.ts";

const routingTableId = meshPort;
const policyRule = `priority 92 iif lo ipproto 6 dport ${meshPort} lookup ${routingTableId}`;

/** Returns a function that routes the node's own mTLS connections to these addresses, and to no others, to the node. */
export function createReceiverRoutes(
  point: CapturePoint,
  run: RunProgram,
): (addresses: readonly string[]) => Promise<void> {
  /** Undefined at first, when the table may have the routes of an earlier process. */
  let routed: readonly string[] | undefined;
  return async (addresses) => {
    for (const node of point.addresses) {
      const family = isIPv6(node) ? "-6" : "-4";
      const isOfFamily = (address: string) => isIPv6(address) === isIPv6(node);
      const routeTo = (address: string) => `local ${address} dev lo src ${node} table ${routingTableId}`;
      const desired = addresses.filter(isOfFamily);
      const obsolete = routed?.filter((address) => isOfFamily(address) && !desired.includes(address));
      const removals = obsolete?.map((address) => `route delete ${routeTo(address)}`) ?? [
        `route flush table ${routingTableId}`,
      ];
      if (removals.length > 0) {
        const commands = nftScript(...(desired.length === 0 ? [`rule delete ${policyRule}`] : []), ...removals);
        await run("ip", [family, "-force", "-batch", "-"], commands);
      }
      // Existing routes are written too, because a network manager may have deleted them.
      if (desired.length > 0)
        await addRouting(run, family, [
          ...desired.map((each) => `route replace ${routeTo(each)}`),
          `rule add ${policyRule}`,
        ]);
    }
    routed = addresses;
  };
}
