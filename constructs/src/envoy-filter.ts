// The construct for Istio's kind EnvoyFilter, which keeps the factories of `FilterConfig` for backward compatibility.
import { FilterConfig } from "./filter-config.ts";
import * as api from "./generated/envoy-filter.ts";

type Constructor = new (...args: ConstructorParameters<typeof api.EnvoyFilter>) => api.EnvoyFilter;

/** The earlier name of the type `FilterConfig`. */
export type EnvoyFilter = FilterConfig;

/** Earlier releases had the factories of `FilterConfig` under this name, so this construct has them too. */
export const EnvoyFilter: Constructor & Omit<typeof api.EnvoyFilter, "of"> & typeof FilterConfig = Object.assign(
  class extends api.EnvoyFilter {},
  FilterConfig,
);
