import type { ExtensionConfig } from "../core/ir/index.ts";

export * from "../xds/filters/index.ts";

/** @deprecated The filter chain has no entry for each filter. */
export type NeutralConfig = (filter: string) => ExtensionConfig | undefined;
