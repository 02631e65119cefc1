import { supportedReleases } from "@gatewright/crd-types";

/**
 * A match condition that checks the version of Kubernetes. On a supported version it is always true. An older API
 * server lacks `isIP`, so it rejects the object that has this condition, and quotes the expression with its CEL
 * comment.
 */
export const versionCondition = {
  name: "kubernetes-version",
  expression: `isIP('::1') // Gatewright needs Kubernetes ${supportedReleases.kubernetes.oldest} or newer`,
} as const;
