import { fieldOf, textOf } from "../../core/lib/index.ts";
import type { WrittenObject } from "./documents.ts";
import type { ObjectIdentity } from "./finding.ts";

/** The kinds from which operators make a Secret: of Sealed Secrets, External Secrets, Vault, 1Password and cert-manager. */
const secretGeneratorKinds = /^((Sealed|External|Vault(Static|Dynamic|PKI))Secret|OnePasswordItem|Certificate)$/;

/** The Secret that an operator makes of an object, as `kind key`. */
export function secretGeneratedBy(object: WrittenObject & ObjectIdentity): string | undefined {
  const { kind, namespace, name, value } = object;
  if (!secretGeneratorKinds.test(kind)) return undefined;
  const target = fieldOf(value["spec"], "target") ?? fieldOf(value["spec"], "destination");
  const secretName = textOf(fieldOf(target, "name") ?? fieldOf(value["spec"], "secretName")) || name;
  return `Secret ${namespace || "default"}/${secretName}`;
}
