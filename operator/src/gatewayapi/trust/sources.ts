import type { ConfigMap, Secret } from "@gatewright/crd-types/core/v1";
import { readTrustBundle } from "../../core/kubernetes-facts/index.ts";
import { objectKey, type Store, type StoredKind, storedKinds } from "../../core/store/index.ts";
import { entryNames, entryText } from "../entry-text.ts";
import { formatKind, formatList } from "../messages.ts";
import { type ParsedCertificates, readCertificates } from "./certificates.ts";
import { crlEntryName } from "./revocation-lists.ts";

/** A kind of object that can hold CA certificates. To support another, add it to `sourceDefinitions`. */
export type AuthoritySource = {
  readonly kind: StoredKind;
  readonly isNamespaced: boolean;
  /** Reads the object's certificates; undefined if it does not exist. */
  readonly read: (objects: Store["objects"], key: string) => ParsedCertificates | undefined;
  /** Reads the text of the object's revocation lists. Undefined if it has none. */
  readonly readLists?: (objects: Store["objects"], key: string) => string | undefined;
  /** Finds the other entries that have revocation lists, which are not used. */
  readonly findStrayLists?: (objects: Store["objects"], key: string) => readonly string[];
};

const caEntryName = "ca.crt";

/** Reads the CA entry of a Secret or ConfigMap, which may contain more than certificates. */
const readCaEntry = (object: Secret | ConfigMap | undefined): ParsedCertificates | undefined =>
  object && readCertificates(entryText(object, caEntryName), caEntryName);

const crlTextOf = (object: Secret | ConfigMap | undefined): string | undefined =>
  object && entryText(object, crlEntryName);

/** The entries besides `ca.crt` and `ca.crl` with a list that `ca.crl` lacks. A list in DER is known only by its entry's name. */
function strayCrlEntriesOf(object: Secret | ConfigMap | undefined): readonly string[] {
  if (object === undefined) return [];
  const used = crlTextOf(object);
  return entryNames(object).filter((name) => {
    const text = name === caEntryName || name === crlEntryName ? "" : (entryText(object, name) ?? "").trim();
    if (text.includes("BEGIN X509 CRL")) return used?.includes(text) !== true;
    return used === undefined && text !== "" && /(^|[^a-z])crls?($|[^a-z])/i.test(name);
  });
}

/**
 * Reads a ClusterTrustBundle. It validates as strictly as the API server does, since the bundle may come from a file.
 */
export function readClusterTrustBundle(objects: Store["objects"], key: string): ParsedCertificates | undefined {
  const bundle = objects.ClusterTrustBundle.get(key);
  if (bundle === undefined) return undefined;
  const { trustBundle } = bundle.spec;
  const parsed = readTrustBundle(trustBundle);
  return parsed.kind === "certificates"
    ? readCertificates(trustBundle, "spec.trustBundle")
    : { kind: "unusable", message: `spec.trustBundle cannot be used: ${formatList(parsed.problems, "; ")}` };
}

const sourceDefinitions = [
  {
    kind: "ConfigMap",
    read: (objects, key) => readCaEntry(objects.ConfigMap.get(key)),
    readLists: (objects, key) => crlTextOf(objects.ConfigMap.get(key)),
    findStrayLists: (objects, key) => strayCrlEntriesOf(objects.ConfigMap.get(key)),
  },
  {
    kind: "Secret",
    read: (objects, key) => readCaEntry(objects.Secret.get(key)),
    readLists: (objects, key) => crlTextOf(objects.Secret.get(key)),
    findStrayLists: (objects, key) => strayCrlEntriesOf(objects.Secret.get(key)),
  },
  { kind: "ClusterTrustBundle", read: readClusterTrustBundle },
] as const satisfies readonly Pick<AuthoritySource, "kind" | "read" | "readLists" | "findStrayLists">[];

/** Keyed by `group/kind`, as `formatKind` writes it. */
export const authoritySources: ReadonlyMap<string, AuthoritySource> = new Map(
  sourceDefinitions.map((row) => {
    const { kind } = row;
    const { group, namespaced } = storedKinds[kind];
    return [formatKind({ group, kind }), { ...row, isNamespaced: namespaced }];
  }),
);

/** The object's key in its table. For a cluster-scoped kind, the referrer's namespace is ignored. */
export const sourceKey = ({ isNamespaced }: AuthoritySource, namespace: string, name: string): string =>
  isNamespaced ? objectKey(namespace, name) : name;
