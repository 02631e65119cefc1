// The objects of the simulated cluster, each with the plural of its kind.
import { kinds } from "@gatewright/crd-types";
import { type Certificate, makeCertificate } from "../support/certificates.ts";
import type { Given } from "./storage.ts";
import { startMs } from "./time.ts";

export const controllerName = "gatewright.dev/gateway-controller";
export const systemNamespace = "gatewright-system";
export const gatewayKey = "edge/web";
/** The name of a policy in every guard, by which a route shows that it has one. */
export const guardMark = "office-only";

export type Entry = readonly [plural: string, object: Given];

function entry(kind: keyof typeof kinds, key: string, content: object = {}, labels?: Record<string, string>): Entry {
  const { group, version, plural } = kinds[kind];
  const [name = "", namespace] = key.split("/").toReversed();
  const metadata = { name, ...(namespace !== undefined && { namespace }), ...(labels && { labels }) };
  return [plural, { apiVersion: group === "" ? version : `${group}/${version}`, kind, metadata, ...content }];
}

const listener = { allowedRoutes: { namespaces: { from: "All" } } };
const tls = { mode: "Terminate", certificateRefs: [{ group: "", kind: "Secret", name: "web" }] };
const gatewayGroup = "gateway.networking.k8s.io";

export const installation = (): readonly Entry[] => [
  ...[systemNamespace, "edge", "shop"].map((name) => entry("Namespace", name)),
  ...Object.values(kinds)
    .filter(({ group }) => group === gatewayGroup || group === "config.aether.io")
    .map(({ plural, group }): Entry => ["customresourcedefinitions", { metadata: { name: `${plural}.${group}` } }]),
  entry("GatewayClass", "gatewright", { spec: { controllerName } }),
  ...certificates(3_600),
  entry("Gateway", gatewayKey, {
    spec: {
      gatewayClassName: "gatewright",
      listeners: [
        { name: "http", protocol: "HTTP", port: 80, ...listener },
        { name: "https", protocol: "HTTPS", port: 443, hostname: "secure.example", tls, ...listener },
      ],
    },
  }),
  service("secure"),
  endpoints("secure", 1),
  entry("BackendTLSPolicy", "shop/secure", {
    spec: {
      targetRefs: [{ group: "", kind: "Service", name: "secure" }],
      validation: { hostname: "secure.example", caCertificateRefs: [{ group: "", kind: "ConfigMap", name: "roots" }] },
    },
  }),
  route("secure"),
];

const made = new Map<number, Certificate>();

function certificateUntil(seconds: number): Certificate {
  const times = { notBefore: new Date(startMs - 86_400_000), notAfter: new Date(startMs + 1_000 * seconds) };
  const certificate = made.get(seconds) ?? makeCertificate({ dnsNames: ["secure.example"], authority: true, ...times });
  made.set(seconds, certificate);
  return certificate;
}

/** The listener's certificate and the first CA of a backend, which both expire this long after the start. */
export function certificates(seconds: number): readonly Entry[] {
  const { certificate, privateKey } = certificateUntil(seconds);
  const data = { "tls.crt": btoa(certificate), "tls.key": btoa(privateKey) };
  return [
    entry("Secret", "edge/web", { type: "kubernetes.io/tls", data }),
    entry("ConfigMap", "shop/roots", { data: { "ca.crt": certificate + certificateUntil(7_200).certificate } }),
  ];
}

export const service = (app: string, labels?: Record<string, string>): Entry =>
  entry("Service", `shop/${app}`, { spec: { ports: [{ name: "http", port: 80, protocol: "TCP" }] } }, labels);

export const endpoints = (app: string, pod: number): Entry =>
  entry(
    "EndpointSlice",
    `shop/${app}`,
    {
      addressType: "IPv4",
      ports: [{ name: "http", port: 8080, protocol: "TCP" }],
      endpoints: [{ addresses: [`198.18.2.${pod}`], conditions: { ready: true } }],
    },
    { "kubernetes.io/service-name": app },
  );

export const hostOf = (app: string): string => `${app}.example`;

export const route = (app: string, labels?: Record<string, string>): Entry =>
  entry(
    "HTTPRoute",
    `shop/${app}`,
    {
      spec: {
        parentRefs: [{ group: gatewayGroup, kind: "Gateway", namespace: "edge", name: "web" }],
        hostnames: [hostOf(app)],
        rules: [
          {
            matches: [{ path: { type: "PathPrefix", value: "/" } }],
            backendRefs: [{ group: "", kind: "Service", name: app, port: 80, weight: 1 }],
          },
        ],
      },
    },
    labels,
  );

/** The ways in which a guard finds an app. */
export const attachments = {
  "the route's name": (app: string) => ({ targetRefs: [{ group: gatewayGroup, kind: "HTTPRoute", name: app }] }),
  "the route's label": (app: string) => ({ targetSelectors: [{ kind: "HTTPRoute", matchLabels: { app } }] }),
  "the Service's name": (app: string) => ({ targetRefs: [{ group: "", kind: "Service", name: app }] }),
  "the Service's label": (app: string) => ({ targetSelectors: [{ kind: "Service", matchLabels: { app } }] }),
};

export type Attachment = keyof typeof attachments;

export const guard = (name: string, app: string, by: Attachment): Entry =>
  entry("HTTPFilter", `shop/${name}`, {
    spec: {
      ...attachments[by](app),
      rbac: { action: "ALLOW", policies: [{ name: guardMark, principals: [{ cidr: "192.0.2.0/24" }] }] },
    },
  });

/** Stands for the writes of other programs, which only raise the revision. */
export const noise = (count: number): Entry => ["jobs", { metadata: { name: "other" }, count }];
