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
 * The name of an additional object of a kind, such as a second Service. The suffix `what` consists of letters, digits
 * and dashes.
 */
export const suffixedInfraName = (owner: NameParts, what: string): string => buildName(owner, `-${what}`);

function buildName({ name, className }: NameParts, suffix: string): string {
  const whole = `${name}-${className}${suffix}`;
  const spelled = whole.replaceAll(".", "-").replace(/^(?=[^a-z])/, "gw-");
  // Gateway `a-b` of class `c` and Gateway `a` of class `b-c` would get the same name, so a hash is appended if the
  // class's name has a dash.
  return truncateWithHash(spelled, whole, className.includes("-") ? `${name}/${className}${suffix}` : undefined);
}

/** Makes a name valid as a label value. */
export const toLabelValue = (name: string): string => truncateWithHash(name, name);

function truncateWithHash(text: string, whole: string, doubtful?: string): string {
  if (text === whole && text.length <= maxLength && doubtful === undefined) return text;
  const hash = createHash("sha256")
    .update(doubtful ?? whole)
    .digest("hex")
    .slice(0, 8);
  return `${text.slice(0, maxLength - hash.length - 1).replace(/[-.]+$/, "")}-${hash}`;
}
