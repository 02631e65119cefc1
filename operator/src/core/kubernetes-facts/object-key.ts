// An object's key is `namespace/name`. Longer keys and Envoy's names join it to other parts by `|`, `:`, `@`, a space and
// so on, and are split at these again. That is sound for the names of objects, which cannot have such characters. But a
// reference may name any text, so it must become a key here and nowhere else.

/** Spares the characters of Kubernetes names, and of variables such as `${APP}` and `$(APP)`. None of them separates parts of a key. */
const needsEscape = /[^\w.${}()-]+/g;

const percentEncoded = (text: string): string =>
  Buffer.from(text).toString("hex").toUpperCase().replaceAll(/../g, "%$&");

/** A valid name stays as it is, and `app|80` becomes `app%7C80`, which nothing is named. */
const keyPart = (text: string): string => text.replace(needsEscape, percentEncoded);

/** The key of the object with exactly this namespace and name. No other object has it, whatever the texts are. */
export const objectKey = (namespace: string, name: string): string => `${keyPart(namespace)}/${keyPart(name)}`;

/** Whether `objectKey` had to escape something, so that no cluster can have the object. */
export const isImpossibleKey = (key: string): boolean => key.includes("%");

/** The namespace in an object's key; empty if the object has none. */
export const namespaceOf = (key: string): string => key.slice(0, Math.max(0, key.indexOf("/")));
