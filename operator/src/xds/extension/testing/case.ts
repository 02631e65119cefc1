import type { ExtensionSpec } from "../../../core/ir/index.ts";

/** A configuration that our checks and Envoy must judge alike. */
export type ExtensionCase = ExtensionSpec & { readonly title: string };

/** `path` is the invalid field. */
export type RefusedCase = ExtensionCase & { readonly path: string };

/** The cases for a group of filters. */
export type FilterCases = { readonly good: readonly ExtensionCase[]; readonly refused: readonly RefusedCase[] };

/** `type`: the name of the message after `envoy.extensions.filters.http.`. */
export const goodCasesOf = (
  filter: string,
  type: string,
  configs: { readonly [title: string]: object },
): readonly ExtensionCase[] =>
  Object.entries(configs).map(([title, config]) => ({
    title: `${filter}: ${title}`,
    filter: `envoy.filters.http.${filter}`,
    typedConfig: { "@type": `type.googleapis.com/envoy.extensions.filters.http.${type}`, ...config },
  }));

export function refusedCasesOf(
  filter: string,
  type: string,
  table: { readonly [title: string]: readonly [config: object, path: string] },
): readonly RefusedCase[] {
  const configs = Object.fromEntries(Object.entries(table).map(([title, [config]]) => [title, config]));
  const paths = Object.values(table).map(([, path]) => path);
  return goodCasesOf(filter, type, configs).map((one, index) => ({ ...one, path: `typedConfig${paths[index] ?? ""}` }));
}
