import { computesFingerprints, filtersOfHost, fingerprintCommands, keyOfOrigin } from "../../core/ir/index.ts";
import type { Graph } from "../../core/lib/index.ts";
import { headerUseOf, traitsOf } from "../../filters/index.ts";
import { type Problem, warningOf } from "../problem.ts";
import type { WarningSources } from "./sources.ts";

/**
 * Returns a warning for an HTTPFilter that uses a TLS fingerprint which its Gateway does not compute. A filter cannot
 * switch that on, since the change of the listener would drain the connections of all teams.
 */
export function createFingerprintWarnings(graph: Graph, { virtualHosts, proxies, telemetry }: WarningSources) {
  const using = graph.index("hostsUsingFingerprints", virtualHosts, (host) =>
    filtersOfHost(host).flatMap((each) =>
      traitsOf(each).changesMessages && fingerprintCommands.some((name) => headerUseOf(each)?.reads(name.toLowerCase()))
        ? keyOfOrigin(each.origin)
        : [],
    ),
  );
  return (filter: string): readonly Problem[] => {
    const [gateway] = [...(using.get(filter) ?? [])]
      .flatMap((host): string | [] => virtualHosts.get(host)?.proxy ?? [])
      .filter((key) => proxies.get(key) && !computesFingerprints({ ...proxies.get(key), ...telemetry.get(key) }))
      .toSorted();
    if (gateway === undefined) return [];
    const message = `TLS fingerprints are empty at Gateway ${gateway}; set clients.tlsFingerprints: true in its MeshConfig`;
    return [warningOf("empty-fingerprint", message)];
  };
}
