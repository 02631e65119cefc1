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
const settings = { group: "config.aether.io", kind: "MeshConfig", name: "settings" };
const rbac = { action: "ALLOW", policies: [{ name: guardMark, principals: [{ cidr: "192.0.2.0/24" }] }] };
const ports = [{ name: "http", port: 80, protocol: "TCP" }];

export const installation = (): readonly Entry[] => [
  ...[systemNamespace, "edge", "shop"].map((name) => entry("Namespace", name)),
  ...Object.values(kinds)
    .filter(({ group }) => [gatewayGroup, settings.group, kinds.TrafficExtension.group].includes(group))
    .map(({ plural, group }): Entry => ["customresourcedefinitions", { metadata: { name: `${plural}.${group}` } }]),
  // Both change what Envoys are sent, so a replica that has lost one differs from the others.
  entry("MeshConfig", `${systemNamespace}/settings`, { spec: { telemetry: { accessLog: { format: "%PROTOCOL%" } } } }),
  entry("MeshConfig", "edge/settings", { spec: { routeDefaults: { http: { timeouts: { request: "20s" } } } } }),
  entry("GatewayClass", "gatewright", {
    spec: { controllerName, parametersRef: { ...settings, namespace: systemNamespace } },
  }),
  ...certificates(3_600),
  entry("Gateway", gatewayKey, {
    spec: {
      gatewayClassName: "gatewright",
      infrastructure: { parametersRef: settings },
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
  entry("HTTPFilter", "shop/named", { spec: { rbac } }),
  entry("Service", "edge/shared", { spec: { ports } }),
  entry("ReferenceGrant", "edge/shop", {
    spec: {
      from: [{ group: gatewayGroup, kind: "HTTPRoute", namespace: "shop" }],
      to: [{ group: "", kind: "Service" }],
    },
  }),
  route("referring", undefined, {
    filters: [{ type: "ExtensionRef", extensionRef: { group: settings.group, kind: "HTTPFilter", name: "named" } }],
    backendRefs: [{ ...backend("shared"), namespace: "edge" }],
  }),
];

/** What only some runs have, since it costs CPU. With many objects of a kind, its watch catches up in other ways. */
export const extras = {
  nothing: () => [],
  "many namespaces": () => Array.from({ length: 500 }, (_, at) => entry("Namespace", `other-${at}`)),
  "many filters": () =>
    Array.from({ length: 100 }, (_, at) => entry("HTTPFilter", `shop/other-${at}`, { spec: { idleTimeout: "1m" } })),
  "a script as a guard": () => [
    entry("TrafficExtension", `shop/${guardMark}`, {
      spec: {
        ...attachments["the Service's name"]("scripted"),
        atGateways: true,
        phase: "AUTHZ",
        lua: { inlineCode: 'function envoy_on_request(h) h:respond({[":status"] = "401"}, "") end' },
      },
    }),
    service("scripted"),
    route("scripted"),
  ],
} satisfies Record<string, () => readonly Entry[]>;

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
  entry("Service", `shop/${app}`, { spec: { ports } }, labels);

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

export const backend = (name: string, weight = 1) => ({ group: "", kind: "Service", name, port: 80, weight });

export const route = (app: string, labels?: Record<string, string>, rule: object = {}): Entry =>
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
            backendRefs: [backend(app)],
            ...rule,
          },
        ],
      },
    },
    labels,
  );

/** The ways in which a guard finds an app. */
export const attachments = {
  "the route's name": (app: string) => ({ targetRefs: [{ group: gatewayGroup, kind: "HTTPRoute", name: app }] }),
  "the route's label": (app: string, label: string) => ({
    targetSelectors: [{ kind: "HTTPRoute", matchLabels: { [label]: app } }],
  }),
  "the Service's name": (app: string) => ({ targetRefs: [{ group: "", kind: "Service", name: app }] }),
  "the Service's label": (app: string) => ({ targetSelectors: [{ kind: "Service", matchLabels: { app } }] }),
};

export type Attachment = keyof typeof attachments;

export const guard = (name: string, app: string, by: Attachment, label = "app"): Entry =>
  entry("HTTPFilter", `shop/${name}`, { spec: { ...attachments[by](app, label), rbac } });

/** Stands for the writes of other programs, which only raise the revision. */
export const noise = (count: number): Entry => ["jobs", { metadata: { name: "other" }, count }];
