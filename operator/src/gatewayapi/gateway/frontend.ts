// Translates a Gateway's `spec.tls.frontend`, the validation of client certificates. Authorities are CAs.
import type { FrontendTLSValidation as OverlaidValidation } from "@gatewright/crd-types/cluster-trust-bundle-ref/gateway/v1";
import {
  AllowInsecureFallback,
  BackendTLSPolicyReasonInvalidKind,
  type FrontendTLSValidation,
  type Gateway,
  GatewayConditionInsecureFrontendValidationMode,
  GatewayReasonConfigurationChanged,
  GroupName,
  ListenerReasonInvalidCACertificateKind,
  ListenerReasonInvalidCACertificateRef,
  ListenerReasonNoValidCACertificate,
  ListenerReasonRefNotPermitted,
  type TLSConfig,
} from "@gatewright/crd-types/gateway/v1";
import type { ClientValidation } from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import { storeKeyOf } from "../../core/store/index.ts";
import { trueCondition } from "../conditions.ts";
import { validationCaRefs } from "../policies/index.ts";
import { joinProblems, type Problem } from "../problem.ts";
import type { Grants } from "../refs/index.ts";
import { type Authorities, authorityKey, type AuthorityProblem, type AuthorityRef } from "../trust/index.ts";
import type { DesiredCondition } from "../views.ts";

/** The validation for one port. */
export type FrontendView = {
  /** How client certificates are validated. Undefined without a usable CA, and then all clients are refused. */
  readonly clients?: ClientValidation;
  /** Why the port's listeners are not accepted. */
  readonly refusal?: Problem;
  /** Why the references of the port's listeners are not resolved. */
  readonly unresolved?: Problem;
  readonly warnings?: readonly Problem[];
};

export type Frontend = {
  /** The default for all other ports. */
  readonly fallback: FrontendView | undefined;
  readonly perPort: ReadonlyMap<number, FrontendView | undefined>;
};

/** An entry in `perPort` replaces the default, even if it is empty. Undefined if clients need no certificate. */
export const frontendTlsAtPort = ({ fallback, perPort }: Frontend, port: number): FrontendView | undefined =>
  perPort.has(port) ? perPort.get(port) : fallback;

/** The CA objects that Gateways refer to for client validation, by `authorityKey`. */
export const indexFrontendAuthorities = (graph: Graph, gateways: Table<Gateway>): Table<ReadonlySet<string>> =>
  graph.index("frontendAuthorities", gateways, (gateway) => frontendAuthorityRefs(gateway).map(authorityKey));

export const frontendAuthorityRefs = (gateway: Gateway): readonly AuthorityRef[] =>
  validationsOf(gateway).flatMap((validation) => refsOf(validation, gateway.metadata.namespace ?? "", ""));

export function resolveFrontend(gateway: Gateway, grants: Grants, authorities: Authorities): Frontend {
  const { default: fallback, perPort = [] } = gateway.spec.tls?.frontend ?? {};
  const { namespace = "" } = gateway.metadata;
  const owner = { kind: "Gateway", namespace, gateway: storeKeyOf(gateway), grants, authorities };
  const view = (config: TLSConfig | undefined, field: string) =>
    config?.validation && translateFrontendValidation(config.validation, `spec.tls.frontend.${field}`, owner);
  return {
    fallback: view(fallback, "default"),
    perPort: new Map(perPort.map(({ port, tls }, index) => [port, view(tls, `perPort[${index}].tls`)])),
  };
}

/**
 * Says in a problem's message that its field belongs to the Gateway, since listeners of a ListenerSet report it too.
 */
const withGatewayField = ({ field = "", message, ...problem }: Problem): Problem => ({
  ...problem,
  message: `${field} of the Gateway: ${message}`,
});

function translateFrontendValidation(
  validation: FrontendTLSValidation,
  field: string,
  owner: ClientCaReferrer,
): FrontendView {
  const refs = refsOf(validation, owner.namespace, `${field}.validation`);
  const accept = validation.mode === AllowInsecureFallback ? "any" : "valid";
  const { clients, problems, warnings } = resolveClientValidation(refs, accept, owner);
  const problem = joinProblems(problems.map(withGatewayField));
  const unresolved = problem && { unresolved: problem };
  if (clients === undefined)
    return {
      refusal: {
        reason: ListenerReasonNoValidCACertificate,
        message: "spec.tls.frontend of the Gateway has no usable CA certificate; all clients are rejected",
        // `parts` is empty, because each bad reference is already listed through `unresolved`.
        ...(problem && { parts: [] }),
      },
      ...unresolved,
    };
  return { clients, ...unresolved, ...(warnings.length > 0 && { warnings: warnings.map(withGatewayField) }) };
}

/** The Gateway or ListenerSet that refers to the CAs of clients. */
export type ClientCaReferrer = {
  readonly kind: string;
  readonly namespace: string;
  /** The key of the Gateway that serves the clients. */
  readonly gateway: string;
  readonly grants: Grants;
  readonly authorities: Authorities;
};

/** Resolves the CAs of clients. Without a usable one, `clients` is undefined. */
export function resolveClientValidation(
  refs: readonly AuthorityRef[],
  accept: ClientValidation["accept"],
  { kind, namespace, gateway, grants, authorities }: ClientCaReferrer,
) {
  const permits = (ref: AuthorityRef) => grants.permits({ group: GroupName, kind, namespace }, ref);
  const { bundle, revocation, problems, warnings } = authorities.resolve(refs, permits, "clients", gateway);
  return {
    clients: bundle === "" ? undefined : { authorities: bundle, accept, ...(revocation && { revocation }) },
    problems: problems.map(({ kind: why, ...rest }): Problem => ({ reason: authorityReasons[why], ...rest })),
    warnings,
  };
}

/** The condition `InsecureFrontendValidationMode`, if some port accepts clients without a valid certificate. */
export function insecureFrontendCondition(gateway: Gateway): readonly DesiredCondition[] {
  return validationsOf(gateway).some(({ mode }) => mode === AllowInsecureFallback)
    ? [
        trueCondition(
          GatewayConditionInsecureFrontendValidationMode,
          GatewayReasonConfigurationChanged,
          `clients without a valid certificate are accepted: mode ${AllowInsecureFallback} in spec.tls.frontend`,
        ),
      ]
    : [];
}

function validationsOf({ spec }: Gateway): readonly FrontendTLSValidation[] {
  const frontend = spec.tls?.frontend;
  return [frontend?.default, ...(frontend?.perPort ?? []).map(({ tls }) => tls)].flatMap(
    (config) => config?.validation ?? [],
  );
}

/** The references to CAs. Unlike those of a policy, they may name another namespace. */
const refsOf = (validation: OverlaidValidation, namespace: string, field: string): readonly AuthorityRef[] =>
  validationCaRefs(validation, namespace, field, true);

const authorityReasons: Readonly<Record<AuthorityProblem["kind"], string>> = {
  "unknown-kind": ListenerReasonInvalidCACertificateKind,
  // Listeners have no reason for a kind that the cluster lacks, so GEP-5075 prescribes BackendTLSPolicy's.
  "absent-kind": BackendTLSPolicyReasonInvalidKind,
  "not-permitted": ListenerReasonRefNotPermitted,
  invalid: ListenerReasonInvalidCACertificateRef,
};
