import type { BackendRef, HTTPBackendRef } from "@gatewright/crd-types/gateway/v1";
import { Lazy } from "cdk8s";
import { groupOf, type NamedObject, namespaceOf } from "./references.ts";
import { ownPortOf } from "./own-ports.ts";

/** Any Service construct. Those of cdk8s-plus have their ports; others need the option `port`. */
export type ServiceLike = NamedObject & { readonly ports?: readonly { readonly port: number }[] };

type Filters = NonNullable<HTTPBackendRef["filters"]>;

export type BackendOptions<Own extends Filters = Filters> = {
  /**
   * The Service port, not the target port.
   * @default - the Service's first port at synthesis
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
  ): Reference<Own> => ({ name: service.name, ...namespaceOf(service), port: port ?? firstPort(service), ...options }),

  /** A Service that the app does not define. */
  fromServiceName: <Own extends Filters = never>(
    name: string,
    options: BackendOptions<Own> & { readonly port: number; readonly namespace?: string },
  ): Reference<Own> => ({ name, ...options }),

  /** A ServiceImport: a Service whose endpoints may be in several clusters. */
  fromServiceImport: <Own extends Filters = never>(
    imported: NamedObject,
    options: BackendOptions<Own> & { readonly port: number },
  ): Reference<Own> => ({ ...kindOf(imported), name: imported.name, ...namespaceOf(imported), ...options }),

  /**
   * Refers to an XBackend, which must be in the namespace of the referring object. The result has the XBackend's port;
   * synthesis removes it from those references that must not have one.
   */
  fromXBackend: <Own extends Filters = never>(
    backend: NamedObject & { readonly port: number },
    options: Omit<BackendOptions<Own>, "port"> = {},
  ): Reference<Own> => ({
    ...kindOf(backend),
    name: backend.name,
    ...namespaceOf(backend),
    port: ownPortOf(backend),
    ...options,
  }),

  /**
   * Refers to an InferencePool, which only the rules of an HTTPRoute may do. The pool's picker chooses the pod and the
   * port.
   */
  fromInferencePool: <Own extends Filters = never>(
    pool: NamedObject,
    options: Omit<BackendOptions<Own>, "port"> = {},
  ): BackendRef & { readonly filters?: Own } => ({
    ...kindOf(pool),
    name: pool.name,
    ...namespaceOf(pool),
    ...options,
  }),
} as const;

const kindOf = (object: NamedObject) => ({ group: groupOf(object), kind: object.kind });

/** The first port of a Service. It is read lazily, because ports may be added until the app is synthesized. */
const firstPort = (service: ServiceLike): number =>
  Lazy.any({
    produce: () => {
      const port = service.ports?.[0]?.port;
      if (port === undefined) throw new Error(`Service ${service.name} has no port: name one by \`port\``);
      return port;
    },
  });
