export const objectKey = (namespace: string, name: string): string => `${namespace}/${name}`;

/** Empty for the key of an object without a namespace. */
export const namespaceOf = (key: string): string => key.slice(0, Math.max(0, key.indexOf("/")));
