import { fieldAt, fieldOf, fieldsOf, listOf, textOf } from "../../core/lib/index.ts";
import type { WrittenObject } from "./documents.ts";
import type { ObjectIdentity } from "./finding.ts";

/** The kinds from which operators make a Secret: of Sealed Secrets, External Secrets, Vault, 1Password and cert-manager. */
const secretGeneratorKinds = /^((Sealed|External|Vault(Static|Dynamic|PKI))Secret|OnePasswordItem|Certificate)$/;

/** The Secrets that cert-manager makes for the listeners of a Gateway or ListenerSet that names an issuer. */
export function secretsIssuedFor({ kind, namespace, value }: WrittenObject & ObjectIdentity): readonly string[] {
  const annotations = Object.keys(fieldsOf(fieldAt(value, "metadata", "annotations")));
  const hasIssuer = annotations.some((name) => /^cert-manager\.io\/(cluster-)?issuer$/.test(name));
  return (hasIssuer && /^(Gateway|ListenerSet)$/.test(kind) ? listOf(fieldAt(value, "spec", "listeners")) : [])
    .filter((listener) => fieldOf(listener, "hostname") !== undefined)
    .flatMap((listener) => listOf(fieldAt(listener, "tls", "certificateRefs")))
    .filter((ref) => (fieldOf(ref, "namespace") ?? namespace) === namespace)
    .map((ref) => `Secret ${namespace}/${textOf(fieldOf(ref, "name"))}`);
}

/** The Secret that an operator makes of an object, as `kind key`. */
export function secretGeneratedBy(object: WrittenObject & ObjectIdentity): string | undefined {
  const { kind, namespace, name, value } = object;
  if (!secretGeneratorKinds.test(kind)) return undefined;
  const target = fieldOf(value["spec"], "target") ?? fieldOf(value["spec"], "destination");
  const secretName = textOf(fieldOf(target, "name") ?? fieldOf(value["spec"], "secretName")) || name;
  return `Secret ${namespace || "default"}/${secretName}`;
}
