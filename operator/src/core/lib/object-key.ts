export const objectKey = (namespace: string, name: string): string => `${namespace}/${name}`;

/** The namespace in an object's key; empty if the object has none. */
export const namespaceOf = (key: string): string => key.slice(0, Math.max(0, key.indexOf("/")));
