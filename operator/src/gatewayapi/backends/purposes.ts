// Only requests that a rule forwards pass through a backend's guards. This file decides which other uses, such as
// mirrors, are allowed although they skip them. Every reference must state its purpose: with a check in each feature, a
// forgotten one would let requests bypass a guard whose status is fine.
import { type BackendObject, describeBackend, formatBackendName } from "../backend-objects.ts";
import { describeLossAt, type GuardLoss } from "../guard-losses.ts";
import type { GrantFrom } from "../refs/index.ts";
import type { MtlsBackend } from "./backend.ts";

/** Why an object refers to a backend. */
export type BackendPurpose =
  | "requests"
  | "standby"
  | "connections"
  | "standbyConnections"
  | "mirror"
  | "ruleAuthorization"
  | "listenerAuthorization"
  | "filterServer"
  | "errorPages"
  | "provider"
  | "callout"
  | "picker"
  | "collector";

type PurposeRule =
  /** Requests with this purpose pass the backend's guards. */
  | { readonly access: "guarded" }
  | {
      /**
       * Who may use a guarded backend for this purpose. A ReferenceGrant names only the referrer's kind, not its
       * purpose.
       * - `granted`: whoever has a grant, or is in the backend's namespace. All references of that kind skip the
       *   guards, so a grant can only mean this use.
       * - `owner`: only the backend's namespace, since a grant to that kind may be meant for another use.
       * - `never`: nobody, since the clients of any number of routes would then reach the backend without its guards.
       */
      readonly access: "granted" | "owner" | "never";
      /** Names the traffic that skips the guards, in the plural, for messages. */
      readonly traffic: string;
      readonly remedy?: string;
    };

const accessByPurpose: Readonly<Record<BackendPurpose, PurposeRule>> = {
  requests: { access: "guarded" },
  // This counts as guarded, because `routes/forwarding/failover.ts` requires that the primary has all guards of its standby.
  standby: { access: "guarded" },
  connections: { access: "granted", traffic: "connections" },
  // The grant that lets connections reach the primary need not cover its standby.
  standbyConnections: { access: "never", traffic: "connections" },
  mirror: { access: "never", traffic: "mirrored requests" },
  ruleAuthorization: {
    access: "owner",
    traffic: "authorization requests",
    remedy: "use an HTTPFilter with forwardAuth, and a ReferenceGrant for HTTPFilters",
  },
  listenerAuthorization: { access: "granted", traffic: "authorization requests" },
  filterServer: { access: "granted", traffic: "calls from a filter" },
  errorPages: { access: "never", traffic: "requests for error pages" },
  provider: { access: "granted", traffic: "requests for keys" },
  callout: { access: "granted", traffic: "calls from an extension" },
  picker: { access: "granted", traffic: "calls to an endpoint picker" },
  collector: { access: "granted", traffic: "spans and logs" },
};

export type GuardedUse = {
  readonly purpose: BackendPurpose;
  readonly from: GrantFrom;
  readonly backend: BackendObject;
  /** The key of an HTTPFilter that guards the backend. */
  readonly guard?: string | undefined;
  /** Set if `guard` is the key of a TrafficExtension instead. */
  readonly guardKind?: "TrafficExtension" | undefined;
  readonly losses?: readonly GuardLoss[] | undefined;
  /** Whether the backend's owner has permitted the referrer's kind: by a ReferenceGrant, or by sharing its namespace. */
  readonly isGranted: () => boolean;
};

/** Why a backend that has a guard, or has lost one, cannot be used in this way; undefined: it can. */
export function guardedUseRefusal({
  purpose,
  from,
  backend,
  guard,
  guardKind,
  losses: [loss] = [],
  isGranted,
}: GuardedUse): string | undefined {
  const rule = accessByPurpose[purpose];
  if (rule.access === "guarded" || (guard ?? loss) === undefined) return undefined;
  if (rule.access === "granted" && isGranted()) return undefined;
  if (rule.access === "owner" && isInBackendNamespace(from, backend)) return undefined;
  const title = describeBackend(formatBackendName(backend));
  if (guard === undefined && loss !== undefined)
    return `${title} cannot be used: ${describeLossAt(title, loss, `it gets no ${rule.traffic}`)}`;
  const remedy = rule.access === "granted" ? `its namespace needs a ReferenceGrant for ${from.kind}s` : rule.remedy;
  const why = `${guardKind ?? "HTTPFilter"} ${guard} guards ${title}, and ${rule.traffic} would bypass that guard`;
  return remedy === undefined ? why : `${why}; ${remedy}`;
}

const isInBackendNamespace = (from: GrantFrom, { key }: BackendObject): boolean => key.startsWith(`${from.namespace}/`);

const mtlsRefusalReasons: Partial<Record<BackendPurpose, string>> = {
  mirror: "a mirrored request would not have the identity of its caller",
  provider: "the operator, which fetches the keys, has no identity in the mesh",
};

/** Why a port with mTLS cannot be used in this way; undefined: it can. */
export function mtlsRefusalOf(
  { purpose, from, backend }: Pick<GuardedUse, "purpose" | "from" | "backend">,
  { policy, admitsNodes }: MtlsBackend,
): string | undefined {
  const [rule, title] = [accessByPurpose[purpose], describeBackend(formatBackendName(backend))];
  if (admitsNodes && rule.access === "owner" && !isInBackendNamespace(from, backend))
    return `ServicePolicy ${policy} admits nodes to ${title}, so ${rule.traffic} could pass the policy's callers check with a node's identity; ${rule.remedy}`;
  const why = mtlsRefusalReasons[purpose];
  return why && `ServicePolicy ${policy} sets mtls for ${title}, and ${why}`;
}
