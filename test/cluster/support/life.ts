// One valid object of each kind that a Gateway uses.
import { makeCertificate } from "../../support/certificates.ts";
import { manifest } from "../../support/manifest.ts";
import { gateway, httpListener, httpsListener, route, secret } from "./manifests.ts";

const here = (name: string) => ({ name });
const parents = (sectionName: string) => [{ name: "life", sectionName }];
const rulesTo = (name: string) => [{ backendRefs: [{ name, port: 8080 }] }];
const rules = rulesTo("echo");
const service = (name: string, protocol: string) =>
  manifest("Service", here(name), {
    spec: { selector: { app: "echo" }, ports: [{ port: 8080, targetPort: 3000, protocol }] },
  });

const listener = (protocol: string, port: number, more: object = {}) => ({
  name: protocol.toLowerCase(),
  port,
  protocol,
  ...more,
});

/** In the order in which they can be made; all of them in one namespace. */
export function wholeLife(): readonly object[] {
  const { metadata, spec, ...rest } = gateway("life", [
    httpListener,
    httpsListener("life.example", "life"),
    listener("TLS", 8443, { hostname: "tls.example", tls: { mode: "Passthrough" } }),
    listener("TCP", 9000),
    listener("UDP", 9000),
  ]);
  const infrastructure = { parametersRef: { group: "config.aether.io", kind: "MeshConfig", name: "life" } };
  const allowedListeners = { namespaces: { from: "Same" } };
  const authority = makeCertificate({ dnsNames: ["authority"], authority: true });
  const extension = { group: "config.aether.io", kind: "HTTPFilter", name: "life" };
  return [
    manifest("MeshConfig", here("life"), {
      spec: { proxy: { autoscaling: { minReplicas: 2, maxReplicas: 3 }, drainSeconds: 5 } },
    }),
    secret("life", makeCertificate({ dnsNames: ["life.example"] })),
    manifest("ConfigMap", here("life"), { data: { "ca.crt": authority.certificate } }),
    { ...rest, metadata, spec: { ...spec, infrastructure, allowedListeners } },
    manifest("ListenerSet", here("life"), {
      spec: { parentRef: { name: "life" }, listeners: [{ name: "more", port: 8080, protocol: "HTTP" }] },
    }),
    manifest("HTTPFilter", here("life"), {
      spec: {
        headerToMetadata: { rules: [{ header: "x-tenant", metadataNamespace: "demo", metadataKey: "tenant" }] },
      },
    }),
    route("life", { gateway: "life", filters: [{ type: "ExtensionRef", extensionRef: extension }] }),
    manifest("GRPCRoute", here("life"), { spec: { parentRefs: parents("http"), rules } }),
    manifest("TLSRoute", here("life"), { spec: { parentRefs: parents("tls"), hostnames: ["tls.example"], rules } }),
    manifest("TCPRoute", here("life"), { spec: { parentRefs: parents("tcp"), rules } }),
    service("datagrams", "UDP"),
    manifest("UDPRoute", here("life"), { spec: { parentRefs: parents("udp"), rules: rulesTo("datagrams") } }),
    manifest("BackendTLSPolicy", here("life"), {
      spec: {
        targetRefs: [{ group: "", kind: "Service", name: "secure" }],
        validation: { hostname: "secure.example", caCertificateRefs: [{ group: "", kind: "ConfigMap", name: "life" }] },
      },
    }),
    manifest("ServicePolicy", here("life"), { spec: { targetRefs: [{ name: "secure" }], healthCheck: {} } }),
    service("secure", "TCP"),
    route("secure", { gateway: "life", backend: "secure" }),
    manifest("ReferenceGrant", here("life"), {
      spec: {
        from: [{ group: "gateway.networking.k8s.io", kind: "HTTPRoute", namespace: "elsewhere" }],
        to: [{ group: "", kind: "Service" }],
      },
    }),
    // A broken route, to produce events.
    route("troubled", { gateway: "life", backend: "missing" }),
  ];
}
