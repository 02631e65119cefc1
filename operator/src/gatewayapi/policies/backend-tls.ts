// Translates BackendTLSPolicies into upstream TLS settings and status conditions. `Authority` in a name stands for
// certificate authority (CA).
import type { BackendTLSPolicyValidation as OverlaidValidation } from "@gatewright/crd-types/cluster-trust-bundle-ref/gateway/v1";
import {
  type BackendTLSPolicy,
  BackendTLSPolicyConditionResolvedRefs,
  BackendTLSPolicyReasonInvalidCACertificateRef,
  BackendTLSPolicyReasonInvalidKind,
  BackendTLSPolicyReasonNoValidCACertificate,
  type BackendTLSPolicyValidation,
  PolicyConditionAccepted,
  PolicyReasonInvalid,
} from "@gatewright/crd-types/gateway/v1";
import type { UpstreamTls } from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import type { Store } from "../../core/store/index.ts";
import { conditionFor } from "../conditions.ts";
import { describeProblems, joinProblems, type Problem } from "../problem.ts";
import {
  type Authorities,
  authorityKey,
  type AuthorityProblem,
  type AuthorityRef,
  bundleRefOf,
  type ResolvedTrust,
} from "../trust/index.ts";
import type { DesiredCondition } from "../views.ts";
import {
  backendOfTarget,
  createPolicyPrecedence,
  policyTargetProblems,
  type PolicyTargets,
  policyTargetsOf,
} from "./targets.ts";
import { unreadProblem } from "../unread.ts";
import { parseBackendTlsOptions } from "./tls-options.ts";

/** A translated BackendTLSPolicy, by its key. */
export type BackendTlsView = {
  /** The TLS settings. Undefined without a usable CA, and then Envoy must not connect to the backends. */
  readonly tls: UpstreamTls | undefined;
  readonly conditions: readonly DesiredCondition[];
  /** The names of the targeted backends. */
  readonly services: readonly string[];
  /** Problems with targets. They are kept apart from `conditions`, because a condition has only one reason. */
  readonly unreached?: readonly Problem[];
};

export type BackendTls = {
  readonly policies: Table<BackendTlsView>;
  /** The policy that applies to a Service port. A policy for the port wins, then the oldest. */
  readonly policyFor: (service: string, portName: string) => BackendTlsView | undefined;
};

/** The CA objects that policies refer to, by `authorityKey`. */
export const indexPolicyAuthorities = (graph: Graph, { objects }: Store): Table<ReadonlySet<string>> =>
  graph.index("policyAuthorities", objects.BackendTLSPolicy, (policy) => policyCaRefs(policy).map(authorityKey));

export function createBackendTls(
  graph: Graph,
  store: Store,
  { resolve }: Pick<Authorities, "resolve">,
  backends: PolicyTargets,
): BackendTls {
  const { BackendTLSPolicy } = store.objects;
  const { winnerAt, conflictOf } = createPolicyPrecedence(graph, BackendTLSPolicy);

  const policies = graph.map("backendTlsPolicies", {
    from: BackendTLSPolicy,
    compute: (policy, key): BackendTlsView => {
      const targets = policyTargetsOf(policy);
      const trust = resolve(policyCaRefs(policy));
      const missing = policyTargetProblems(backends, policy);
      const { parameters, warnings, problem: optionsProblem } = parseBackendTlsOptions(policy);
      const unusable = unreadProblem(policy, PolicyReasonInvalid) ?? optionsProblem;
      const translated =
        unusable === undefined ? translateValidation(policy.spec.validation, trust, validationField) : {};
      const noTarget = missing.length === targets.length ? joinProblems(missing) : undefined;
      const problem = unusable ?? translated.problem ?? conflictOf(key, targets) ?? noTarget;
      return {
        tls: translated.tls && parameters ? { ...translated.tls, parameters } : translated.tls,
        conditions: [conditionFor(PolicyConditionAccepted, problem, [...missing, ...warnings]), resolvedRefs(trust)],
        ...(missing.length > 0 && { unreached: missing }),
        services: [...new Set(targets.map(({ target }) => backendOfTarget(target)))],
      };
    },
  });

  return {
    policies,
    policyFor: (service, portName) => {
      const winner = winnerAt(service, portName);
      return winner === undefined ? undefined : policies.get(winner);
    },
  };
}

const validationField = "spec.validation";

export const policyCaRefs = ({ metadata: { namespace = "" }, spec }: BackendTLSPolicy): readonly AuthorityRef[] =>
  validationCaRefs(spec.validation, namespace, validationField);

