// Resets pods' open TCP connections to Services from their mesh node, so that they reconnect under new routes.
import { isIPv6 } from "./captures.ts";
import { deleteConnection, type TrackedConnection } from "./conntrack.ts";
import { nftTable, replaceChain } from "./nft.ts";
import type { RunProgram } from "./run-program.ts";
import { sendSyn } from "./send-syn.ts";

/** How long to wait for a client's reply. The client is on this node, so its kernel replies at once or never. */
const timeoutMs = 200;

/**
 * Resets connections, and notifies each client at once, so that its pool opens a new one for the next request.
 *
 * A reset needs the connection's sequence number. So the node sends a SYN from the Service's address: the client
 * replies with the number that it expects, and the node's kernel replies to that with a reset. If this fails, the
 * client's next packet gets one. https://www.rfc-editor.org/rfc/rfc9293#section-3.5.1
 */
export async function resetConnections(run: RunProgram, connections: readonly TrackedConnection[]): Promise<void> {
  if (connections.length === 0) return;
  const chain = replaceChain("resets", "nat hook postrouting priority 94", connections.map(snatToServiceRule));
  const { code } = await run("nft", ["-f", "-"], `${chain.join("\n")}\n`);
  const sent: Promise<unknown>[] = [];
  for (const connection of connections) {
    await deleteConnection(run, connection);
    if (code === 0) sent.push(sendSyn(connection.source, connection.sourcePort, timeoutMs));
  }
  await Promise.all(sent);
  await run("nft", [`flush chain ${nftTable} resets`]);
}

function snatToServiceRule({ source, sourcePort, destination, port }: TrackedConnection): string {
  const [ip, service] = isIPv6(source) ? ["ip6", `[${destination}]`] : ["ip", destination];
  return `${ip} daddr ${source} tcp dport ${sourcePort} fib saddr type local snat ${ip} to ${service}:${port}`;
}
