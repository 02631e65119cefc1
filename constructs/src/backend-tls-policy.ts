import type { BackendTLSPolicySpec } from "@gatewright/crd-types/gateway/v1";
import type { Construct } from "constructs";
import { copyOf } from "./copies.ts";
import * as api from "./generated/backend-tls-policy.ts";
import type * as inputs from "./generated/inputs/gateway/v1.ts";
import { listOf } from "./options.ts";
import { withKind } from "./origins.ts";
import { type LocalReference, localReference, requireKind, type Targets } from "./references.ts";
import type { NamedObject } from "./shapes.ts";
import { append, type CommonOptions, type Mutable, objectOf, pathOf, requireKnown } from "./spec.ts";
import { validateAtSynth } from "./validation.ts";

/** Creates references to trusted CAs. */
export const Trust = {
  /** A ClusterTrustBundle, or the name of one that the cluster has. */
  clusterTrustBundle: (bundle: NamedObject | string): LocalReference =>
    localReference(
      typeof bundle === "string"
        ? { group: "certificates.k8s.io", kind: "ClusterTrustBundle", name: bundle }
        : requireKind("Trust.clusterTrustBundle", bundle, ["ClusterTrustBundle"]),
    ),
  /** The certificates under `ca.crt` of a ConfigMap of the same namespace. */
  configMap: (configMap: Pick<NamedObject, "name" | "metadata">): LocalReference =>
    localReference(requireKind("Trust.configMap", withKind(configMap, "ConfigMap"), ["ConfigMap"])),
} as const;

export type BackendTlsPolicyOptions = CommonOptions & {
  /** Services of the same namespace, or single ports of them. */
  readonly targets: Targets<inputs.BackendTLSPolicySpec>;
  /** The hostname that the backends' certificates must be valid for. */
  readonly hostname: string;
  /**
   * ConfigMaps, Secrets or ClusterTrustBundles with the CAs of the backends' certificates.
   * @default - the system's CAs
   */
  readonly trust?: NonNullable<inputs.BackendTLSPolicyValidation["caCertificateRefs"]>;
  /** @default - the hostname alone */
  readonly subjectAltNames?: NonNullable<BackendTLSPolicySpec["validation"]["subjectAltNames"]>;
};

/**
 * Makes Envoy connect to the target Services with TLS, and verify their certificates against the given CAs.
 *
 * @example
 * ```ts
 * new gw.BackendTlsPolicy(chart, "cart-tls", {
 *   targets: [service],
 *   hostname: "cart.shop.svc",
 *   trust: [gw.Trust.clusterTrustBundle("internal-ca")],
 * });
 * ```
 */
export class BackendTlsPolicy extends api.BackendTlsPolicy {
  readonly #spec: Mutable<inputs.BackendTLSPolicySpec>;

  constructor(scope: Construct, id: string, props: BackendTlsPolicyOptions | api.BackendTlsPolicyInput) {
    requireKnown<BackendTlsPolicyOptions>(pathOf(scope, id), props, [
      "targets",
      "hostname",
      "trust",
      "subjectAltNames",
    ]);
    const object = objectOf<inputs.BackendTLSPolicySpec, BackendTlsPolicyOptions>(
      props,
      ({ targets, hostname, trust, subjectAltNames }) => ({
        targetRefs: listOf("targets", targets),
        validation: {
          hostname,
          ...(trust === undefined
            ? { wellKnownCACertificates: "System" }
            : { caCertificateRefs: listOf("trust", trust) }),
          ...(subjectAltNames !== undefined && { subjectAltNames }),
        },
      }),
    );
    super(scope, id, object);
    this.#spec = object.spec;
    validateAtSynth(this);
  }

  /** Applies the policy to one more backend, like an entry of `targets`. */
  addTarget(target: BackendTlsPolicyOptions["targets"][number]): void {
    this.#spec.targetRefs = append(this.#spec.targetRefs, copyOf(target));
  }
}
