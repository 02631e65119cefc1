import { compareText, isFields } from "../lib/index.ts";

const maxBytes = 65_536;

/**
 * An extension's configuration as JSON with sorted keys, so that its code gets the same text from a file and from a
 * cluster. Empty if there is none.
 */
export const canonicalConfigJson = (config: unknown): string =>
  config === undefined
    ? ""
    : JSON.stringify(config, (_, value: unknown) =>
        isFields(value) ? Object.fromEntries(Object.entries(value).toSorted(([a], [b]) => compareText(a, b))) : value,
      );

export function configSizeProblem(
  text: string,
  field: string,
): { readonly reason: string; readonly field: string; readonly message: string } | undefined {
  const bytes = Buffer.byteLength(text);
  return bytes > maxBytes
    ? { reason: "Invalid", field, message: `has ${bytes} bytes; the limit is ${maxBytes}` }
    : undefined;
}

/** The text that a dynamic module gets for a TrafficExtension or an override, and the field that states it. */
export const moduleConfigOf = (spec: { readonly filterConfig?: unknown; readonly filterConfigText?: string }) =>
  spec.filterConfigText === undefined
    ? { field: "filterConfig", text: canonicalConfigJson(spec.filterConfig) }
    : { field: "filterConfigText", text: spec.filterConfigText };
