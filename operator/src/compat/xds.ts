// Keeps the released import path `xds` working for existing programs. The operator does not use it.
import type { Graph, XdsResource } from "../core/lib/index.ts";
import { adaptationsForRelease, createXdsTables as createTables, type XdsTables } from "../xds/index.ts";
import { convertIr, type EitherFilter, type HostWith, type IrWith } from "./filter-shapes.ts";
import { currentHostOf } from "./running-order.ts";
import type { NeutralConfig } from "./xds-filters.ts";

export {
  /** @deprecated */ type AdsIdentity,
  /** @deprecated */ adsIdentityFiles,
  /** @deprecated */ ambiguousPathRouteName as ambiguousPathRoute,
  /** @deprecated */ backstopFilterName as backstopFilter,
  /** @deprecated */ type BootstrapOptions,
  /** @deprecated */ buildAmendments,
  /** @deprecated */ buildBootstrap,
  /** @deprecated */ buildDrainingTable,
  /** @deprecated */ buildMatch,
  /** @deprecated */ buildRouteTable,
  /** @deprecated */ buildSecret,
  /** @deprecated */ callersFilter,
  /** @deprecated */ podCelMapEntry as callerText,
  /** @deprecated */ type CapturePoint,
  /** @deprecated */ checkExtension,
  /** @deprecated */ decoratedAddressPattern as decoratedAddress,
  /** @deprecated */ defaultFilters,
  /** @deprecated */ deprecatedFields,
  /** @deprecated */ dotSegmentsFilterName as dotSegmentsFilter,
  /** @deprecated */ dumpByType,
  /** @deprecated */ escapedDotsFilterName as escapedDotsFilter,
  /** @deprecated */ type ExtensionCheck,
  /** @deprecated */ type ExtensionProblem,
  /** @deprecated */ type ExtensionSpec,
  /** @deprecated */ filtersOfRoute,
  /** @deprecated */ filtersOfRule,
  /** @deprecated */ lowerCaseMethodFilterName as methodCaseFilter,
  /** @deprecated */ traceparentMutationName as parentDecision,
  /** @deprecated */ type ProblemDetail,
  /** @deprecated */ type ProxyResource,
  /** @deprecated */ receivedFirewallMark as receivedMark,
  /** @deprecated */ type ResourceType,
  /** @deprecated */ xdsResourceTypes as resourceTypes,
  /** @deprecated */ type SocketLocation,
  /** @deprecated */ staticConfig,
  /** @deprecated */ unreadableAddressFilterName as unreadableAddress,
  /** @deprecated */ withoutCredentials,
  /** @deprecated */ withPodChainMatcher as withPods,
  /** @deprecated */ type XdsProblem,
  /** @deprecated */ type XdsTables,
} from "../xds/index.ts";
export {
  /** @deprecated */ buildRequestFilter,
} from "./xds-filters.ts";
export {
  /** @deprecated */ upgradeRoute,
} from "./xds-route.ts";
export {
  /** @deprecated */ knownFilters,
} from "./xds-extension.ts";
import { buildHostForChain as buildHost, earlierLayout } from "./earlier-layout.ts";
import { limitInstancesOfHost } from "../xds/filters/index.ts";
export { /** @deprecated */ type NeutralConfig };

/** @deprecated Has no effect, because the filter chain no longer has an entry for each filter. */
export type XdsOptions = { readonly neutralConfig?: NeutralConfig };

/**
 * Creates the xDS tables. It also accepts `XdsOptions` as its third argument, and filters in the shape of earlier
 * releases.
 * @deprecated
 */
export function createXdsTables(
  graph: Graph,
  ir: IrWith<EitherFilter>,
  needsHost?: XdsOptions | ((host: string) => boolean),
): XdsTables {
  const current = convertIr(graph, ir, currentHostOf);
  const tables = createTables(graph, current, typeof needsHost === "function" ? needsHost : undefined);
  const forEarlierChain = (table: string) =>
    [...(current.virtualHostsOf.get(table) ?? [])]
      .flatMap((key) => current.virtualHosts.get(key) ?? [])
      .flatMap((host) => limitInstancesOfHost(host, earlierLayout));
  return { ...tables, limitsIn: (table, isEarlier) => (isEarlier ? forEarlierChain(table) : tables.limitsIn(table)) };
}

type AfterHost = Parameters<typeof buildHost> extends [unknown, ...infer Rest] ? Rest : never;

/**
 * Builds a virtual host, and also accepts filters in the shape of earlier releases.
 * @deprecated
 */
export const buildVirtualHost = (host: HostWith<EitherFilter>, ...rest: AfterHost): ReturnType<typeof buildHost> =>
  buildHost(currentHostOf(host), ...rest);

/** @deprecated Returns the function that removes TCP keepalive from listeners, for Envoys of a release without it. */
export const keepingEarlierSockets = (nodeCluster: string): ((listener: XdsResource) => XdsResource) | undefined =>
  adaptationsForRelease(nodeCluster).find(({ type }) => type === "listener")?.apply;
