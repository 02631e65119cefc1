import { readFile } from "node:fs/promises";

/** Reads the cluster's DNS domain from `/etc/resolv.conf`. Undefined outside a pod. */
export async function findClusterDomain(resolverFile = "/etc/resolv.conf"): Promise<string | undefined> {
  const text = await readFile(resolverFile, "utf8").catch(() => "");
  const domains = text.split("\n").flatMap((line) => /^\s*search\s+(.*)/.exec(line)?.[1]?.trim().split(/\s+/) ?? []);
  // The kubelet writes `<namespace>.svc.<domain> svc.<domain> <domain>`.
  return domains
    .find((domain) => domain.startsWith("svc."))
    ?.slice("svc.".length)
    .replace(/\.$/, "");
}

/**
 * Completes a Service's name, `name.namespace.svc`, so that resolvers use no search path. Other names are unchanged.
 */
export const absoluteName = (name: string, clusterDomain: string | undefined): string =>
  clusterDomain !== undefined && name.endsWith(".svc") ? `${name}.${clusterDomain}.` : name;
