/** The Kubernetes object that a piece of Envoy's configuration comes from. Statuses, logs and NACKs refer to it. */
export type Origin = {
  /** For example `HTTPRoute`. */
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
  /** The field path, such as `spec.rules[2]`. */
  readonly field?: string;
};

/** The origin that is the whole object with this key. */
export function originAt(kind: string, key: string): Origin {
  const [namespace = "", name = ""] = key.split("/");
  return { kind, namespace, name };
}

export const keyOfOrigin = (origin: Origin | undefined): string => `${origin?.namespace ?? ""}/${origin?.name ?? ""}`;

export const formatOrigin = ({ kind, namespace, name, field }: Origin): string =>
  `${kind} ${namespace}/${name}${field === undefined ? "" : ` ${field}`}`;

/**
 * Names a route in a message. The mesh's default route of a port, `service:port`, is not an object that users could
 * look up.
 */
export function describeRoute(kind: string, key: string): string {
  const [service, port] = key.split(":");
  if (port === undefined) return `${kind} ${key}`;
  return `the mesh's ${kind === "TLSRoute" ? "TCP connections" : "requests"} to port ${port} of Service ${service}`;
}
