// The objects of teams that share the Gateway team-a/gw. Each team has the Services `app` and `tls`, and a Secret `cert`.
import type { HostOwner } from "@gatewright/crd-types/config/v1";
import { makeCertificate } from "./certificates.ts";
import { bareManifest, manifest, type Manifest } from "./manifest.ts";
import { admit, controllerName, rootNamespace } from "./translation.ts";

const api = "gateway.networking.k8s.io/v1";
const config = "config.aether.io/v1";

export const platform = "team-a";

export type TeamListener = {
  readonly protocol: "HTTP" | "HTTPS" | "TLS" | "TCP";
  readonly port: number;
  readonly hostname?: string | undefined;
  readonly filters?: object;
  readonly allowedRoutes?: object;
};

const everyone = { namespaces: { from: "All" } };

const listenersOf = (all: readonly TeamListener[]) =>
  all.map(({ hostname, ...listener }, index) => ({
    name: `l${index}`,
    allowedRoutes: everyone,
    ...listener,
    ...(hostname !== undefined && hostname !== "*" && { hostname }),
    ...(listener.protocol === "HTTPS" && { tls: { certificateRefs: [{ name: "cert" }] } }),
    ...(listener.protocol === "TLS" && { tls: { mode: "Passthrough" } }),
  }));

const settingsRef = { group: "config.aether.io", kind: "MeshConfig", name: "settings" };

export const settingsWith = (hostOwners: readonly HostOwner[] | undefined, namespace = rootNamespace): Manifest =>
  admit(manifest("MeshConfig", "settings", { spec: hostOwners ? { hostOwners } : {} }, { namespace }));

/** The class and the Gateway, each with a MeshConfig. */
export const sharedGateway = (
  listeners: readonly TeamListener[],
  ofClass: readonly HostOwner[] | undefined,
  ofGateway?: readonly HostOwner[],
): readonly Manifest[] => [
  admit(
    bareManifest("GatewayClass", "gatewright", {
      controllerName,
      parametersRef: { ...settingsRef, namespace: rootNamespace },
    }),
  ),
  settingsWith(ofClass),
  settingsWith(ofGateway, platform),
  admit(
    manifest("Gateway", "gw", {
      spec: {
        gatewayClassName: "gatewright",
        infrastructure: { parametersRef: settingsRef },
        allowedListeners: everyone,
        listeners: listenersOf(listeners),
      },
    }),
  ),
];

/** `key` is `namespace/name`. An object of an earlier `year` is older. */
function objectOf(apiVersion: string, kind: string, key: string, spec: object, year = 2020): Manifest {
  const [namespace = "", name = ""] = key.split("/");
  return admit(manifest(kind, name, { apiVersion, spec }, { namespace, creationTimestamp: `${year}-01-01T00:00:00Z` }));
}

const gatewayRef = { name: "gw", namespace: platform };

export const teamListeners = (key: string, listeners: readonly TeamListener[], year?: number): Manifest =>
  objectOf(api, "ListenerSet", key, { parentRef: gatewayRef, listeners: listenersOf(listeners) }, year);

export const teamFilter = (key: string, spec: object): Manifest => objectOf(config, "HTTPFilter", key, spec);

export type TeamRoute = {
  readonly kind?: "HTTPRoute" | "GRPCRoute" | "TLSRoute" | "TCPRoute";
  readonly hostnames?: readonly string[];
  /** The fields of its rules. Default: one rule for all requests. */
  readonly rules?: readonly object[];
  /** The key of a ListenerSet. Default: the Gateway. */
  readonly set?: string | undefined;
  readonly port?: number;
  readonly year?: number;
};

export function teamRoute(key: string, route: TeamRoute): Manifest {
  const { kind = "HTTPRoute", hostnames = [], rules = [{}], set, port, year } = route;
  const [namespace, name] = set?.split("/") ?? [];
  const backendRefs = [{ name: kind === "TLSRoute" ? "tls" : "app", port: 80 }];
  const spec = {
    parentRefs: [{ ...(set ? { kind: "ListenerSet", namespace, name } : gatewayRef), ...(port && { port }) }],
    ...(hostnames.length > 0 && { hostnames }),
    rules: rules.map((rule) => ({ backendRefs, ...rule })),
  };
  return objectOf(api, kind, key, spec, year);
}

export const onPath = (value: string, type = "PathPrefix") => ({ matches: [{ path: { type, value } }] });

/** The certificate of a team has the team's name. */
export function basicsOf(
  namespace: string,
  ports = { app: 1, tls: 1 },
  shown = makeCertificate({ dnsNames: [namespace] }),
) {
  const data = { "tls.crt": btoa(shown.certificate), "tls.key": btoa(shown.privateKey) };
  const services = Object.entries(ports).flatMap(([name, port]) => [
    manifest("Service", name, { spec: { ports: [{ name: "p", port: 80 }] } }, { namespace }),
    manifest(
      "EndpointSlice",
      name,
      { addressType: "IPv4", ports: [{ name: "p", port }], endpoints: [{ addresses: ["127.0.0.1"] }] },
      { namespace, labels: { "kubernetes.io/service-name": name } },
    ),
  ]);
  return [manifest("Secret", "cert", { type: "kubernetes.io/tls", data }, { namespace }), ...services].map(admit);
}
