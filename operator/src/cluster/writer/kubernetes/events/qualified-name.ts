import { createHash } from "node:crypto";

const maxLength = 63;

/**
 * Converts a controller name to a qualified name, which events need. The path of a controller name may be longer and
 * have more slashes and other characters.
 * https://kubernetes.io/docs/concepts/overview/working-with-objects/labels/#syntax-and-character-set
 */
export function qualifiedName(controllerName: string): string {
  const slash = controllerName.indexOf("/");
  const path = controllerName.slice(slash + 1);
  const name = path.replaceAll(/[^-\w.]+/g, "-").replaceAll(/^[^a-z\d]+|[^a-z\d]+$/gi, "");
  return `${controllerName.slice(0, slash + 1)}${name !== "" && name.length <= maxLength ? name : shortened(name, path)}`;
}

function shortened(name: string, path: string): string {
  const hash = createHash("sha256").update(path).digest("hex").slice(0, 8);
  return `${name.slice(0, maxLength - hash.length - 1)}-${hash}`.replace(/^-/, "");
}
