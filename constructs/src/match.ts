import type { GRPCRouteMatch, HTTPRouteMatch } from "@gatewright/crd-types/gateway/v1";
import { knownOptions, namedValues } from "./options.ts";

export type MatchOptions = {
  /** @default - any */
  readonly method?: NonNullable<HTTPRouteMatch["method"]>;
  /**
   * Headers with these values, by name.
   * @default - any
   */
  readonly headers?: Readonly<Record<string, string>>;
  /**
   * Parameters of the query with these values, by name.
   * @default - any
   */
  readonly queryParams?: Readonly<Record<string, string>>;
};

function match(options: MatchOptions, path?: NonNullable<HTTPRouteMatch["path"]>): HTTPRouteMatch {
  const { headers, queryParams, method } = knownOptions("Match", options, ["method", "headers", "queryParams"]);
  return {
    ...(path !== undefined && { path }),
    ...(headers !== undefined && { headers: namedValues(headers) }),
    ...(queryParams !== undefined && { queryParams: namedValues(queryParams) }),
    // An undefined method is kept, so that the checks can report it if the match becomes an exception of a filter.
    ...("method" in options && Object.fromEntries([["method", method]])),
  };
}

/** Request matches for the rules of an HttpRoute. */
export const Match = {
  /** Paths that begin with these segments: `/cart` matches `/cart/1` but not `/carts`. */
  prefix: (value: string, options: MatchOptions = {}) => match(options, { type: "PathPrefix", value }),
  /** Matches exactly this path. */
  exact: (value: string, options: MatchOptions = {}) => match(options, { type: "Exact", value }),
  /** Matches the whole path against an RE2 regex. */
  regex: (value: string, options: MatchOptions = {}) => match(options, { type: "RegularExpression", value }),
  /** Requests of any path. */
  request: (options: MatchOptions) => match(options),
} as const;

export type GrpcMatchOptions = Pick<MatchOptions, "headers">;

/** Call matches for the rules of a GrpcRoute. */
export const GrpcMatch = {
  /** Matches calls to a service, such as `shop.v1.Cart`, or to one of its methods. */
  service: (service: string, options: GrpcMatchOptions & { readonly method?: string } = {}): GRPCRouteMatch => {
    const { method, headers } = knownOptions("GrpcMatch.service", options, ["method", "headers"]);
    return {
      method: { service, ...(method !== undefined && { method }) },
      ...(headers !== undefined && { headers: namedValues(headers) }),
    };
  },
  /** Calls with these headers. */
  headers: (headers: Readonly<Record<string, string>>): GRPCRouteMatch => ({ headers: namedValues(headers) }),
} as const;
