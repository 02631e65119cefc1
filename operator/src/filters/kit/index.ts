// What filters are made of.
export * from "./checks.ts";
export * from "./envoy-filter.ts";
export * from "./path-parameters.ts";
export * from "./prepared.ts";
export * from "./spellings.ts";
export * from "./typed-form.ts";
