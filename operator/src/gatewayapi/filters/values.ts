import type { KeyReference } from "@gatewright/crd-types/config/v1";
import { objectKey, type Store } from "../../core/store/index.ts";
import { placeholderProvider, type ValueReader } from "../../filters/index.ts";
import { entryBytes, entryNames, entryText } from "../entry-text.ts";
import { missingObject, type Problem } from "../problem.ts";
import { grantProblem, type Grants } from "../refs/index.ts";

/** A `ValueReader`, with the problems that it has recorded while reading Secrets and ConfigMaps. */
export type RecordingValueReader = ValueReader & { readonly problems: Problem[]; readonly warnings: Problem[] };

export function createValueReader(
  { Secret, ConfigMap }: Store["objects"],
  grants: Grants,
  ownNamespace: string,
): RecordingValueReader {
  const problems: Problem[] = [];
  const warnings: Problem[] = [];

  /** Reads the Secret or ConfigMap of a reference. Returns undefined, and records a problem, if it is unavailable. */
  function dataOf(ref: Pick<KeyReference, "kind" | "name" | "namespace">, field: string) {
    const { kind = "Secret", namespace = ownNamespace, name } = ref;
    const key = objectKey(namespace, name);
    // Check the grant first, so that the message does not reveal whether the object exists.
    const from = { group: "config.aether.io", kind: "HTTPFilter", namespace: ownNamespace };
    const forbidden = grantProblem(grants, from, { group: "", kind, namespace, name });
    if (forbidden !== undefined) {
      problems.push({ ...forbidden, field });
      return undefined;
    }
    const object = kind === "Secret" ? Secret.get(key) : ConfigMap.get(key);
    if (object === undefined) problems.push({ reason: "RefNotFound", field, ...missingObject(kind, key) });
    return object;
  }

  return {
    problems,
    warnings,
    warn: (field, message) => void warnings.push({ reason: "NoEffect", field, message }),
    provider: placeholderProvider,
    reject: (field, message) => {
      // A missing entry is read as an empty one, which the caller may then reject. Report that field only once.
      if (!problems.some((problem) => problem.field === field)) problems.push({ reason: "Invalid", field, message });
    },
    text: (ref, field, encoding) => {
      const object = dataOf(ref, field);
      if (object === undefined) return "";
      const value = encoding ? entryBytes(object, ref.key)?.toString(encoding) : entryText(object, ref.key);
      if (value !== undefined) return value;
      const { kind = "Secret", namespace = ownNamespace, name } = ref;
      const key = objectKey(namespace, name);
      problems.push({
        reason: "RefNotFound",
        field,
        subject: { kind, key, trouble: "invalid" },
        message: `${kind} ${key} has no entry ${JSON.stringify(ref.key)}`,
      });
      return "";
    },
    entries: (ref, field) => {
      const object = dataOf(ref, field);
      if (object === undefined) return {};
      return Object.fromEntries(entryNames(object).map((name) => [name, entryText(object, name) ?? ""]));
    },
  };
}
