/** Limits how much of Envoy's error is shown. Logs and statuses must not contain the resource, which may hold keys. */
const maxLength = 512;

/**
 * Envoy prints the whole resource before its reason (`text: reason`) or after it. Protobuf starts such text with this
 * mark.
 */
const resourceText = /goo\.gle\/\w+\s[\s\S]*?(\n: |$)/g;

/** The reason in Envoy's error, on one line, truncated, without the resource. */
export function refusalMessage(text: string): string {
  const reason = text
    .replaceAll(resourceText, "")
    .replaceAll(/\s+/g, " ")
    .replace(/[:\s]+$/, "")
    .trim();
  return reason === "" ? "rejected without a reason" : cut(reason);
}

function cut(text: string): string {
  if (text.length <= maxLength) return text;
  let end = maxLength - 1;
  // Do not split a surrogate pair.
  if (/[\uD800-\uDBFF]/.test(text.charAt(end - 1))) end--;
  return `${text.slice(0, end)}…`;
}

/** Characters of resource names: a name inside a longer one does not count as mentioned. */
const nameCharacter = /[\w./|*+-]/;

/** Whether an error mentions a name. Envoy names the clusters and listeners that it rejects, and often others. */
export function mentions(text: string, name: string): boolean {
  if (name === "") return false;
  for (let at = text.indexOf(name); at !== -1; at = text.indexOf(name, at + 1))
    if (!nameCharacter.test(text.charAt(at - 1)) && !nameCharacter.test(text.charAt(at + name.length))) return true;
  return false;
}
