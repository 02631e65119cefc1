// The IR of Envoy's route tables, virtual hosts and routes.
import type { ConfigurationKey } from "./configuration.ts";
import type { CorsPolicy } from "./cors.ts";
import type { HeaderChange } from "./header-change.ts";
import type { AdmittedCallers } from "./mtls.ts";
import type { Origin } from "./origin.ts";
import type { RequestFilter } from "./request-filter.ts";
import type { RouteAction } from "./route-action.ts";
import type { RouteMatch } from "./route-match.ts";
import type { PartCount } from "./table-parts.ts";
import type { ModuleOverride } from "./traffic-extension.ts";

/** The routes of one listener or port. Its virtual hosts are in a table of their own, keyed `routeTable/host`. */
export type RouteTable = {
  readonly proxy: ConfigurationKey;
  /** How the virtual hosts reach Envoy: inside the table (RDS), or each as a resource (VHDS) if there are many. */
  readonly discovery: "inline" | "vhds";
  /** The table's name in Envoy; see `routeTableName`. */
  readonly name: string;
  /** The authority at which responses advertise HTTP/3: a port such as `:443`, with or without a host. */
  readonly http3Authority?: string;
  /** The attributes of spans that each route must set: see `Tracing`. */
  readonly routeAttributes?: readonly string[];
  /** Set if its wildcard hosts are too large to be repeated in parts, also in those of draining connections. */
  readonly hasLargeWildcards?: true;
  /** Set if the table is also served in parts. */
  readonly split?: {
    readonly parts: PartCount;
    /** The folder in which Envoy finds the module that selects a part. */
    readonly keyModuleFolder: string;
    /** The `counter` of each limit that spans the parts, and that its backstop can count alone. */
    readonly sharedCounters: readonly string[];
  };
};

/** The limit of a listener that the filter chain of a fast route table holds: docs/adr/0019-limits-stand-in-the-route-table.md */
export type ChainLimit = {
  readonly filter: RequestFilter;
  /** Whether hosts run this instance in place of their own. */
  readonly isUsed: boolean;
};

export type VirtualHost = {
  readonly proxy: ConfigurationKey;
  /** Key of its route table. */
  readonly routeTable: string;
  /** `*`, `*.example.com` or `a.example.com`. */
  readonly host: string;
  /** The routes in order of precedence: the first match wins. If there are none, every request gets 404. */
  readonly routes: readonly Route[];
  /** The listener's filters, which run in this order before route selection. Never empty. */
  readonly filters?: readonly RequestFilter[];
  /**
   * Set if the host's listener has TrafficExtensions, which may select another route. `early` means that some of them
   * run before the filters of rules.
   */
  readonly rerouting?: "early" | "late";
  /** Set if some of these extensions run even before the listener's filters. */
  readonly hasFirstExtension?: true;
  /** The guards among these extensions that are scripts and read the path. Only warnings need them. Never empty. */
  readonly pathScripts?: readonly Origin[];
  /** Set if the exact paths and prefixes of HTTPRoutes are case-insensitive. */
  readonly ignoresCase?: true;
  /** The dynamic modules for which routes of this host have their own configuration. Never empty. */
  readonly modules?: readonly Pick<ModuleOverride, "extension" | "builds">[];
  /** The settings that the GatewayClass has for this host's filters, by the name of the filter. Never empty. */
  readonly filterSettings?: Readonly<Record<string, unknown>>;
  /** Set for a host that receives mTLS: the callers that it admits. Others get 403. */
  readonly callers?: AdmittedCallers;
};

export type Route = {
  /** The route's name in logs and metrics: `namespace/name/rule-or-index/match-index`. */
  readonly name: string;
  readonly origin: Origin;
  readonly match: RouteMatch;
  readonly action: RouteAction;
  readonly requestHeaders?: HeaderChange;
  /** The identity headers of other rules, which `requestHeaders` or a filter removes here. Never empty. */
  readonly withheldHeaders?: readonly string[];
  readonly responseHeaders?: HeaderChange;
  readonly cors?: CorsPolicy;
  /** The rule's filters, which run in this order. Never empty. */
  readonly filters?: readonly RequestFilter[];
  /** The route's own configurations of dynamic modules. Never empty. */
  readonly overrides?: readonly ModuleOverride[];
  /** The size of the buffer that the route's TrafficExtensions ask for, or that larger reads from clients need. */
  readonly bufferBytes?: number;
  /** The namespaces of the route's TrafficExtensions. Set only if its requests pass a filter with exceptions. */
  readonly extensionNamespaces?: readonly string[];
  /** Set in a route's copy for requests that skip some settings: the filters that mark those requests. */
  readonly skips?: readonly RequestFilter[];
  /** Set if its author accepts that an earlier regex takes its requests without the guards of its namespace. */
  readonly mayBeHidden?: true;
  /** Set over plain HTTP for a rule that is redirected or refused there: the HTTPS listener at which it has a guard. */
  readonly httpsOnly?: string;
  /** Set if the route is refused, since it matches on this header, which a filter sets only at another listener. */
  readonly forgeableHeader?: string;
  /** The hostnames that a guard excepts, but not for this route. Never empty. */
  readonly unlistedHosts?: readonly UnlistedHost[];
};

/** `listedBy` is the other route that lists the hostname, as `kind namespace/name`. */
export type UnlistedHost = { readonly guard: Origin; readonly hostname: string; readonly listedBy: string };
