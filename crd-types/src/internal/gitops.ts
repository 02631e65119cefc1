// The annotations of Argo CD and Flux that our recipe uses: docs/guides/gitops.md

export const argoSyncOptions = "argocd.argoproj.io/sync-options";
export const argoSyncWave = "argocd.argoproj.io/sync-wave";
export const fluxPrune = "kustomize.toolkit.fluxcd.io/prune";

/** They ask both tools never to delete an object, even with its Application or Kustomization. */
export const keepAnnotations = { [argoSyncOptions]: "Prune=false,Delete=false", [fluxPrune]: "disabled" } as const;
