import { maxWaitingOfService, type Origin } from "../core/ir/index.ts";
import type {
  ActionWith,
  BackendFiltersWith,
  BackendWith,
  EarlierExtension,
  EarlierFilter,
  ForwardWith,
  HostWith,
  IrWith,
  RouteWith,
} from "./filter-shapes.ts";

export * from "../core/ir/index.ts";
export * from "./ir-filters.ts";

export type RequestFilter = EarlierFilter;
export type RouteExtension = EarlierExtension;
export type BackendFilters = BackendFiltersWith<EarlierFilter>;
export type WeightedBackend = BackendWith<EarlierFilter>;
export type ForwardAction = ForwardWith<EarlierFilter>;
export type RouteAction = ActionWith<EarlierFilter>;
export type Route = RouteWith<EarlierFilter>;
export type VirtualHost = HostWith<EarlierFilter>;
export type Ir = IrWith<EarlierFilter>;

/** @deprecated Virtual hosts carry the filters of their listener. */
export type ListenerFilters = { readonly hostname?: string; readonly filters: readonly RequestFilter[] };

/** @deprecated Filters of listeners are no longer resources of their own. */
export const requestFilterName = ({ filter, origin }: { readonly filter: string; readonly origin: Origin }): string =>
  [origin.kind, origin.namespace, origin.name, filter].join("/");

/** @deprecated The reverse of `requestFilterName`. */
export function originOfRequestFilter(resource: string): Origin | undefined {
  const [kind = "", namespace, name, filter] = resource.split("/");
  return namespace === undefined || name === undefined || filter === undefined ? undefined : { kind, namespace, name };
}

/** @deprecated Use `maxWaitingOfService`: only the filters of Services are still limited in number. */
export const maxWaiting = {
  listener: Infinity,
  rule: Infinity,
  reference: Infinity,
  service: maxWaitingOfService,
} as const;
export {
  /** @deprecated Use `ExtensionResult`. */
  type ExtensionResult as ExtensionVerdict,
} from "../core/ir/index.ts";
