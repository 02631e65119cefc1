// Redacts the values of Secrets from the Envoy configuration that `gatewright translate` prints.
import { objectKey, type Store } from "../../core/store/index.ts";
import { placeholderProvider } from "../../filters/index.ts";
import { entryText } from "../../gatewayapi/index.ts";

/** A value shorter than this is hidden only where it makes up a whole string, not inside longer ones. */
const minSubstringLength = 6;
const redacted = "[redacted]";

/** The values of Secrets that filters and extensions copy into the configuration, each with a placeholder. */
function collectRedactions({
  objects: { HTTPFilter, TrafficExtension, Secret },
}: Store): readonly (readonly [string, string])[] {
  const placeholderKeySet = placeholderProvider({ issuer: "" }).keys;
  const readers = [HTTPFilter, TrafficExtension].flatMap((table) => [...table.keys()].map((key) => table.get(key)));
  const found = readers.flatMap((reader) => {
    const { metadata, spec } = reader ?? {};
    const providers = reader?.kind === "HTTPFilter" ? reader.spec.jwt?.providers : undefined;
    const refs = [...(spec?.valuesFrom ?? []), ...(providers ?? []).flatMap(({ keysFrom }) => keysFrom ?? [])];
    return refs.flatMap(({ kind = "Secret", namespace = metadata?.namespace ?? "", name, key }) => {
      const secret = kind === "Secret" ? Secret.get(objectKey(namespace, name)) : undefined;
      const entry = (secret && entryText(secret, key)) ?? "";
      const value = entry.trim();
      if (value === "") return [];
      // The placeholder for a key set must itself be a key set, or Envoy would reject it.
      return [
        [value, /^\{[^]*"keys"/.test(value) ? placeholderKeySet : redacted] as const,
        // A module gets its configuration as a text of JSON.
        ...(reader?.kind === "TrafficExtension" ? [[JSON.stringify(entry), `"${redacted}"`] as const] : []),
      ];
    });
  });
  return found.toSorted(([left], [right]) => right.length - left.length);
}

const wordsOf = (text: string): readonly string[] => text.toLowerCase().match(/[a-z\d]+/g) ?? [];

/** Whether a filter may have built this regex from the value. Escaping keeps the value's words and their order. */
function mayDeriveFrom(pattern: string, value: string): boolean {
  const [text, words] = [pattern.toLowerCase(), wordsOf(value)];
  let end = 0;
  for (const word of words) {
    const start = text.indexOf(word, end);
    if (start < 0) return false;
    end = start + word.length;
  }
  return value.length >= minSubstringLength && words.length > 0;
}

export function withoutSecretValues(json: unknown, store: Store): unknown {
  const placeholders = collectRedactions(store);
  const redactText = (original: string): string =>
    placeholders.reduce((text, [value, placeholder]) => {
      if (value.length >= minSubstringLength || placeholder.startsWith('"'))
        return text.replaceAll(value, () => placeholder);
      return text.trim() === value ? placeholder : text;
    }, original);
  const isSecretPattern = (pattern: string) => placeholders.some(([value]) => mayDeriveFrom(pattern, value));
  function walk(value: unknown, field?: string): unknown {
    if (typeof value === "string") return field === "regex" && isSecretPattern(value) ? redacted : redactText(value);
    if (typeof value !== "object" || value === null) return value;
    if (Array.isArray(value)) return value.map((each) => walk(each));
    return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, walk(each, name)]));
  }
  return placeholders.length === 0 ? json : walk(json);
}