/**
 * The references to CAs in a `validation`, whose path is `at`. They include `clusterTrustBundleRef`, an unreleased
 * field that only CRDs with our overlay have (codegen/overlay.md). They stay in `namespace` unless `mayCrossNamespaces` is
 * set.
 */
export function validationCaRefs(
  validation: Partial<Omit<OverlaidValidation, "caCertificateRefs">> & {
    readonly caCertificateRefs?: readonly (Pick<AuthorityRef, "group" | "kind" | "name"> & {
      readonly namespace?: string;
    })[];
  },
  namespace: string,
  at: string,
  mayCrossNamespaces = false,
): readonly AuthorityRef[] {
  const { caCertificateRefs = [], clusterTrustBundleRef } = validation;
  const refs = caCertificateRefs.map((ref, index) => ({
    ...ref,
    namespace: (mayCrossNamespaces ? ref.namespace : undefined) ?? namespace,
    field: `${at}.caCertificateRefs[${index}]`,
  }));
  return clusterTrustBundleRef === undefined
    ? refs
    : [...refs, bundleRefOf(clusterTrustBundleRef, namespace, `${at}.clusterTrustBundleRef`)];
}

/** Gives either TLS settings, or why there is no usable CA. */
export function translateValidation(
  validation: BackendTLSPolicyValidation,
  trust: ResolvedTrust,
  at: string,
): { readonly tls?: UpstreamTls; readonly problem?: Problem } {
  const authorities = trustedCasOf(validation, trust);
  return authorities === undefined
    ? { problem: missingCaProblem(validation, trust, at) }
    : { tls: { serverName: validation.hostname, authorities, subjectAltNames: subjectAltNamesOf(validation) } };
}

function trustedCasOf(
  { wellKnownCACertificates }: BackendTLSPolicyValidation,
  { bundle, problems }: ResolvedTrust,
): UpstreamTls["authorities"] | undefined {
  if (bundle !== "") return { kind: "bundle", pem: bundle };
  // A policy whose references are all invalid does not fall back to the system's CAs.
  return problems.length === 0 && wellKnownCACertificates === "System" ? { kind: "system" } : undefined;
}

function missingCaProblem(
  { wellKnownCACertificates }: BackendTLSPolicyValidation,
  { problems }: ResolvedTrust,
  at: string,
): Problem {
  if (problems.length === 0 && wellKnownCACertificates !== undefined)
    return {
      reason: PolicyReasonInvalid,
      field: `${at}.wellKnownCACertificates`,
      message: `${wellKnownCACertificates} is not supported`,
    };
  const reason = BackendTLSPolicyReasonNoValidCACertificate;
  return problems.length === 0
    ? { reason, field: at, message: "no CA certificate is specified" }
    : // `parts` is empty, because ResolvedRefs lists these problems.
      { reason, message: describeProblems(problems), parts: [] };
}

const caProblemReasons: Readonly<Record<AuthorityProblem["kind"], string>> = {
  "unknown-kind": BackendTLSPolicyReasonInvalidKind,
  "absent-kind": BackendTLSPolicyReasonInvalidKind,
  // This problem does not occur: references stay in the policy's namespace, so they need no ReferenceGrant.
  "not-permitted": BackendTLSPolicyReasonInvalidCACertificateRef,
  invalid: BackendTLSPolicyReasonInvalidCACertificateRef,
};

/** A policy's condition `ResolvedRefs`. `otherRefProblems` are problems with references other than those to CAs. */
export function resolvedRefs(
  { problems, warnings }: ResolvedTrust,
  otherRefProblems: readonly Problem[] = [],
): DesiredCondition {
  const problem = joinProblems([
    ...problems.map(({ kind, ...rest }) => ({ reason: caProblemReasons[kind], ...rest })),
    ...otherRefProblems,
  ]);
  return conditionFor(BackendTLSPolicyConditionResolvedRefs, problem, warnings);
}

/** The names that a backend's certificate must have. If `subjectAltNames` is set, the hostname is used only for SNI. */
function subjectAltNamesOf({
  hostname,
  subjectAltNames = [],
}: BackendTLSPolicyValidation): UpstreamTls["subjectAltNames"] {
  const names = subjectAltNames.flatMap(({ type, hostname: dns, uri }) => {
    const value = type === "URI" ? uri : dns;
    return value === undefined || value === ""
      ? []
      : [{ kind: type === "URI" ? ("uri" as const) : ("dns" as const), value }];
  });
  return names.length === 0 ? [{ kind: "dns", value: hostname }] : names;
}
