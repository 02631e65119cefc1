// The objects that all implementations get; only the class differs.
import { bareManifest, manifest } from "../../support/manifest.ts";
import { hostAddress } from "./own-network.ts";

export const namespace = "bench";
export const gatewayName = "gw";
/** No implementation uses these ports itself. */
export const httpPort = 10_080;
export const httpsPort = 10_443;
/** Backend ports are fixed, because snapshots contain them. */
export const backendPorts = [10_081, 10_082] as const;
export const tlsBackendPort = 10_083;
export const secureHost = "secure.example.com";

export type KubernetesObject = {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly labels?: Readonly<Record<string, string>>;
  };
  readonly [field: string]: unknown;
};

export const gatewayClass = (name: string, controllerName: string, parameters?: KubernetesObject): KubernetesObject =>
  bareManifest("GatewayClass", name, {
    controllerName,
    ...(parameters && {
      parametersRef: { group: parameters.apiVersion.split("/")[0], kind: parameters.kind, ...parameters.metadata },
    }),
  });

export const secret = (certificate: string, privateKey: string): KubernetesObject =>
  manifest(
    "Secret",
    { name: "certificate", namespace },
    {
      type: "kubernetes.io/tls",
      data: {
        "tls.crt": Buffer.from(certificate).toString("base64"),
        "tls.key": Buffer.from(privateKey).toString("base64"),
      },
    },
  );

export const gateway = (className: string): KubernetesObject =>
  manifest(
    "Gateway",
    { name: gatewayName, namespace },
    {
      spec: {
        gatewayClassName: className,
        listeners: [
          { name: "http", port: httpPort, protocol: "HTTP" },
          {
            name: "https",
            port: httpsPort,
            protocol: "HTTPS",
            hostname: secureHost,
            tls: { certificateRefs: [{ name: "certificate" }] },
          },
        ],
      },
    },
  );

export const services = ["app-a", "app-b"] as const;

export const service = (name: string): KubernetesObject =>
  manifest("Service", { name, namespace }, { spec: { ports: [{ name: "http", port: 80 }] } });

export const endpointSlice = (name: string, port: number): KubernetesObject =>
  manifest(
    "EndpointSlice",
    { name: `${name}-1`, namespace, labels: { "kubernetes.io/service-name": name } },
    {
      addressType: "IPv4",
      ports: [{ name: "http", port, protocol: "TCP" }],
      endpoints: [{ addresses: [hostAddress], conditions: { ready: true } }],
    },
  );

export const hostOf = (name: string): string => `${name}.example.com`;
export const routeName = (index: number): string => `r${index}`;

export type RouteOptions = {
  readonly version?: string;
  readonly backend?: string;
  /** In place of `backend`. */
  readonly backendRefs?: readonly object[];
  /** A rule before the usual one, so that its place can change. */
  readonly extraFirst?: boolean;
  /** An extension filter for the rule. */
  readonly extension?: ExtensionRef;
  /** Default: derived from the route's name. */
  readonly host?: string;
};

export type ExtensionRef = { readonly group: string; readonly kind: string; readonly name: string };

/** The header that identifies the version of a route. */
export const versionHeader = "x-version";

/** A route with a host of its own, one prefix rule and one header filter, as in published comparisons. */
export function route(name: string, options: RouteOptions = {}): KubernetesObject {
  const { version = "0", backend = "app-a", extension, host = hostOf(name) } = options;
  const set = [{ name: versionHeader, value: version }];
  const filters = [
    { type: "ResponseHeaderModifier", responseHeaderModifier: { set } },
    ...(extension === undefined ? [] : [{ type: "ExtensionRef", extensionRef: extension }]),
  ];
  const { backendRefs = [{ name: backend, port: 80 }] } = options;
  const rule = { matches: [{ path: { type: "PathPrefix", value: "/" } }], filters, backendRefs };
  const extra = { matches: [{ path: { type: "PathPrefix", value: "/extra" } }], filters, backendRefs };
  const rules = options.extraFirst === undefined ? [rule] : options.extraFirst ? [extra, rule] : [rule, extra];
  return manifest(
    "HTTPRoute",
    { name, namespace },
    { spec: { parentRefs: [{ name: gatewayName }], hostnames: [host], rules } },
  );
}
