import type { DatabaseKind } from "../../../core/lib/index.ts";
import {
  frameMessage,
  type Relay,
  type RelayClient,
  type Relayed,
  substitutedSuffix,
  unframeMessage,
} from "../../ads/index.ts";
import { decodeResponse } from "../../relay/index.ts";
import type { LocalDatabases } from "./local-databases.ts";
import { insertLookups, mayHaveLookups } from "./lookups.ts";

/**
 * Extends a relay so that it replaces the GeoIP placeholders in routes with real lookups, if its Envoy has the
 * databases. When a missing database arrives, it makes the Envoy reconnect to get those routes again.
 */
export function withDatabases<R extends Relay>(
  relay: R,
  { protocol, reconnect }: Pick<RelayClient, "protocol" | "reconnect">,
  databases: LocalDatabases,
): R {
  const lacking = new Set<DatabaseKind>();

  function convert(relayed: Relayed): Relayed | Promise<Relayed> {
    if (relayed.kind !== "forward" || !mayHaveLookups(relayed.framed)) return relayed;
    const { resources, encode } = decodeResponse(protocol, unframeMessage(relayed.framed));
    const missed: DatabaseKind[] = [];
    for (const entry of resources) {
      const before = missed.length;
      insertLookups(entry.resource, (kind) => databases.pathOf(kind) ?? void missed.push(kind));
      // Mark the version of a resource for which a database is missing. When Envoy reconnects and states that version,
      // the server sends the resource again.
      if (missed.length > before && !entry.version.endsWith(substitutedSuffix)) entry.version += substitutedSuffix;
    }
    const arrivals = [...new Set(missed)].flatMap((kind) => databases.arrival(kind) ?? []);
    if (arrivals.length > 0) return Promise.all(arrivals).then(() => convert(relayed));
    for (const kind of missed) lacking.add(kind);
    return { kind: "forward", framed: frameMessage(encode()) };
  }

  const unsubscribe = databases.onArrival(() => {
    if (lacking.values().some((kind) => databases.pathOf(kind))) reconnect("a database has become available");
  });
  return {
    ...relay,
    pass: (framed) => {
      const relayed = relay.pass(framed);
      return relayed instanceof Promise ? relayed.then(convert) : convert(relayed);
    },
    close: () => {
      unsubscribe();
      relay.close();
    },
  };
}
