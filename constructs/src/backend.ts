import type { BackendRef } from "@gatewright/crd-types/gateway/v1";
import { copyOf } from "./copies.ts";
import type * as inputs from "./generated/inputs/gateway/v1.ts";
import { type Origin, withOrigin } from "./origins.ts";
import { ownPortOf } from "./own-ports.ts";
import { firstPortOf } from "./ports.ts";
import { nameOf, requireKind } from "./references.ts";
import type { NamedObject } from "./shapes.ts";

/** Any Service construct. */
export type ServiceLike = NamedObject & { readonly ports?: readonly { readonly port: number }[] };

type Filters = NonNullable<inputs.HTTPBackendRef["filters"]>;

export type BackendOptions<Own extends Filters = Filters> = {
  /**
   * The Service port, not the target port.
   * @default - the Service's only port. If it has several, the first, with a warning
   */
  readonly port?: number;
  /**
   * The backend's share of the requests, relative to the weights of the rule's other backends.
   * @default 1
   */
  readonly weight?: number;
  /**
   * Filters for requests to this backend.
   * @default - none
   */
  readonly filters?: Own;
};

/** A reference to a backend, with filters of the type `Own`. One without filters fits every kind of route. */
type Reference<Own extends Filters> = BackendRef & { readonly port: number; readonly filters?: Own };

/** The destination of requests or connections. A Service in another namespace needs a ReferenceGrant there. */
export const Backend = {
  fromService: <Own extends Filters = never>(
    service: ServiceLike,
    { port, ...options }: BackendOptions<Own> = {},
  ): Reference<Own> => {
    const origin = requireKind("Backend.fromService", service, ["Service"]);
    return withOrigin({ ...nameOf(origin), port: port ?? firstPortOf(origin), ...copyOf(options) }, origin);
  },

  /** A Service that the cluster has, but the app does not define. */
  fromServiceName: <Own extends Filters = never>(
    name: string,
    options: BackendOptions<Own> & { readonly port: number; readonly namespace?: string },
  ): Reference<Own> =>
    withOrigin({ name, ...copyOf(options) }, { group: "", kind: "Service", name, namespace: options?.namespace }),

  /** A ServiceImport: a Service whose endpoints may be in several clusters. */
  fromServiceImport: <Own extends Filters = never>(
    imported: NamedObject,
    options: BackendOptions<Own> & { readonly port: number },
  ): Reference<Own> => referenceTo(requireKind("Backend.fromServiceImport", imported, ["ServiceImport"]), options),

  /**
   * Refers to an XBackend, which must be in the namespace of the referring object. The result has the XBackend's port;
   * synthesis removes it from those references that must not have one.
   */
  fromXBackend: <Own extends Filters = never>(
    backend: NamedObject & { readonly port: number },
    options: Omit<BackendOptions<Own>, "port"> = {},
  ): Reference<Own> =>
    referenceTo(requireKind("Backend.fromXBackend", backend, ["XBackend"]), { port: ownPortOf(backend), ...options }),

  /**
   * Refers to an InferencePool, which only the rules of an HTTPRoute may do. The pool's picker chooses the pod and the
   * port.
   */
  fromInferencePool: <Own extends Filters = never>(
    pool: NamedObject,
    options: Omit<BackendOptions<Own>, "port"> = {},
  ): BackendRef & { readonly filters?: Own } =>
    referenceTo(requireKind("Backend.fromInferencePool", pool, ["InferencePool"]), options),
} as const;

const referenceTo = <Options extends object>(origin: Origin, options: Options) =>
  withOrigin({ group: origin.group, kind: origin.kind, ...nameOf(origin), ...copyOf(options) }, origin);
