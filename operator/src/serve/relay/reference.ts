/** How xDS resources name a module: by its order, and by the hash of the file that the operator has verified. */
export type ModuleReference = { readonly order: string; readonly sha256: string };

/** The cluster of Envoy's bootstrap that leads to the operator. */
export const mirrorCluster = "gatewright-ads";
export const mirrorOrigin = `https://${mirrorCluster}`;
export const mirrorPrefix = `${mirrorOrigin}/modules/`;

/**
 * The id of the order that fetches this order's file. That is the order itself, except for an order for earlier
 * settings of the same file, whose id is `OWNER+SUFFIX`.
 */
export const ownerOf = (order: string): string => order.replace(/\+.*/, "");

export const formatReference = ({ order, sha256 }: ModuleReference): string =>
  `${mirrorPrefix}${ownerOf(order)}/${sha256}`;

export function parseReference(url: string): ModuleReference | undefined {
  if (!url.startsWith(mirrorPrefix)) return undefined;
  const [, order, sha256] = /^([a-f0-9]{16})\/([a-f0-9]{64})$/.exec(url.slice(mirrorPrefix.length)) ?? [];
  return order === undefined || sha256 === undefined ? undefined : { order, sha256 };
}

/** The name under which Envoy keeps a module that it has downloaded. */
export const downloadName = (sha256: string): string => `envoy_dynamic_module_${sha256}.so`;
