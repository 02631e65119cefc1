// One Gateway for all applications, with a listener and a namespace for each.
import { generateKeyPairSync, hash } from "node:crypto";
import { makeCertificate } from "../../support/certificates.ts";
import { parseDocuments } from "../../support/golden.ts";
import { bareManifest, manifest } from "../../support/manifest.ts";
import { service } from "../support/manifests.ts";
import { type Application, usualFilters } from "./application.ts";
import { applications } from "./applications.ts";

const edge = { namespace: "edge" };

export type Ports = Readonly<Record<"http" | "https" | "app" | "second" | "neighbour" | "auth", number>>;

export const hostOf = (application: string) => `www.${application}.test`;

const filterOf = (namespace: string, name: string, spec: object) =>
  manifest("HTTPFilter", name, { spec }, { namespace });

const { publicKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
const jwks = JSON.stringify({ keys: [publicKey.export({ format: "jwk" })] });

/** The Secrets and Services of a namespace. */
const equipmentOf = (namespace: string, servers: Readonly<Record<string, number>>) => [
  manifest(
    "Secret",
    "users",
    { stringData: { ".htpasswd": `admin:{SHA}${hash("sha1", "secret", "base64")}` } },
    { namespace },
  ),
  manifest("Secret", "keys", { stringData: { billing: "example-key" } }, { namespace }),
  manifest("Secret", "issuer", { stringData: { jwks } }, { namespace }),
  ...Object.entries(servers).flatMap(
    ([name, port]) => parseDocuments(service(name, [{ port }], namespace)) as object[],
  ),
];

function objectsOfApplication(
  name: string,
  { ofGateway, filters = {}, routes }: Application,
  ports: Ports,
): readonly object[] {
  const namespaceOf = (route: string) => (route === "neighbour" ? `${name}-neighbour` : name);
  const isNamed = ([each]: readonly [string, unknown]) => JSON.stringify(routes).includes(`"name":"${each}"`);
  const { app, second, neighbour, auth } = ports;
  return [
    ...(ofGateway
      ? [filterOf("edge", name, { ...ofGateway, targetRefs: [{ kind: "Gateway", name: "web", sectionName: name }] })]
      : []),
    ...[...new Set(Object.keys(routes).map(namespaceOf))].flatMap((namespace) => [
      ...equipmentOf(namespace, { app: namespace === name ? app : neighbour, second, auth }),
      ...[...Object.entries(usualFilters).filter(isNamed), ...Object.entries(filters)].map(([each, spec]) =>
        filterOf(namespace, each, spec),
      ),
    ]),
    ...Object.entries(routes).map(([route, rules]) => {
      const spec = { parentRefs: [{ name: "web", ...edge }], hostnames: [hostOf(name)], rules };
      return manifest("HTTPRoute", route, { spec }, { namespace: namespaceOf(route) });
    }),
  ];
}

function listenersOf(name: string, { awaitsCertificate }: Application, { http, https }: Ports): readonly object[] {
  const usual = { name, hostname: hostOf(name), allowedRoutes: { namespaces: { from: "All" } } };
  const secure = (secret: string) => ({
    ...usual,
    port: https,
    protocol: "HTTPS",
    tls: { certificateRefs: [{ name: secret }] },
  });
  return awaitsCertificate
    ? [secure("pending"), { ...secure("tls"), name: `${name}-wildcard`, hostname: `*.${name}.test` }]
    : [{ ...usual, port: http, protocol: "HTTP" }];
}

export function objectsOfApplications(ports: Ports): readonly object[] {
  const all = Object.entries(applications);
  const { certificate, privateKey } = makeCertificate({ dnsNames: ["web", ...all.map(([name]) => `*.${name}.test`)] });
  const system = { namespace: "gatewright-system" };
  const ofClass = {
    controllerName: "gatewright.dev/gateway-controller",
    parametersRef: { group: "config.aether.io", kind: "MeshConfig", name: "applications", ...system },
  };
  const settings = { trafficExtensions: { luaNamespaces: ["*"] } };
  const listeners = all.flatMap(([name, application]) => listenersOf(name, application, ports));
  return [
    bareManifest("GatewayClass", "applications", ofClass),
    manifest("MeshConfig", "applications", { spec: settings }, system),
    manifest("Gateway", "web", { spec: { gatewayClassName: "applications", listeners } }, edge),
    manifest(
      "Secret",
      "tls",
      { type: "kubernetes.io/tls", stringData: { "tls.crt": certificate, "tls.key": privateKey } },
      edge,
    ),
    ...equipmentOf("edge", { auth: ports.auth }),
    ...all.flatMap(([name, application]) => objectsOfApplication(name, application, ports)),
  ];
}
