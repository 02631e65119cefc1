import { ListenerReasonHostnameConflict, ListenerReasonProtocolConflict } from "@gatewright/crd-types/gateway/v1";
import { anyHost } from "../attach/index.ts";
import type { Problem } from "../problem.ts";
import { formatList } from "../messages.ts";

export type ContendingListener = {
  readonly name: string;
  readonly port: number;
  readonly protocol: string;
  readonly hostname: string;
};

/** The protocol that a connection starts with. Listeners can share a port only if it is the same. */
export const initialProtocolOf = (protocol: string): string =>
  protocol === "HTTPS" || protocol === "TLS" ? "TLS" : protocol;

/** The socket that a listener needs. UDP and TCP can use the same port number. */
export const socketOf = ({ protocol, port }: ContendingListener): string =>
  `${protocol === "UDP" ? "UDP" : "TCP"} ${port}`;

/**
 * Finds indistinguishable listeners of one Gateway or ListenerSet. All of them lose, because the API forbids picking a winner. Omit broken
 * listeners from `contenders`: they must not take a port or host from others.
 */
export function findListenerConflicts(contenders: readonly ContendingListener[]): ReadonlyMap<string, Problem> {
  const conflicts = new Map<string, Problem>();
  for (const sharing of Map.groupBy(contenders, socketOf).values()) {
    const port = sharing[0]?.port ?? 0;
    const transports = new Set(sharing.map(({ protocol }) => initialProtocolOf(protocol)));
    if (transports.size > 1) {
      for (const { name, protocol } of sharing) {
        const conflicting = sharing.filter(
          (other) => initialProtocolOf(other.protocol) !== initialProtocolOf(protocol),
        );
        const message = `port ${port} conflicts with ${formatList(conflicting.map((other) => `${other.name} (${other.protocol})`))}`;
        conflicts.set(name, { reason: ListenerReasonProtocolConflict, message });
      }
      continue;
    }
    for (const [hostname, same] of Map.groupBy(sharing, (contender) => contender.hostname)) {
      if (same.length === 1) continue;
      const what = hostname === anyHost ? "no hostname" : `hostname ${hostname}`;
      for (const { name } of same) {
        const conflicting = same.filter((other) => other.name !== name).map((other) => other.name);
        const message = `port ${port} with ${what} conflicts with ${formatList(conflicting)}`;
        conflicts.set(name, { reason: ListenerReasonHostnameConflict, message });
      }
    }
  }
  return conflicts;
}
