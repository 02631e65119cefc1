// Many tenants on one Gateway: each has a ListenerSet with a host name, a certificate and 16 routes.
import { fieldsOf } from "../../operator/src/core/lib/index.ts";
import { makeCertificate } from "../support/certificates.ts";
import {
  gateway,
  gatewayName,
  hostOf,
  httpsPort,
  type KubernetesObject,
  namespace,
  secret,
  services,
  versionHeader,
} from "./cluster/objects.ts";

export type Tenant = { readonly name: string; readonly certificate: string; readonly privateKey: string };

export const routesPerTenant = 16;
const apiVersion = "gateway.networking.k8s.io/v1";

export function sharedGateway(className: string): KubernetesObject {
  const plain = gateway(className);
  return { ...plain, spec: { ...fieldsOf(plain["spec"]), allowedListeners: { namespaces: { from: "Same" } } } };
}

export const tenantOf = (name: string): Tenant => ({
  name,
  ...makeCertificate({ dnsNames: [hostOf(name), `*.${hostOf(name)}`] }),
});

export const secretOf = ({ name, certificate, privateKey }: Tenant): KubernetesObject => ({
  ...secret(certificate, privateKey),
  metadata: { name, namespace },
});

export const listenerSet = ({ name }: Tenant, hostname = hostOf(name)): KubernetesObject => ({
  apiVersion,
  kind: "ListenerSet",
  metadata: { name, namespace },
  spec: {
    parentRef: { name: gatewayName },
    listeners: [{ name: "https", port: httpsPort, protocol: "HTTPS", hostname, tls: { certificateRefs: [{ name }] } }],
  },
});

export const routeOf = ({ name }: Tenant, index: number, version = "0"): KubernetesObject => ({
  apiVersion,
  kind: "HTTPRoute",
  metadata: { name: `${name}-${index}`, namespace },
  spec: {
    parentRefs: [{ kind: "ListenerSet", name }],
    rules: [
      {
        matches: [{ path: { type: "PathPrefix", value: `/${index}` } }],
        filters: [
          {
            type: "ResponseHeaderModifier",
            responseHeaderModifier: { set: [{ name: versionHeader, value: version }] },
          },
        ],
        backendRefs: [{ name: services[0], port: 80 }],
      },
    ],
  },
});

export const routesOf = (tenant: Tenant) =>
  Array.from({ length: routesPerTenant }, (_, index) => routeOf(tenant, index));
