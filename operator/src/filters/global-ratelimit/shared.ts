// What both forms of a global rate limit share: the field `globalRateLimit`, and Envoy's own `ratelimit` config.
import type { RequestFilter } from "../../core/ir/index.ts";

export const globalLimitTraits = {
  keepsPath: true,
  isGuard: true,
  limit: "global",
} as const;

/**
 * The first entry of each descriptor, which names the HTTPFilter. Two HTTPFilters never share a counter: the service
 * joins the entries with `_`, which no name of an object contains.
 */
export const filterNameDescriptorAction = ({ origin }: RequestFilter) => ({
  genericKey: { descriptorKey: "filter", descriptorValue: `${origin?.namespace}/${origin?.name}` },
});
