import type { ApiBed } from "../api-bed.ts";
import type { EnvoyOptions } from "../envoy.ts";
import type { ExtensionRef, KubernetesObject } from "../objects.ts";
import type { Program } from "../program.ts";

/** The implementations that configure an Envoy. */
export const envoySides = ["ours", "envoy-gateway", "null"] as const;
export const sideNames = [...envoySides, "traefik"] as const;
export type SideName = (typeof sideNames)[number];
export const isEnvoySide = (text: string): text is SideName => envoySides.some((name) => name === text);

/** Internal counters, available only for Gatewright. */
export type OwnCounters = { readonly computations: number; readonly resources: number; readonly pushedBytes: number };

/** A control plane that is measured. */
export type Side = {
  readonly name: SideName;
  readonly version: string;
  readonly className: string;
  readonly controllerName: string;
  /** Whether it writes statuses. */
  readonly writesStatuses: boolean;
  /** Creates its prerequisites, once for each cluster. */
  readonly prepare: (bed: ApiBed) => Promise<void>;
  /** Sets up state outside the cluster, after `prepare` or after restoring a snapshot. */
  readonly equip?: (bed: ApiBed) => Promise<void>;
  /** `settings` are added to its configuration file, if it has one. */
  readonly start: (bed: ApiBed, settings?: object) => Promise<Program>;
  /** Resolves to Envoy's options once the implementation provides them. Absent if its own process is the proxy. */
  readonly envoyOptions?: (bed: ApiBed) => Promise<EnvoyOptions>;
  /** Where Prometheus scrapes a proxy that is no Envoy. */
  readonly metricsUrl?: string;
  /** The same implementation with the heap that it has in a container of this memory limit. */
  readonly limitedTo?: (mebibytes: number) => Side;
  readonly ownCounters?: () => Promise<OwnCounters>;
  /** The live heap in MiB after a garbage collection, which costs the implementation CPU time. */
  readonly heapMiB?: (program: Program) => Promise<number>;
  /** Its own way for a user to add a response header by a filter of Envoy's. */
  readonly headerFilter?: HeaderFilter;
  /** Its own way to make a route deny clients from an address range. */
  readonly guard?: {
    readonly object: (route: string, range: string) => KubernetesObject;
    readonly extension?: ExtensionRef;
  };
  /** What its GatewayClass refers to. Envoy has an access log only if a format is given. */
  readonly parameters?: (logFormat?: string) => KubernetesObject;
};

export type HeaderFilter = {
  /** The user's object that contains the header value. */
  readonly object: (route: string, header: string, value: string) => KubernetesObject;
  /** A variant that the implementation rejects. */
  readonly broken: (route: string) => KubernetesObject;
  /** The rule's reference, unless the object targets the route. */
  readonly extension?: ExtensionRef;
};
