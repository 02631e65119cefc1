import { createHash } from "node:crypto";
import type { Proxy } from "../../core/ir/index.ts";

/** The maximum length of Service names and label values. */
const maxLength = 63;

type NameParts = Pick<Proxy, "name" | "className">;

/**
 * The name of all objects of a Gateway: `<gateway>-<class>`, as in https://gateway-api.sigs.k8s.io/geps/gep-1762/. They
 * share one name, which must be valid for a Service; if it has to be changed for that, a hash keeps it unique.
 */
export const infraName = (owner: NameParts): string => buildName(owner, "");

/**
 * The name of an additional object of a kind, such as a second Service. `suffix` consists of letters, digits and
 * dashes.
 */
export const suffixedInfraName = (owner: NameParts, suffix: string): string => buildName(owner, `-${suffix}`);

function buildName({ name, className }: NameParts, suffix: string): string {
  const originalName = `${name}-${className}${suffix}`;
  const sanitized = originalName.replaceAll(".", "-").replace(/^(?=[^a-z])/, "gw-");
  // Gateway `a-b` of class `c` would collide with `a` of class `b-c`, so a dash in a class's name adds a hash.
  return truncateWithHash(
    sanitized,
    originalName,
    className.includes("-") ? `${name}/${className}${suffix}` : undefined,
  );
}

/** Makes a name valid as a label value. */
export const toLabelValue = (name: string): string => truncateWithHash(name, name);

function truncateWithHash(text: string, originalName: string, unambiguousName?: string): string {
  if (text === originalName && text.length <= maxLength && unambiguousName === undefined) return text;
  const hash = createHash("sha256")
    .update(unambiguousName ?? originalName)
    .digest("hex")
    .slice(0, 8);
  return `${text.slice(0, maxLength - hash.length - 1).replace(/[-.]+$/, "")}-${hash}`;
}
