export type ResourcePath = {
  /** Empty for the core group. */
  readonly group: string;
  readonly version: string;
  readonly plural: string;
  /** Undefined for cluster-scoped kinds, and for lists of all namespaces. */
  readonly namespace?: string;
  /** Undefined for lists and POST requests. */
  readonly name?: string;
  readonly subresource?: string;
};

/** The URL path of a resource, for example `/apis/apps/v1/namespaces/web/deployments/front/status`. */
export function resourcePath({ group, version, plural, namespace, name, subresource }: ResourcePath): string {
  const parts = [
    ...(group === "" ? ["api"] : ["apis", group]),
    version,
    ...(namespace === undefined ? [] : ["namespaces", namespace]),
    plural,
    ...(name === undefined ? [] : [name]),
    ...(subresource === undefined ? [] : [subresource]),
  ];
  return `/${parts.map(encodeURIComponent).join("/")}`;
}

/** The path of a list in one namespace. A path that names a namespace already stays as it is. */
export const namespacedPath = (namespace: string, path: string): string =>
  path.includes("/namespaces/") ? path : path.replace(/(?=\/[^/]+$)/, `/namespaces/${namespace}`);
