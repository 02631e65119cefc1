import type { Cluster } from "../../core/ir/index.ts";
import { parseVariant, presenting } from "./cluster-name.ts";

/** Derives the named variant from a backend's cluster. Undefined if the name belongs to another backend. */
export function clusterVariant(own: Cluster, name: string): Cluster | undefined {
  if (own.name === name) return own;
  const { base, certificate, ruleRetries } = parseVariant(name);
  if (own.name !== base) return undefined;
  const { tls } = own;
  return {
    ...own,
    name,
    ...(tls && certificate !== undefined && { tls: { ...tls, clientCertificate: certificate } }),
    ...(ruleRetries && { ruleRetries: { statsName: presenting(base, certificate) } }),
  };
}
