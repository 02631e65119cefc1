// `BackendDefinition` is the interface of a kind of backend, such as Service or ServiceImport. Other
// code reads a kind's definition and never compares its name, or else a forgotten branch would treat a new kind as a
// Service. The names of kinds and their selectors are in `core/store`, because `cluster/source` may not import
// translation. Policies are translated before backends, so they get their facts as `PolicyTargets`.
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
import type { GuardBypassChecks } from "../bypass.ts";
import type { BackendPurpose } from "../purposes.ts";

/**
 * What a folder of `kinds` exports. Every member is required, so that the compiler reports what a new kind lacks. The
 * functions are methods, so that kinds with different objects fit into one list.
 */
export type BackendDefinition<Stored> = {
  /** Presents the object as a Service, as far as it has such fields. Policies and filters look up its ports there. */
  asService(object: Stored): Service;
  /**
   * The port that a reference leads to, given the port that it specifies, if any. Undefined if the reference must
   * specify one.
   */
  portOf(declaredPort: number | undefined): number | undefined;
  /** Why no object of this kind may be used in this way, whatever ReferenceGrants exist; undefined if it may. */
  refusalOf(use: BackendUse): Pick<Problem, "reason" | "message"> | undefined;
  /** The label by which EndpointSlices name such a backend. Undefined if it selects pods itself. */
  readonly sliceLabel: string | undefined;
  /** Whether the backend has no endpoints unless there are EndpointSlices for it. */
  needsSlices(object: Stored): boolean;
  /** The kinds of policies that cannot target such a backend, each with the reason for messages. */
  readonly refusedPolicies: Readonly<Partial<Record<BackendPolicyKind, string>>>;
  /** The CAs and client certificates of its own TLS settings. */
  tlsRefsOf(object: Stored): TlsRefs;
  /**
   * The servers that Envoy calls for such a backend's requests, such as a picker. They are in its namespace. Undefined
   * if this kind never has any.
   */
  readonly serversOf: Methods<Stored>["serversOf"] | undefined;
  /** The field of the backend's status with an entry for each Gateway. Undefined if we write no status. */
  readonly statusList: "ancestors" | "parents" | undefined;
  /** The features that a GatewayClass reports for it, while the cluster has the kind. */
  readonly features: readonly string[];
  /** Builds the `spec` of a valid placeholder for a missing object. `ports` are those that references to it need. */
  standIn(ports: PlaceholderPorts): Fields;
  translate(context: BackendKindContext): BackendKindTables;
};

type Methods<Stored> = {
  serversOf(object: Stored): readonly { readonly ref: BackendObjectReference; readonly transport: BackendTransport }[];
};

type BackendUse = {
  readonly purpose: BackendPurpose;
  readonly from: GrantFrom;
  /** The namespace of the backend. */
  readonly namespace: string;
};

export type TlsRefs = {
  readonly authorities: readonly AuthorityRef[];
  readonly certificates: readonly SecretObjectReference[];
};

export const noTlsRefs: TlsRefs = { authorities: [], certificates: [] };

type PlaceholderPorts = {
  /** All ports that references need, in the form of a Service's ports. */
  readonly all: readonly Fields[];
  /** The first port number that a reference states. */
  readonly stated: number | undefined;
};

export type UsedBackend = BackendId & { readonly transport: BackendTransport };

export type BackendKindContext = Pick<BackendSources, "policyFor" | "settingsFor" | "clusterNames"> & {
  readonly graph: Graph;
  readonly store: Store;
  readonly authorities: Pick<Authorities, "resolve">;
  /** The name of a client certificate in the IR's `secrets` table, or why there is none. */
  readonly certificateOf: (
    namespace: string,
    ref: SecretObjectReference,
  ) => string | (Problem & { readonly kept?: string });
  readonly certificateWarningsOf?: (namespace: string, ref: SecretObjectReference) => readonly Problem[];
  readonly bypasses: GuardBypassChecks;
  /** Whether the objects come from files, whose backends may be on loopback. */
  readonly isFromFiles: boolean;
  /** Resolves a reference that may not leave the namespace of `from`. */
  readonly resolveOwn: (
    from: GrantFrom,
    ref: BackendObjectReference,
    purpose: BackendPurpose,
    transport: BackendTransport,
  ) => { readonly kind: "cluster"; readonly cluster: Cluster } | (Problem & { readonly kind: "unresolved" });
  /** Translates a port of `service`, with the policies that target the backend. */
  readonly readPort: (backend: UsedBackend, service: Service | undefined, bypassAt?: GuardBypassAtPort) => BackendView;
};

type GuardBypassAtPort = NonNullable<BackendSources["bypassAt"]>;

type BackendKindTables = {
  readonly read: (backend: UsedBackend) => BackendView;
  /** Set for a kind that has a `statusList`. */
  readonly report?: BackendStatusSource;
};

export type BackendStatusSource = {
  /** A table whose keys are those of the objects that get a status. */
  readonly keys: Table<unknown>;
  /**
   * The conditions of an object at one Gateway. `externalNameDenialReason` returns why that Gateway may not connect to
   * external hostnames, if it may not; call it only for an object with such a hostname.
   */
  readonly conditionsOf: (
    key: string,
    externalNameDenialReason: () => string | undefined,
  ) => readonly DesiredCondition[];
};
