import type { TLSParameters } from "@gatewright/crd-types/config/v1";
import type { Listener as ApiListener, SecretObjectReference } from "@gatewright/crd-types/gateway/v1";
import { Chart } from "cdk8s";
import { copyOf } from "./copies.ts";
import * as inputs from "./generated/inputs/gateway/v1.ts";
import { knownOptions, listOf, requireList, whenAllKnown, whenKnown } from "./options.ts";
import { withKind } from "./origins.ts";
import { requireKind, seenFrom } from "./references.ts";
import { toPlain } from "./resolve.ts";
import type { NamedObject, Referable } from "./shapes.ts";

/** A listener as in the API, without the name, which is given when it is added. */
export type Listener = Omit<ApiListener, "name">;

/** A listener whose references may be constructs. */
export type ListenerInput = Omit<inputs.Listener, "name">;

export type ListenerOptions = {
  /** @default - any */
  readonly hostname?: string;
  /**
   * The routes that may attach.
   * @default - routes in the Gateway's namespace
   */
  readonly allowedRoutes?: NonNullable<ApiListener["allowedRoutes"]>;
  /**
   * The charts, Namespaces or names of namespaces whose routes may attach. It is a short form of `allowedRoutes.namespaces`, so it admits no
   * other namespace, not even the Gateway's.
   */
  readonly admit?: readonly (Chart | Referable<"Namespace"> | string)[];
};

type HttpOptions = ListenerOptions & {
  /**
   * Filters for all requests of the listener.
   * @default - none
   */
  readonly filters?: inputs.ListenerFilters | NonNullable<inputs.ListenerFilters["requests"]>;
};

/**
 * A Secret of type `kubernetes.io/tls`, or a Certificate of cert-manager. In another namespace it needs a ReferenceGrant
 * there.
 */
export type Certificate = NamedObject | SecretObjectReference;

export type ListenerTlsOptions = TLSParameters & {
  /**
   * Secrets, ConfigMaps or ClusterTrustBundles with the CAs of this listener's clients.
   * @default - the Gateway's setting for the port
   */
  readonly clientCa?: readonly Pick<NamedObject, "kind" | "name" | "metadata">[];
  /** @default "Required" */
  readonly clientCertificate?: "Required" | "Optional";
};

function authorityOf(ca: Pick<NamedObject, "kind" | "name" | "metadata">): string {
  const kinds = ["ConfigMap", "Secret", "ClusterTrustBundle"];
  const { kind, namespace = [], name } = requireKind("tlsOptions.clientCa", withKind(ca, ca.kind), kinds);
  return [kind, namespace, name].flat().join("/");
}

function optionsOf(stated: ListenerTlsOptions): Record<string, string> {
  const known = ["minVersion", "maxVersion", "ciphers", "clientCa", "clientCertificate"] as const;
  const { minVersion, maxVersion, ciphers, clientCa, clientCertificate } = knownOptions("tlsOptions", stated, known);
  const options = {
    "min-version": minVersion,
    "max-version": maxVersion,
    ciphers: ciphers?.join(","),
    "client-ca": clientCa?.map(authorityOf).join(","),
    "client-certificate": clientCertificate,
  };
  return Object.fromEntries(
    Object.entries(options).flatMap(([name, value]) =>
      value === undefined ? [] : [[`gatewright.dev/${name}`, value]],
    ),
  );
}

type Ended = {
  /** @default 443 */ readonly port?: number;
  readonly certificates: readonly (Certificate | NonNullable<inputs.ListenerTLSConfig["certificateRefs"]>[number])[];
  readonly tlsOptions?: ListenerTlsOptions;
};

const endsTls = (certificates: Ended["certificates"], options: ListenerTlsOptions | undefined) => ({
  tls: {
    ...(options && { options: whenAllKnown(options, optionsOf) }),
    certificateRefs: listOf("certificates", certificates),
  },
});

