/** How xDS resources name a module: by its order, and by the hash of the file that the operator has verified. */
export type ModuleReference = { readonly order: string; readonly sha256: string };

/** The cluster of Envoy's bootstrap that leads to the operator. */
export const mirrorCluster = "gatewright-ads";
export const mirrorOrigin = `https://${mirrorCluster}`;
export const mirrorPrefix = `${mirrorOrigin}/modules/`;

export const formatReference = ({ order, sha256 }: ModuleReference): string => `${mirrorPrefix}${order}/${sha256}`;

export function parseReference(url: string): ModuleReference | undefined {
  if (!url.startsWith(mirrorPrefix)) return undefined;
  const [, order, sha256] = /^([a-f0-9]{16})\/([a-f0-9]{64})$/.exec(url.slice(mirrorPrefix.length)) ?? [];
  return order === undefined || sha256 === undefined ? undefined : { order, sha256 };
}

/** The references in an encoded message. */
export function findReferences(bytes: Buffer): readonly ModuleReference[] {
  const length = mirrorPrefix.length + 16 + 1 + 64;
  const urls: string[] = [];
  for (let at = bytes.indexOf(mirrorPrefix); at >= 0; at = bytes.indexOf(mirrorPrefix, at + 1))
    urls.push(bytes.toString("latin1", at, at + length));
  return urls.flatMap((url) => parseReference(url) ?? []);
}

/** The name under which Envoy keeps a module that it has downloaded. */
export const downloadName = (sha256: string): string => `envoy_dynamic_module_${sha256}.so`;
