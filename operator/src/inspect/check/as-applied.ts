// Makes manifests look to `check` as they will once a GitOps tool has applied them: with variables filled in and
// namespaces set. Data that SOPS has encrypted counts as unknown.
import { hash } from "node:crypto";
import { filled, givenOrDefault, hasLateData, lookupIn, usesIn, type Values } from "@gatewright/crd-types/internal";
import { type Fields, fieldsOf, isFields, textOf } from "../../core/lib/index.ts";
import { storedKindOf, storedKinds } from "../../core/store/index.ts";
import type { WrittenObject } from "./documents.ts";
import type { ObjectIdentity } from "./finding.ts";
import { indexGenerators, targetNamespaceOf } from "./releases.ts";

/** `values` are the user's, and `samples` are made up. Without either, placeholders are plain text. */
export type PlaceholderValues = { readonly values?: Values | undefined; readonly samples?: Values | undefined };

type AppliedObject = Pick<WrittenObject, "value" | "unsampled" | "variables" | "unknownData">;

const ciphertext = /^ENC\[AES256_GCM,/;

/**
 * Matches values and files that SOPS has encrypted, and values masked by flate, `argocd app manifests` or `flux build`.
 */
const encryptedOrMasked = /ENC\[AES256_GCM,|^\.\.PLACEHOLDER_|^\+{8,}$|^\*\*SOPS\*\*$/;

/** Whether an entry is encrypted or masked, in plain text or in Base64. */
const isEncryptedOrMasked = (entry: unknown): boolean =>
  encryptedOrMasked.test(textOf(entry)) || encryptedOrMasked.test(Buffer.from(textOf(entry), "base64").toString());

/** Outside of a Secret's or ConfigMap's data, an encrypted value is treated as a placeholder. */
const ciphertextAsPlaceholders = (object: Fields): Fields =>
  JSON.parse(JSON.stringify(object), (_, each: unknown) =>
    ciphertext.test(textOf(each)) ? `\${ENCRYPTED_${hash("sha256", textOf(each)).slice(0, 8).toUpperCase()}}` : each,
  );

/** Fills in the user's values and the placeholders' defaults. */
export const withValues = <Whole>(object: Whole, values: Values | undefined): Whole =>
  values ? filled(object, givenOrDefault(values, fieldsOf(object))) : object;

export function asApplied(written: Fields, { values, samples }: PlaceholderValues): AppliedObject {
  const { sops, ...rest } = written;
  const plain = isFields(sops) ? rest : written;
  const kind = storedKindOf(textOf(written["apiVersion"]), textOf(written["kind"]));
  const { data, stringData, binaryData, type: _, ...withoutData } = plain;
  const entries = { ...fieldsOf(data), ...fieldsOf(binaryData), ...fieldsOf(stringData) };
  const isUnknown =
    (kind === "Secret" || kind === "ConfigMap") &&
    (Object.values(entries).some(isEncryptedOrMasked) ||
      (values !== undefined && hasLateData(withValues(plain, values))));
  const known = isUnknown ? withoutData : plain;
  const unsampled = withValues(isFields(sops) ? ciphertextAsPlaceholders(known) : known, values);
  const value = samples && kind ? filled(unsampled, lookupIn(samples)) : unsampled;
  const variables = kind && values && usesIn({ name: "", object: known["spec"] }).map(({ name }) => name);
  return {
    value,
    ...(variables && { variables }),
    ...(value !== unsampled && { unsampled }),
    ...(isUnknown && { unknownData: entries }),
  };
}

/** Many charts omit the namespace, and rely on their Helm release to set it. */
export function withReleaseNamespaces<Each extends WrittenObject & ObjectIdentity>(
  objects: readonly Each[],
): readonly Each[] {
  const generators = objects.filter(targetNamespaceOf);
  if (generators.length === 0) return objects;
  const generatorsOf = indexGenerators(generators);
  return objects.map((object) => {
    const kind = storedKindOf(textOf(object.value["apiVersion"]), object.kind);
    const lacksNamespace = object.namespace === "" && (kind === undefined || storedKinds[kind].namespaced);
    const [namespace] = lacksNamespace ? generatorsOf(object).map(targetNamespaceOf) : [];
    if (namespace === undefined) return object;
    const metadata = { ...fieldsOf(object.value["metadata"]), namespace };
    return { ...object, namespace, ...(kind && { value: { ...object.value, metadata } }) };
  });
}
