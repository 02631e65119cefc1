import type { Service } from "@gatewright/crd-types/core/v1";
import type { BackendObjectReference, SecretObjectReference } from "@gatewright/crd-types/gateway/v1";
import type { Cluster } from "../../../core/ir/index.ts";
import type { Fields, Graph, Table } from "../../../core/lib/index.ts";
import type { Store } from "../../../core/store/index.ts";
import type { BackendPolicyKind } from "../../policies/index.ts";
import type { Problem } from "../../problem.ts";
import type { GrantFrom } from "../../refs/index.ts";
import type { Authorities, AuthorityRef } from "../../trust/index.ts";
import type { DesiredCondition } from "../../views.ts";
import type { BackendSources, BackendView } from "../backend.ts";
import type { BackendId, BackendTransport } from "../backend-id.ts";
import type { Bypasses } from "../bypass.ts";
import type { Purpose } from "../purposes.ts";

/**
 * What a folder of `kinds` exports: docs/adr/0095. Every member is required, so that the compiler names what a new kind
 * lacks. The functions are methods, so that kinds with different objects fit into one list.
 */
export type BackendDefinition<Stored> = {
  /** The object with as many of a Service's fields as it has. Policies and filters find their ports there. */
  asService(object: Stored): Service;
  /** The port of a reference that states this one, or none. Undefined: the reference is incomplete. */
  portOf(stated: number | undefined): number | undefined;
  /** Why no object of the kind can be referred to in this way, whatever is granted. */
  refusalOf(use: BackendUse): Pick<Problem, "reason" | "message"> | undefined;
  /** The label by which EndpointSlices name it. Undefined if its endpoints are the pods of its `podSelectorOf`. */
  readonly sliceLabel: string | undefined;
  /** Whether it has no endpoints without EndpointSlices. */
  needsSlices(object: Stored): boolean;
  /** The policies that cannot target it, each with the reason in words. */
  readonly refusedPolicies: Readonly<Partial<Record<BackendPolicyKind, string>>>;
  /** The CAs and client certificates of its own TLS settings. */
  tlsRefsOf(object: Stored): TlsRefs;
  /** The backends that Envoy calls for its requests, in its namespace. Undefined if no object of the kind has any. */
  readonly serversOf: Methods<Stored>["serversOf"] | undefined;
  /** The list of its status that has an entry for each Gateway. Undefined if we write no status. */
  readonly statusList: "ancestors" | "parents" | undefined;
  /** The features that a GatewayClass reports for it, while the cluster has the kind. */
  readonly features: readonly string[];
  /** The `spec` of a valid object in place of a missing one. `ports` are those that its references need. */
  standIn(ports: StandInPorts): Fields;
  translate(context: KindContext): KindTables;
};

type Methods<Stored> = {
  serversOf(object: Stored): readonly { readonly ref: BackendObjectReference; readonly transport: BackendTransport }[];
};

export type BackendUse = {
  readonly purpose: Purpose;
  readonly from: GrantFrom;
  /** The namespace of the backend. */
  readonly namespace: string;
};

export type TlsRefs = {
  readonly authorities: readonly AuthorityRef[];
  readonly certificates: readonly SecretObjectReference[];
};

export const noTlsRefs: TlsRefs = { authorities: [], certificates: [] };

export type StandInPorts = {
  /** In the form of a Service's. */
  readonly all: readonly Fields[];
  /** The first number that a reference states. */
  readonly stated: number | undefined;
};

export type UsedBackend = BackendId & { readonly transport: BackendTransport };

export type KindContext = Pick<BackendSources, "policyFor" | "settingsFor" | "clusterNames"> & {
  readonly graph: Graph;
  readonly store: Store;
  readonly authorities: Pick<Authorities, "resolve">;
  /** The name of a client certificate in the IR's `secrets` table, or why there is none. */
  readonly certificateOf: (namespace: string, ref: SecretObjectReference) => string | Problem;
  readonly bypasses: Bypasses;
  /** The objects come from files, whose backends may be on loopback. */
  readonly isFromFiles: boolean;
  /** Resolves a reference within the namespace of `from`. */
  readonly resolveOwn: (
    from: GrantFrom,
    ref: BackendObjectReference,
    purpose: Purpose,
    transport: BackendTransport,
  ) => { readonly kind: "cluster"; readonly cluster: Cluster } | (Problem & { readonly kind: "unresolved" });
  /** Translates a port of `service`, with the policies that target the backend. */
  readonly readPort: (backend: UsedBackend, service: Service | undefined, bypassAt?: BypassAt) => BackendView;
};

export type BypassAt = NonNullable<BackendSources["bypassAt"]>;

export type KindTables = {
  readonly read: (backend: UsedBackend) => BackendView;
  /** For a kind with a `statusList`. */
  readonly report?: BackendReport;
};

export type BackendReport = {
  /** Has the keys of the objects. */
  readonly keys: Table<unknown>;
  /** `deniedNames` says why the Gateway connects to no external name. It is read only if it matters. */
  readonly conditionsOf: (key: string, deniedNames: () => string | undefined) => readonly DesiredCondition[];
};
