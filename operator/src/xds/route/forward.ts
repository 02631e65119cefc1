// Builds Envoy's RouteAction: weighted clusters, rewrites, timeouts and mirrors.
import { durationFromMs } from "@bufbuild/protobuf/wkt";
import {
  HeaderValueOption_HeaderAppendAction,
  type HeaderValueOptionSchema,
} from "@gatewright/crd-types/proto/envoy/config/core/v3/base_pb";
import {
  RouteAction_ClusterNotFoundResponseCode,
  type RouteAction_RequestMirrorPolicySchema,
  type RouteActionSchema,
  type WeightedCluster_ClusterWeightSchema,
} from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import { FractionalPercent_DenominatorType } from "@gatewright/crd-types/proto/envoy/type/v3/percent_pb";
import {
  type BackendFilters,
  defaultIdleMs,
  type ForwardAction,
  type HeaderChange,
  type Mirror,
  type Route,
  type WeightedBackend,
} from "../../core/ir/index.ts";
import { removeHeaderVariants, writeHeader } from "../../filters/index.ts";
import type { FilterConfigs } from "../filters/index.ts";
import { hashPolicies } from "../clusters/traffic-policy.ts";
import { unresolvedCluster } from "../typed-config.ts";
import { composeChanges, headerEdit, separateHostChange } from "./headers.ts";
import { pathEdit } from "./path-edit.ts";
import { routeRetryPolicy } from "./retries.ts";
import type { Init } from "../../core/proto/index.ts";

type ActionInit = Init<typeof RouteActionSchema>;
type WeightInit = Init<typeof WeightedCluster_ClusterWeightSchema>;

/** Gives the `typed_per_filter_config` of one weighted cluster. */
export type BackendConfigsOf = (backend?: BackendFilters) => FilterConfigs;

export function buildForward(
  action: ForwardAction,
  { match, requestHeaders }: Route,
  backendConfigsOf: BackendConfigsOf,
): ActionInit {
  return {
    ...clusterSelection(action, requestHeaders, backendConfigsOf),
    clusterNotFoundResponseCode:
      action.failing?.status === 503
        ? RouteAction_ClusterNotFoundResponseCode.SERVICE_UNAVAILABLE
        : RouteAction_ClusterNotFoundResponseCode.INTERNAL_SERVER_ERROR,
    ...(action.rewrite?.path === undefined ? {} : pathRewrite(match, action.rewrite.path)),
    ...timeoutSettings(action),
    ...routeRetryPolicy(action),
    requestMirrorPolicies: action.mirrors.map((each) =>
      buildMirrorPolicy(each, action.backendTimeoutMs ?? action.requestTimeoutMs ?? mirrorTimeoutMs),
    ),
  };
}

/**
 * Whether request header changes differ between backends. Envoy applies a backend's changes before the route's, and
 * Gateway API requires the reverse. So in that case all changes are set on the backends.
 */
export const hasPerBackendHeaders = (action: Route["action"]): boolean =>
  action.kind === "forward" &&
  action.backends.some(({ requestHeaders, hostRewrite }) => requestHeaders !== undefined || hostRewrite !== undefined);

function clusterSelection(
  action: ForwardAction,
  headers: HeaderChange | undefined,
  backendConfigsOf: BackendConfigsOf,
): ActionInit {
  const { backends, failing } = action;
  const [first, ...others] = backends;
  const byBackend = hasPerBackendHeaders(action);
  const host = action.rewrite?.host ?? separateHostChange(headers).host;
  const rewrite: ActionInit =
    host === undefined || byBackend
      ? {}
      : { hostRewriteSpecifier: { case: "hostRewriteLiteral", value: host }, appendXForwardedHost: true };
  const isPlain = first !== undefined && !byBackend && !first.responseHeaders && !first.filters;
  if (isPlain && others.length + (failing?.weight ?? 0) === 0) {
    return { clusterSpecifier: { case: "cluster", value: first.cluster }, ...rewrite };
  }
  // The share of invalid backends is a weighted cluster too, not an earlier route that matches at random. Envoy uses
  // one random number for all decisions about a request, so after such a route, the backends would see only part of the
  // range, and some would get no requests.
  const unresolvedClusterWeight = (weight = 0) =>
    weight > 0 ? [{ name: unresolvedCluster, weight, typedPerFilterConfig: backendConfigsOf() }] : [];
  const { weight: failingWeight = 0, before = [] } = failing ?? {};
  const clusters = [
    ...backends.flatMap((backend, index) => [
      ...unresolvedClusterWeight(before[index]),
      {
        ...(byBackend ? backendRequestEdits(backend, separateHostChange(headers).rest, host) : {}),
        ...weightedClusterOf(backend),
        typedPerFilterConfig: backendConfigsOf(backend.filters),
      },
    ]),
    ...unresolvedClusterWeight(before.reduce((rest, weight) => rest - weight, failingWeight)),
  ];
  const byHash = action.hashBy && { randomValueSpecifier: { case: "useHashPolicy", value: { value: true } } as const };
  return {
    clusterSpecifier: { case: "weightedClusters", value: { clusters, ...byHash } },
    ...(byHash && { hashPolicy: hashPolicies(action.hashBy) }),
    ...rewrite,
  };
}

