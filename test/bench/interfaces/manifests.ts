// Mixed manifests, as many teams write them: a namespace for fifty routes, three routes on a host, a filter on every
// fourth, and all kinds of matches. Five routes make 20 objects.
import { stringify } from "yaml";
import { filterRef, manifest, opaque, prefixRewrite } from "../../support/manifest.ts";

export type Ports = { readonly listener: number; readonly backend: number };

type Application = { readonly index: number; readonly namespace: string; readonly host: string };

/** The first route, which has no guard. */
export const probe = { host: "app0.team-0.example.com", path: "/p0" };

function teamsOf(routes: number): ReadonlyMap<string, readonly Application[]> {
  const teams = Math.max(2, Math.round(routes / 50));
  const applications = Array.from({ length: routes }, (_, index) => {
    const namespace = `team-${index % teams}`;
    return { index, namespace, host: `app${Math.floor(index / teams / 3)}.${namespace}.example.com` };
  });
  return Map.groupBy(applications, ({ namespace }) => namespace);
}

const filterSpecs = (index: number) => [
  { rbac: { policies: [{ name: "office", principals: [{ cidr: `10.${index % 250}.0.0/16` }] }] } },
  { localRateLimit: { requests: 100 + index, per: "1m" } },
  { basicAuth: { usersFrom: { name: "users" } } },
  { compression: { algorithm: "Gzip" } },
  opaque("csrf", "CsrfPolicy", {
    filterEnabled: { defaultValue: { numerator: 100 } },
    additionalOrigins: [{ exact: `o${index}.example.com` }],
  }),
];

const furtherRules = (index: number, backendRefs: readonly object[]) => [
  {
    matches: [{ path: { type: "RegularExpression", value: `/r${index}/v[0-9]+/items/[a-f0-9]{8}` }, method: "GET" }],
    backendRefs,
  },
  { matches: [{ path: { value: `/h${index}` }, headers: [{ name: "x-canary", value: "1" }] }], backendRefs },
  { matches: [{ path: { value: `/w${index}` } }], filters: [prefixRewrite("/")], backendRefs },
  {
    matches: [{ path: { type: "Exact", value: `/old${index}` } }],
    filters: [{ type: "RequestRedirect", requestRedirect: { hostname: "new.example.com", statusCode: 301 } }],
  },
  {
    matches: [{ path: { value: `/q${index}` }, queryParams: [{ name: "v", value: "2" }] }],
    timeouts: { request: "5s" },
    backendRefs,
  },
];

const serviceOf = ({ index, namespace }: Application) =>
  manifest(
    "Service",
    { name: `s${index}`, namespace },
    { spec: { selector: { app: `s${index}` }, ports: [{ name: "http", port: 80 }] } },
  );

function objectsOf(application: Application, backendPort: number, firstPath: string): readonly object[] {
  const { index, namespace, host } = application;
  const name = `s${index}`;
  const backendRefs = [{ name, port: 80 }];
  const spec = index % 4 === 3 ? filterSpecs(index)[Math.floor(index / 4) % 5] : undefined;
  const filters = [
    { type: "ResponseHeaderModifier", responseHeaderModifier: { set: [{ name: "x-version", value: "v0" }] } },
    ...(spec ? [filterRef(`f${index}`)] : []),
  ];
  const rules = [
    { matches: [{ path: { value: index === 0 ? firstPath : `/p${index}` } }], filters, backendRefs },
    ...furtherRules(index, backendRefs).filter((_, kind) => (kind + index) % 5 < index % 3),
  ];
  return [
    serviceOf(application),
    manifest(
      "EndpointSlice",
      { name, namespace, labels: { "kubernetes.io/service-name": name } },
      { addressType: "IPv4", ports: [{ name: "http", port: backendPort }], endpoints: [{ addresses: ["127.0.0.1"] }] },
    ),
    ...(spec ? [manifest("HTTPFilter", { name: `f${index}`, namespace }, { spec })] : []),
    manifest(
      "HTTPRoute",
      { name: `r${index}`, namespace },
      { spec: { parentRefs: [{ name: "web", namespace: "edge" }], hostnames: [host], rules } },
    ),
  ];
}

const asYaml = (objects: readonly object[]): string =>
  objects.map((object) => stringify(object, { aliasDuplicateObjects: false })).join("---\n");

/** The files of a Gateway and its routes, by name. Another `firstPath` makes a version with one edit. */
export function gatewayFiles(routes: number, ports: Ports, firstPath = probe.path): ReadonlyMap<string, string> {
  const allowedRoutes = { namespaces: { from: "All" } };
  const listeners = [{ name: "http", port: ports.listener, protocol: "HTTP", allowedRoutes }];
  const edge = [
    manifest("Namespace", { name: "edge" }),
    manifest("Gateway", { name: "web", namespace: "edge" }, { spec: { gatewayClassName: "gatewright", listeners } }),
  ];
  const stringData = { ".htpasswd": "admin:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=" };
  const teams = [...teamsOf(routes)].map(([namespace, applications]) => {
    const users = manifest("Secret", { name: "users", namespace }, { stringData });
    const objects = applications.flatMap((each) => objectsOf(each, ports.backend, firstPath));
    return [`${namespace}.yaml`, asYaml([users, ...objects])] as const;
  });
  return new Map([["edge.yaml", asYaml(edge)], ...teams]);
}

const annotations = Object.entries({
  "ssl-redirect": "false",
  "proxy-body-size": "8m",
  "limit-rps": "20",
  "whitelist-source-range": "10.0.0.0/8",
  "enable-cors": "true",
  "proxy-read-timeout": "90",
  "use-regex": "true",
});

function ingressOf({ index, namespace, host }: Application): object {
  const [key, value] = annotations[index % annotations.length] ?? [];
  const match =
    key === "use-regex"
      ? { path: `/p${index}/v[0-9]+`, pathType: "ImplementationSpecific" }
      : { path: `/p${index}`, pathType: "Prefix" };
  const paths = [{ ...match, backend: { service: { name: `s${index}`, port: { number: 80 } } } }];
  return manifest(
    "Ingress",
    { name: `r${index}`, namespace, annotations: { [`nginx.ingress.kubernetes.io/${key}`]: value } },
    { apiVersion: "networking.k8s.io/v1", spec: { ingressClassName: "nginx", rules: [{ host, http: { paths } }] } },
  );
}

/** The files of as many Ingresses, by name. */
export const ingressFiles = (routes: number): ReadonlyMap<string, string> =>
  new Map(
    [...teamsOf(routes)].map(([namespace, applications]) => [
      `${namespace}.yaml`,
      asYaml(applications.flatMap((each) => [serviceOf(each), ingressOf(each)])),
    ]),
  );
