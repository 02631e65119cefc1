import type { ConfigMap, Secret } from "@gatewright/crd-types/core/v1";
import { decodeLeniently } from "@gatewright/crd-types/text";

type DataEntries = Readonly<Record<string, string>>;

/**
 * The entries of a Secret or ConfigMap, plain and in base64. A Secret from a file may still have `stringData`. kubectl
 * puts files that are not UTF-8 into a ConfigMap's `binaryData`.
 */
const entriesOf = (object: Secret | ConfigMap): { readonly plain: DataEntries; readonly base64: DataEntries } =>
  object.kind === "ConfigMap"
    ? { plain: object.data ?? {}, base64: object.binaryData ?? {} }
    : { plain: object.stringData ?? {}, base64: object.data ?? {} };

export const entryNames = (object: Secret | ConfigMap): readonly string[] => [
  ...new Set(Object.values(entriesOf(object)).flatMap((entries) => Object.keys(entries))),
];

export function entryBytes(object: Secret | ConfigMap, name: string): Buffer | undefined {
  const { plain, base64 } = entriesOf(object);
  if (Object.hasOwn(plain, name)) return Buffer.from(plain[name] ?? "");
  return Object.hasOwn(base64, name) ? Buffer.from(base64[name] ?? "", "base64") : undefined;
}

/** The text of an entry. Most entries are made from files, so an entry may be in another encoding than UTF-8. */
export function entryText(object: Secret | ConfigMap, name: string): string | undefined {
  const bytes = entryBytes(object, name);
  return bytes && decodeLeniently(bytes);
}