function weightedClusterOf({ cluster, weight, responseHeaders }: WeightedBackend): WeightInit {
  const response = headerEdit(responseHeaders);
  return {
    name: cluster,
    weight,
    responseHeadersToAdd: [...response.add],
    responseHeadersToRemove: [...response.remove],
  };
}

/** The request changes for one backend. */
function backendRequestEdits(
  backend: WeightedBackend,
  rule: HeaderChange | undefined,
  ruleHost: string | undefined,
): WeightInit {
  const { host: setHost, rest } = separateHostChange(backend.requestHeaders);
  const { add, remove } = composeChanges(rule ?? noChange, rest ?? noChange);
  const host = backend.hostRewrite ?? setHost ?? ruleHost;
  return {
    requestHeadersToRemove: [...remove],
    requestHeadersToAdd: host === undefined ? [...add] : [...add, forwardedHost],
    ...(host === undefined ? {} : { hostRewriteSpecifier: { case: "hostRewriteLiteral", value: host } }),
  };
}

const noChange: HeaderChange = { set: [], add: [], remove: [] };

/**
 * Sets `X-Forwarded-Host` before the host is rewritten. Envoy's `append_x_forwarded_host` would work only for rewrites
 * of the whole route.
 */
const forwardedHost: Init<typeof HeaderValueOptionSchema> = {
  header: { key: "x-forwarded-host", value: "%REQ(:AUTHORITY)%" },
  appendAction: HeaderValueOption_HeaderAppendAction.APPEND_IF_EXISTS_OR_ADD,
};

function pathRewrite(match: Route["match"], change: NonNullable<ForwardAction["rewrite"]>["path"]): ActionInit {
  const edit = change && pathEdit(match.path, change);
  switch (edit?.kind) {
    case undefined:
      return {};
    case "replace":
      // Envoy reads this field as a format string, so `%` must be doubled.
      return { pathRewrite: edit.path.replaceAll("%", "%%") };
    case "prefix":
      return { prefixRewrite: edit.prefix };
    case "regex":
      return { regexRewrite: { pattern: { regex: edit.pattern }, substitution: edit.substitution } };
  }
}

function timeoutSettings({ requestTimeoutMs, idleTimeoutMs, listenerIdleTimeoutMs }: ForwardAction): ActionInit {
  // Envoy's default timeout is 15 seconds; Gateway API has none.
  const timeout = durationFromMs(requestTimeoutMs ?? 0);
  if (idleTimeoutMs !== undefined) return { timeout, idleTimeout: durationFromMs(idleTimeoutMs) };
  // If the request timeout is disabled or longer than the stream idle timeout, the idle timeout must follow it, or it
  // would end the request first.
  if (requestTimeoutMs === 0) return { timeout, idleTimeout: durationFromMs(0) };
  if (requestTimeoutMs !== undefined && requestTimeoutMs > defaultIdleMs) return { timeout, idleTimeout: timeout };
  return {
    timeout,
    ...(listenerIdleTimeoutMs !== undefined && { idleTimeout: durationFromMs(listenerIdleTimeoutMs) }),
  };
}

const million = 1_000_000;

/**
 * The default timeout of mirrored requests, which no client cancels. Without one, a mirror that hangs would keep a
 * connection for each request, and stall uploads forever.
 */
const mirrorTimeoutMs = 60_000;

function buildMirrorPolicy(
  { cluster, fraction, withoutHeaders = [] }: Mirror,
  timeoutMs: number,
): Init<typeof RouteAction_RequestMirrorPolicySchema> {
  const numerator = Math.round((fraction.numerator / fraction.denominator) * million);
  const { OVERWRITE_IF_EXISTS_OR_ADD } = HeaderValueOption_HeaderAppendAction;
  const timeout = writeHeader("x-envoy-upstream-stream-duration-ms", String(timeoutMs), OVERWRITE_IF_EXISTS_OR_ADD);
  return {
    cluster,
    requestHeadersMutations: [...withoutHeaders.map(removeHeaderVariants), ...(timeoutMs === 0 ? [] : [timeout])],
    // Backends route by host too, so a mirrored request keeps the original host.
    disableShadowHostSuffixAppend: true,
    ...(numerator >= million
      ? {}
      : {
          runtimeFraction: {
            defaultValue: { numerator, denominator: FractionalPercent_DenominatorType.MILLION },
          },
        }),
  };
}
