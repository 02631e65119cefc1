export * from "../gatewayapi/gateway/index.ts";

/** @deprecated Filter chains no longer depend on their routes. */
export type TableFeatures = { readonly extensions: readonly string[]; readonly cors: boolean };
