/** How xDS resources name a module: by its order, and by the hash of the file that the operator has verified. */
export type ModuleReference = { readonly order: string; readonly sha256: string };

/** The cluster of Envoy's bootstrap that leads to the operator. */
export const mirrorCluster = "gatewright-ads";
export const mirrorOrigin = `https://${mirrorCluster}`;
export const mirrorPrefix = `${mirrorOrigin}/modules/`;

/** The order whose file this one uses: itself, unless it has earlier settings of that file, and so a suffix. */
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
