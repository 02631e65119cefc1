// Objects of GitOps tools, and the verdicts of the pipeline in docs/guides/gitops.md.
import type { Diff } from "../../../operator/src/inspect/review/index.ts";

export const document = (apiVersion: string, kind: string, key: string, fields: object, metadata = {}): string => {
  const [namespace, name] = key.split("/");
  return `\n---\n${JSON.stringify({ apiVersion, kind, metadata: { ...(namespace && { namespace }), name, ...metadata }, ...fields })}\n---\n`;
};

export const release = (values: object = {}, spec: object = {}): string =>
  document("helm.toolkit.fluxcd.io/v2", "HelmRelease", "shop/admin", { spec: { values, ...spec } });

export const failsPipeline = ({ counts }: Diff): boolean =>
  ["lost-guard", "other-namespace", "cannot-say"].some((kind) => kind in counts);
