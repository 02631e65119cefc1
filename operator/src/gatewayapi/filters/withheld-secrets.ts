// The owner of a Gateway can read all that its Envoys get. A grant to route to a Service is no grant of the Secrets of
// that Service's filters and extensions, so the Gateway of a team that has only such a grant does not get them. A
// Gateway whose namespace may not route there is taken for the platform's: docs/reference/isolation.md
import { acknowledgedBy } from "@gatewright/crd-types/internal";
import { namespaceOf } from "../../core/kubernetes-facts/index.ts";
import { type Store, storedKinds } from "../../core/store/index.ts";
import type { Problem } from "../problem.ts";
import type { Grants } from "../refs/index.ts";
import { dataRefsOf } from "./data-refs.ts";

type ObjectRef = { readonly kind: keyof typeof storedKinds; readonly key: string };

/** A filter or extension of `backend`, which a route in `routeNamespace` would bring to a Gateway. */
type SecretUse = {
  readonly kind: "HTTPFilter" | "TrafficExtension";
  readonly key: string;
  readonly backend: ObjectRef;
  readonly routeNamespace: string;
  readonly gateway: string;
};

/** Why the Gateway may not get the object; undefined if it may. */
export type SecretGrantCheck = (use: SecretUse) => Problem | undefined;

export function createSecretGrantCheck({ objects }: Store, grants: Grants): SecretGrantCheck {
  const permits = (from: ObjectRef["kind"], namespace: string, { kind, key }: ObjectRef) =>
    grants.permits(
      { group: storedKinds[from].group, kind: from, namespace },
      { group: storedKinds[kind].group, kind, namespace: namespaceOf(key), name: key.slice(key.indexOf("/") + 1) },
    );

  return ({ kind, key, backend, routeNamespace, gateway }) => {
    const [owner, team] = [namespaceOf(key), namespaceOf(gateway)];
    // An owner who attaches a route to a Gateway has chosen that Gateway.
    if (owner === team || owner === routeNamespace || owner !== namespaceOf(backend.key)) return undefined;
    if (!permits("HTTPRoute", team, backend) && !permits("GRPCRoute", team, backend)) return undefined;
    const change =
      kind === "HTTPFilter"
        ? { kind, key, object: objects.HTTPFilter.get(key) }
        : { kind, key, object: objects.TrafficExtension.get(key) };
    if (acknowledgedBy(change.object).includes("secret-shared")) return undefined;
    const secret = dataRefsOf(change).find((ref) => ref.kind === "Secret" && !permits("Gateway", team, ref));
    return (
      secret && {
        reason: "RefNotPermitted",
        message: `the owner of Gateway ${gateway} could read Secret ${secret.key}, which ${kind} ${key} uses for the backend; if that is intended, grant the Secret to the Gateways of namespace ${team} by a ReferenceGrant`,
      }
    );
  };
}
