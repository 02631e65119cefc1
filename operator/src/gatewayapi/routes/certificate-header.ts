// Backends believe the header in which a Gateway names a client's certificate. So it is kept like the header of a login
// wherever a request can reach another team: docs/adr/0075.
import type { ClientSettings, Route } from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import { backendOfCluster } from "../backends/index.ts";
import { backendsOf, filtersOfAuthor, namesIn, writesOf } from "./additions.ts";
import { clusterNamesOf } from "./clusters-of.ts";

export const certificateHeader = "x-forwarded-client-cert";

/** The keys of the Gateways that set the header. Other client settings do not change it. */
export const createCertificateForwarders = (graph: Graph, settings: Table<ClientSettings>): Table<true> =>
  graph.derive<true>("certificateForwarders", {
    keysOf: [settings],
    compute: (gateway) => (settings.get(gateway)?.certificateDetails === undefined ? undefined : true),
  });

/** Whether a backend, mirror or server of the route is in another namespace. */
export const reachesOthers = (route: Route): boolean =>
  clusterNamesOf(route).some(
    (cluster) => backendOfCluster(cluster)?.key.startsWith(`${route.origin.namespace}/`) === false,
  );

/** Whether the route's author changes the header where it is kept. */
export const changesCertificateHeader = (route: Route): boolean =>
  backendsOf(route).some((backend) =>
    [
      ...namesIn(route.requestHeaders, backend.requestHeaders),
      ...filtersOfAuthor(route, backend).flatMap(writesOf),
    ].includes(certificateHeader),
  ) && reachesOthers(route);
