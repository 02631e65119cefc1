// Converts filters between the IR of earlier releases, which tells them apart by `kind`, and today's IR. The package's
// import paths accept the old shape, and return filters with the fields of both shapes.
import type {
  ExtensionConfig,
  ForwardAction,
  Ir,
  Origin,
  RequestFilter,
  Route,
  RouteAction,
  SessionPersistence,
  VirtualHost,
  WeightedBackend,
} from "../core/ir/index.ts";
import type { Graph, Table } from "../core/lib/index.ts";
import type { ErrorPages, ExternalAuth, ForwardAuth } from "./ir-filters.ts";

export type EarlierExtension = RequestFilter<ExtensionConfig> & { readonly origin: Origin };

export type EarlierFilter =
  | (EarlierExtension & { readonly kind: "extension" })
  | ExternalAuth
  | ForwardAuth
  | ErrorPages
  | SessionPersistence
  | { readonly kind: "respond"; readonly status: number };

export type EitherFilter = EarlierFilter | RequestFilter;

// The parts of the IR that contain filters, with the type of those filters as a parameter.
export type BackendFiltersWith<Filter> = { readonly first: readonly Filter[]; readonly last: readonly Filter[] };
export type BackendWith<Filter> = Omit<WeightedBackend, "filters"> & { readonly filters?: BackendFiltersWith<Filter> };
export type ForwardWith<Filter> = Omit<ForwardAction, "backends"> & {
  readonly backends: readonly BackendWith<Filter>[];
};
export type ActionWith<Filter> = ForwardWith<Filter> | Exclude<RouteAction, ForwardAction>;
export type RouteWith<Filter> = Omit<Route, "action" | "filters"> & {
  readonly action: ActionWith<Filter>;
  readonly filters?: readonly Filter[];
};
export type HostWith<Filter> = Omit<VirtualHost, "routes" | "filters"> & {
  readonly routes: readonly RouteWith<Filter>[];
  readonly filters?: readonly Filter[];
};
export type IrWith<Filter> = Omit<Ir, "virtualHosts"> & { readonly virtualHosts: Table<HostWith<Filter>> };

const names = {
  "external-auth": "externalAuth",
  "forward-auth": "forwardAuth",
  "error-pages": "errorPages",
  session: "sessionPersistence",
  respond: "respond",
};
const kinds = new Map(Object.entries(names).map(([kind, name]) => [name, kind]));

export function currentFilterOf(filter: EitherFilter): RequestFilter {
  if ("filter" in filter) return filter;
  const authority = "authority" in filter ? filter.authority : "";
  return {
    filter: names[filter.kind],
    config: filter,
    ...("cluster" in filter && { servers: [{ cluster: filter.cluster, authority }] }),
  };
}

export function withKind(filter: RequestFilter): RequestFilter & EarlierFilter {
  const kind = kinds.get(filter.filter);
  const earlier = kind ? Object.assign({ kind }, filter.config, filter.servers?.[0]) : { kind: "extension" };
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the earlier shape is the configuration with its server
  return { ...earlier, ...filter } as RequestFilter & EarlierFilter;
}

type Convert<From, To> = (filter: From) => To;

const convertAction = <From, To>(action: ActionWith<From>, convert: Convert<From, To>): ActionWith<To> =>
  action.kind === "forward"
    ? {
        ...action,
        backends: action.backends.map(({ filters, ...backend }) => ({
          ...backend,
          ...(filters && { filters: { first: filters.first.map(convert), last: filters.last.map(convert) } }),
        })),
      }
    : action;

export const convertHost = <From, To>(
  { filters, routes, ...host }: HostWith<From>,
  convert: Convert<From, To>,
): HostWith<To> => ({
  ...host,
  ...(filters && { filters: filters.map(convert) }),
  routes: routes.map(({ action, filters: own, ...route }) => ({
    ...route,
    ...(own && { filters: own.map(convert) }),
    action: convertAction(action, convert),
  })),
});

export const convertIr = <From, To>(
  graph: Graph,
  ir: IrWith<From>,
  convert: Convert<HostWith<From>, HostWith<To>>,
): IrWith<To> => ({
  ...ir,
  virtualHosts: graph.map(`virtual hosts by ${convert.name}`, {
    from: ir.virtualHosts,
    compute: (host): HostWith<To> => convert(host),
    equal: Object.is,
  }),
});
