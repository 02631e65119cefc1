import { filtersOfHost, keyOfOrigin, parseVirtualHostKey } from "../../core/ir/index.ts";
import type { Graph } from "../../core/lib/index.ts";
import { headerUseOf, traitsOf } from "../../filters/index.ts";
import { type Problem, warningOf } from "../problem.ts";
import type { WarningSources } from "./sources.ts";

/**
 * Returns a warning for an HTTPFilter that passes on fields of an unverified client certificate, which the client can
 * choose.
 */
export function createCertificateWarnings(graph: Graph, { virtualHosts, listenerGroups }: WarningSources) {
  const unverified = graph.index("tablesWithUnverifiedClients", listenerGroups, ({ listeners }) =>
    listeners.flatMap(({ clients, routeTable }) => (clients?.accept === "any" ? (routeTable ?? []) : [])),
  );
  const hostsByFilter = graph.index("hostsCopyingCertificates", virtualHosts, (host) =>
    filtersOfHost(host).flatMap((each) =>
      traitsOf(each).changesMessages && peerCertificateVariables.some((name) => headerUseOf(each)?.reads(name))
        ? keyOfOrigin(each.origin)
        : [],
    ),
  );
  return (filter: string): readonly Problem[] => {
    const [parent] = [...(hostsByFilter.get(filter) ?? [])]
      .flatMap((host) => [...(unverified.get(parseVirtualHostKey(host).routeTable) ?? [])])
      .toSorted();
    if (parent === undefined) return [];
    const message = `${parent} has AllowInsecureFallback, so any client can choose the names in %DOWNSTREAM_PEER_…% with a certificate of its own; use the listener's options client-ca and client-certificate: Optional instead`;
    return [warningOf("unverified-header", message)];
  };
}

/** The certificate fields that a backend cannot verify. It can verify the whole certificate or its fingerprint. */
const peerCertificateVariables = [
  "subject",
  "issuer",
  "serial",
  "uri_san",
  "dns_san",
  "ip_san",
  "email_san",
  "othername_san",
  "cert_v_",
].map((part) => `%downstream_peer_${part}`);