function namespaceOf(caller: string, admitted: NonNullable<ListenerOptions["admit"]>[number]): string {
  if (typeof admitted === "string") {
    if (/^[a-z0-9]([-a-z0-9]*[a-z0-9])?$|[$#]\{/.test(admitted)) return admitted;
    throw new TypeError(`${caller}: admit: "${admitted}" is not a valid namespace name`);
  }
  if (!Chart.isChart(admitted)) return requireKind(`${caller}: admit`, admitted, ["Namespace"]).name;
  if (admitted.namespace !== undefined) return admitted.namespace;
  throw new TypeError(`${caller}: admit: the chart ${admitted.node.path} has no namespace; give it one`);
}

/** Allows the routes of these charts and Namespaces, by the label that every Namespace has. */
function admitting(caller: string, { admit = [], allowedRoutes }: ListenerOptions) {
  if (allowedRoutes?.namespaces !== undefined)
    throw new TypeError(`${caller}: set either admit or allowedRoutes.namespaces`);
  const values = whenAllKnown(admit, (all) => {
    if (requireList("admit", all).length === 0) throw new TypeError(`${caller}: admit needs at least one chart`);
    return [...new Set(listOf("admit", all, (each) => namespaceOf(caller, each)))];
  });
  const selector = { matchExpressions: [{ key: "kubernetes.io/metadata.name", operator: "In", values }] } as const;
  return { ...allowedRoutes, namespaces: { from: "Selector", selector } } as const;
}

function create(caller: string, options: Omit<ListenerInput, "filters"> & HttpOptions): Listener {
  const { admit, filters, ...listener } = options;
  return toPlain<ListenerInput, Listener>(caller, inputs.Listener, {
    ...listener,
    ...(admit !== undefined && { allowedRoutes: admitting(caller, options) }),
    ...(filters !== undefined && {
      filters: whenKnown(filters, (given) => (Symbol.iterator in given ? { requests: given } : given)),
    }),
  });
}

/** Creates listeners for a Gateway. */
export const Listener = {
  http: ({ port = 80, ...options }: HttpOptions & { /** @default 80 */ readonly port?: number } = {}): Listener =>
    create("Listener.http", { port, protocol: "HTTP", ...options }),

  /** HTTP over TLS, which the Gateway terminates. */
  https: ({ port = 443, certificates, tlsOptions, ...options }: HttpOptions & Ended): Listener =>
    create("Listener.https", { port, protocol: "HTTPS", ...endsTls(certificates, tlsOptions), ...options }),

  /** Terminates TLS, for TlsRoutes and TcpRoutes. */
  tls: ({ port = 443, certificates, tlsOptions, ...options }: ListenerOptions & Ended): Listener =>
    create("Listener.tls", { port, protocol: "TLS", ...endsTls(certificates, tlsOptions), ...options }),

  /** Passes TLS through to the backends of TlsRoutes. */
  tlsPassthrough: ({
    port = 443,
    ...options
  }: ListenerOptions & { /** @default 443 */ readonly port?: number } = {}): Listener =>
    create("Listener.tlsPassthrough", { port, protocol: "TLS", tls: { mode: "Passthrough" }, ...options }),

  /** Any connection, for TcpRoutes. */
  tcp: (options: Omit<ListenerOptions, "hostname"> & { readonly port: number }): Listener =>
    create("Listener.tcp", { protocol: "TCP", ...options }),

  /** Datagrams, for UdpRoutes. */
  udp: (options: Omit<ListenerOptions, "hostname"> & { readonly port: number }): Listener =>
    create("Listener.udp", { protocol: "UDP", ...options }),
} as const;

/** Builds the listeners of a Gateway or ListenerSet in `namespace`. */
export function listenersOf(namespace: string | undefined, listeners: Readonly<Record<string, ListenerInput>>) {
  return whenKnown(listeners, (named) => {
    if (Array.isArray(named))
      throw new TypeError("the option listeners needs their names, as in { http: Listener.http() }");
    return Object.entries(named).map(([name, each]) => listenerOf(namespace, name, each));
  });
}

/** Builds a listener of a Gateway or ListenerSet in `namespace`. */
export const listenerOf = (namespace: string | undefined, name: string, given: ListenerInput): inputs.Listener =>
  whenKnown(copyOf(given), (listener) => {
    const stated = listener.tls?.certificateRefs;
    const certificateRefs = stated && listOf("certificates", stated, (reference) => seenFrom(namespace, reference));
    return {
      name,
      ...listener,
      ...(certificateRefs !== undefined && { tls: { ...listener.tls, certificateRefs } }),
    };
  });
