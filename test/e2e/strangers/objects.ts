// The objects of an input. Each of its ways is a site: a host with a ListenerSet, two routes and a Service of its own.
import { extensionFilterNames } from "../../../operator/src/filters/index.ts";
import { makeCertificate } from "../../support/certificates.ts";
import { filterRef, manifest, type Manifest } from "../../support/manifest.ts";
import { admit, parseManifests } from "../../support/translation.ts";
import { values } from "../support/combination-gateway.ts";
import { allowingClass } from "../support/filters.ts";
import { joinDocuments, service } from "../support/manifests.ts";
import { type Input, isExcepting, type Way } from "./inputs.ts";
import type { Shape } from "./shapes.ts";

const served = makeCertificate({ dnsNames: ["*.test"] });
const authority = makeCertificate({ dnsNames: ["clients"], authority: true });
const isPublic = { "gatewright.dev/public": "true" };

const secrets = [
  ...values,
  manifest("Secret", "tls", {
    type: "kubernetes.io/tls",
    data: { "tls.crt": btoa(served.certificate), "tls.key": btoa(served.privateKey) },
  }),
  manifest("ConfigMap", "ca", { data: { "ca.crt": authority.certificate } }),
];

export type Site = {
  readonly name: string;
  readonly way: Way;
  readonly shape?: Shape;
  /** Set if the open route is in a second namespace, which may use the Services. */
  readonly hasNeighbour?: true;
};

const [owner, neighbour] = ["team-a", "team-b"];

const grant = manifest("ReferenceGrant", "services", {
  spec: {
    from: [{ group: "gateway.networking.k8s.io", kind: "HTTPRoute", namespace: neighbour }],
    to: [{ group: "", kind: "Service" }],
  },
});

export type Place = {
  readonly sites: readonly Site[];
  readonly port: number;
  readonly application: { readonly port: number };
  readonly authorizer: { readonly port: number };
};

const caOf = ({ broken }: Input) => (broken === "the CA" ? "gone" : "ca");

const protocolOf = ({ listener }: Input, name: string, options?: object) =>
  listener === "HTTP"
    ? { protocol: "HTTP" }
    : { protocol: "HTTPS", tls: { certificateRefs: [{ name }], ...(options && { options }) } };

function targetOf(way: Way, site: string, typo: string): object {
  const named = (kind: string, name: string, more = {}) => ({ targetRefs: [{ kind, name, ...more }] });
  const selected = (kind: string, more = {}) => ({
    targetSelectors: [{ kind, matchLabels: { site: site + typo, ...more } }],
  });
  const targets: Partial<Record<Way, object>> = {
    "route by name": named("HTTPRoute", `${site}-admin${typo}`),
    "rule by name": named("HTTPRoute", `${site}-admin`, { sectionName: `main${typo}` }),
    "route by selector": selected("HTTPRoute", { part: "admin" }),
    "listener by name": named("ListenerSet", site, { sectionName: `web${typo}` }),
    "listener by selector": selected("ListenerSet"),
    Service: named("Service", site + typo),
    "all routes": selected("HTTPRoute"),
  };
  return targets[way] ?? {};
}

const rewriting = ({ hostname, prefix }: { readonly hostname?: string; readonly prefix?: string }) => ({
  type: "URLRewrite",
  urlRewrite: {
    ...(hostname && { hostname }),
    ...(prefix && { path: { type: "ReplacePrefixMatch", replacePrefixMatch: prefix } }),
  },
});

