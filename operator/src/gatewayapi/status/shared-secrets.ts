// Warns if another team can read the Secrets of a Service's HTTPFilter, because its own Gateway routes to that Service
// and so gets them. A Gateway whose namespace may not route there is assumed to be the platform team's.
import type { HTTPFilter } from "@gatewright/crd-types/config/v1";
import { nodesConfiguration } from "../../core/ir/index.ts";
import { namespaceOf } from "../../core/lib/index.ts";
import { storedKinds, storeKeyOf } from "../../core/store/index.ts";
import { describeBackend, parseBackendName } from "../backend-objects.ts";
import { dataRefsOf, type FilterTarget } from "../filters/index.ts";
import { type Problem, warningOf } from "../problem.ts";
import type { Grants } from "../refs/index.ts";
import type { AncestorFinder } from "./backend-tls.ts";

type ObjectRef = { readonly kind: keyof typeof storedKinds; readonly key: string };

export function sharedSecretWarnings(
  filter: HTTPFilter,
  targets: readonly FilterTarget[],
  gatewaysRequesting: AncestorFinder["requesting"],
  grants: Grants | undefined,
): readonly Problem[] {
  const permits = (from: ObjectRef["kind"], namespace: string, { kind, key }: ObjectRef) =>
    grants?.permits(
      { group: storedKinds[from].group, kind: from, namespace },
      { group: storedKinds[kind].group, kind, namespace: namespaceOf(key), name: key.slice(key.indexOf("/") + 1) },
    );

  function warningAt(gateway: string, { service, field }: FilterTarget): readonly Problem[] {
    const [gatewayNamespace, backend] = [namespaceOf(gateway), parseBackendName(service)];
    if (gateway === nodesConfiguration || gatewayNamespace === filter.metadata.namespace) return [];
    if (!permits("HTTPRoute", gatewayNamespace, backend) && !permits("GRPCRoute", gatewayNamespace, backend)) return [];
    const secret = dataRefsOf({ kind: "HTTPFilter", key: storeKeyOf(filter), object: filter }).find(
      (ref) => ref.kind === "Secret" && !permits("Gateway", gatewayNamespace, ref),
    );
    if (secret === undefined) return [];
    const message = `the owner of Gateway ${gateway} can read Secret ${secret.key}, because it serves ${describeBackend(service)}; if that is intended, grant the Secret to the Gateways of namespace ${gatewayNamespace} by a ReferenceGrant`;
    return [warningOf("secret-shared", message, field)];
  }

  return targets.flatMap((target) =>
    gatewaysRequesting([target.service]).flatMap((gateway) => warningAt(gateway, target)),
  );
}
