// Checks whether a ServicePolicy's `routeTo: ClusterIP` can apply. It makes Envoy connect to the cluster IP instead of
// the pods, so that another service mesh can route the connection. It is ignored while our own mesh is enabled, which
// would capture the Gateway's connections, run the Service's access checks again with the Gateway as the client, and
// follow the Service's routes with the Gateway's identity.
import { isIP } from "node:net";
import type { Service } from "@gatewright/crd-types/core/v1";
import { describeBackend } from "../backend-objects.ts";
import { type Problem, warningOf } from "../problem.ts";

export const clusterIpOf = ({ spec }: Service): string | undefined =>
  [spec?.clusterIP, spec?.clusterIPs?.[0]].find((address = "") => isIP(address) !== 0);

/** Warns if Envoy connects to the endpoints of a Service, although its policy asks for the cluster IP. */
export function ignoredClusterIpWarnings(
  name: string,
  service: Service | undefined,
  hasMesh: boolean,
): readonly Problem[] {
  if (service === undefined || (!hasMesh && clusterIpOf(service) !== undefined)) return [];
  const why = hasMesh ? "Gatewright's mesh is enabled" : "it has no cluster IP";
  return [warningOf("futile-setting", `has no effect on ${describeBackend(name)}, because ${why}`, "spec.routeTo")];
}
