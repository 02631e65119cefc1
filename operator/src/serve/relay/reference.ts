// Formats and parses the URLs at which Envoy downloads Wasm and dynamic modules from the operator (the mirror).

/** `order` is the id of an assignment, a module revision to keep ready. `sha256` is that of the verified file. */
export type ModuleReference = { readonly order: string; readonly sha256: string };

/** The cluster of Envoy's bootstrap that leads to the operator. */
export const mirrorCluster = "gatewright-ads";
export const mirrorOrigin = `https://${mirrorCluster}`;
export const mirrorPrefix = `${mirrorOrigin}/modules/`;

/**
 * The id of the assignment that fetches the file for `id`. That is `id` itself, except for an assignment for earlier
 * settings of the same file, whose id is `OWNER+SUFFIX`.
 */
export const fetchingAssignmentOf = (id: string): string => id.replace(/\+.*/, "");

export const formatReference = ({ order: id, sha256 }: ModuleReference): string =>
  `${mirrorPrefix}${fetchingAssignmentOf(id)}/${sha256}`;

export function parseReference(url: string): ModuleReference | undefined {
  if (!url.startsWith(mirrorPrefix)) return undefined;
  const [, id, sha256] = /^([a-f0-9]{16})\/([a-f0-9]{64})$/.exec(url.slice(mirrorPrefix.length)) ?? [];
  return id === undefined || sha256 === undefined ? undefined : { order: id, sha256 };
}

/** The name under which Envoy keeps a module that it has downloaded. */
export const downloadName = (sha256: string): string => `envoy_dynamic_module_${sha256}.so`;