function siteOf(usual: Input, { name: site, way, shape, hasNeighbour }: Site, port: number): readonly Manifest[] {
  const input = { ...usual, ...shape?.input };
  const { broken, listener, open } = input;
  const ofOpen = hasNeighbour ? neighbour : owner;
  // A target that does not exist cannot be closed, so only requireGuards helps against its wrong name.
  const typo = broken === "a name" && (way.endsWith("list") || input.settings.requireGuards) ? "x" : "";
  const listAt = (place: Way) => (way === place ? [filterRef(site + typo)] : []);
  const except = [
    ...input.except,
    ...(isExcepting(way) && !shape?.guardsAll ? [{ routes: [{ name: `${site}-open`, namespace: ofOpen }] }] : []),
  ];
  const text = JSON.stringify(input.guard);
  const guard = JSON.parse(
    broken === "the guard's Secret" ? text.replaceAll(/"name":"(users|values|keys)"/g, '"name":"gone"') : text,
  );
  const options = {
    "gatewright.dev/client-ca": `ConfigMap/${caOf(input)}`,
    "gatewright.dev/client-certificate": listener,
  };
  const web = {
    name: "web",
    port,
    hostname: `${site}.test`,
    ...(hasNeighbour && { allowedRoutes: { namespaces: { from: "All" } } }),
    ...protocolOf(
      input,
      broken === "the TLS Secret" ? "gone" : "tls",
      /Required|Optional/.test(listener) ? options : undefined,
    ),
    ...(way === "listener's list" && { filters: { requests: listAt(way) } }),
  };
  const route = (part: string, [first, ...others]: readonly object[], labels = {}, namespace = owner) => {
    const spec = {
      parentRefs: [{ kind: "ListenerSet", name: site, namespace: owner }],
      rules: [{ name: "main", ...first }, ...others],
    };
    return manifest("HTTPRoute", `${site}-${part}`, { spec }, { namespace, labels: { site, part, ...labels } });
  };
  const backend = { name: site, namespace: owner, port: 80 };
  const rewrites = shape
    ? { "/": undefined, ...shape.open }
    : { [open.replace(/,.*/, "")]: open.includes("rewritten") ? { prefix: "/" } : undefined };
  return [
    manifest("ListenerSet", site, { spec: { parentRef: { name: "gw" }, listeners: [web] } }, { labels: { site } }),
    manifest("HTTPFilter", site, {
      spec: { ...guard, ...targetOf(way, site, typo), ...(except.length > 0 && { except }) },
    }),
    route("admin", [
      {
        matches: [
          { path: broken === "a match" ? { type: "RegularExpression", value: "/admin(?!/help).*" } : input.match },
        ],
        filters: listAt("rule's list"),
        backendRefs: [{ ...backend, filters: listAt("backendRef's list") }],
      },
    ]),
    route(
      "open",
      Object.entries(rewrites).map(([value, rewrite]) => ({
        matches: [{ path: { value } }],
        filters: rewrite ? [rewriting(rewrite)] : [],
        backendRefs: [shape?.hasSecondService ? { ...backend, name: "second" } : backend],
      })),
      isPublic,
      ofOpen,
    ),
  ];
}

export function objectsOf(input: Input, { sites, port, application, authorizer }: Place): readonly Manifest[] {
  const { listener, settings } = input;
  const validation = { mode: listener, caCertificateRefs: [{ group: "", kind: "ConfigMap", name: caOf(input) }] };
  const gateway = {
    gatewayClassName: "gatewright",
    allowedListeners: { namespaces: { from: "Same" } },
    // It leads to the same application, and must never get the host of a site.
    listeners: [{ name: "rest", port, ...protocolOf(input, "tls") }],
    ...(listener.startsWith("Allow") && { tls: { frontend: { default: { validation } } } }),
  };
  const rest = { parentRefs: [{ name: "gw" }], rules: [{ backendRefs: [{ name: "rest", port: 80 }] }] };
  const texts = [
    allowingClass([], { ...settings, extensionFilters: { allowed: extensionFilterNames } }),
    ...[...sites.map(({ name }) => name), "second", "rest"].map((name) => service(name, [application])),
    service("helper", [authorizer]),
  ];
  const own = [
    ...secrets,
    grant,
    manifest("Gateway", "gw", { spec: gateway }),
    manifest("HTTPRoute", "rest", { spec: rest }, { labels: isPublic }),
    ...sites.flatMap((site) => siteOf(input, site, port)),
  ];
  return [...parseManifests(joinDocuments(...texts)), ...own.map((each) => admit(each))];
}
