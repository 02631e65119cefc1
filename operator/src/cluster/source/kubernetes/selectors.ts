import type { StoredKind } from "../../../core/store/index.ts";

/**
 * Types of Secrets that nothing may refer to: Helm's releases, which are many and large, and tokens for the cluster
 * itself, which a filter could otherwise send to a backend.
 */
const otherSecretTypes = ["helm.sh/release.v1", "kubernetes.io/service-account-token", "bootstrap.kubernetes.io/token"];

/** Selectors for the list and watch requests of a kind. */
export function selectorsOf(kind: StoredKind): Readonly<Record<string, string>> {
  return kind === "Secret" ? { fieldSelector: otherSecretTypes.map((type) => `type!=${type}`).join(",") } : {};
}
