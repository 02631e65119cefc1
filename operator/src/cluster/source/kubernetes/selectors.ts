import type { StoredKind } from "../../../core/store/index.ts";

/**
 * Types of Secrets that nothing refers to. There can be many large ones, such as Helm releases; not requesting them saves
 * memory and keeps them from leaking.
 */
const otherSecretTypes = [
  "helm.sh/release.v1",
  "kubernetes.io/service-account-token",
  "kubernetes.io/dockercfg",
  "kubernetes.io/basic-auth",
  "kubernetes.io/ssh-auth",
  "bootstrap.kubernetes.io/token",
];

/** Selectors for the list and watch requests of a kind. */
export function selectorsOf(kind: StoredKind): Readonly<Record<string, string>> {
  return kind === "Secret" ? { fieldSelector: otherSecretTypes.map((type) => `type!=${type}`).join(",") } : {};
}
