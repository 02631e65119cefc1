// Files are often a part of what a cluster has. What they lack must neither hide a mistake nor invent one.
import assert from "node:assert/strict";
import fc from "fast-check";
import { makeCertificate } from "../../../../test/support/certificates.ts";
import { fuzzSettings } from "../../../../test/support/fuzz.ts";
import { check } from "./check.ts";
import { formatIdentity } from "./finding.ts";

const { certificate, privateKey, keys } = makeCertificate({ dnsNames: ["shop.example.com"], authority: true });
const tls = JSON.stringify({ "tls.crt": certificate, "tls.key": privateKey });
const jwks = JSON.stringify(JSON.stringify({ keys: [keys.publicKey.export({ format: "jwk" })] }));
const users = JSON.stringify("ann:{SHA}W6ph5Mm5Pz8GgiULbPgzG37mj9g=");

const groups: Readonly<Record<string, string>> = {
  Secret: "v1",
  ConfigMap: "v1",
  Service: "v1",
  Namespace: "v1",
  ClusterTrustBundle: "certificates.k8s.io/v1",
  HTTPFilter: "config.aether.io/v1",
  MeshConfig: "config.aether.io/v1",
  TrafficExtension: "extensions.istio.io/v1alpha1",
};

/** Of `Kind namespace/name` and the rest of the object. */
function manifest([id, rest]: readonly [string, string]): string {
  const [kind = "", name, namespace] = id.replace(/ (.*)\/(.*)/, " $2 $1").split(" ");
  const metadata = JSON.stringify({ name, namespace, labels: { team: "yes" } });
  return `{apiVersion: ${groups[kind] ?? "gateway.networking.k8s.io/v1"}, kind: ${kind}, metadata: ${metadata}, ${rest}}`;
}

const grant = (from: string, kind: string) =>
  `spec: {from: [{group: gateway.networking.k8s.io, kind: ${from}, namespace: shop}], to: [{group: "", kind: ${kind}}]}`;
const byLabel = '{namespaces: {from: Selector, selector: {matchLabels: {team: "yes"}}}}';
const https = (name: string, port: number, ref: string, more = "") =>
  `{name: ${name}, port: ${port}, protocol: HTTPS, hostname: shop.example.com, tls: {certificateRefs: [${ref}]}, ${more}}`;
const uses = (name: string) =>
  `{type: ExtensionRef, extensionRef: {group: config.aether.io, kind: HTTPFilter, name: ${name}}}`;
const trusts = (port: number, group: string, kind: string) =>
  `{port: ${port}, tls: {validation: {caCertificateRefs: [{group: "${group}", kind: ${kind}, name: ca}]}}}`;

/** Valid objects that others refer to. */
const referred: Readonly<Record<string, string>> = {
  "GatewayClass own": `spec: {controllerName: gatewright.dev/gateway-controller,
    parametersRef: {group: config.aether.io, kind: MeshConfig, name: mesh, namespace: gatewright-system}}`,
  "MeshConfig gatewright-system/mesh": "spec: {}",
  "MeshConfig shop/size": "spec: {proxy: {replicas: 3}}",
  "Namespace shop": "spec: {}",
  "Namespace team": "spec: {}",
  "Secret shop/tls": `type: kubernetes.io/tls, stringData: ${tls}`,
  "Secret certs/tls": `type: kubernetes.io/tls, stringData: ${tls}`,
  "ReferenceGrant certs/gateways": grant("Gateway", "Secret"),
  "ConfigMap shop/ca": `data: {ca.crt: ${JSON.stringify(certificate)}}`,
  "ClusterTrustBundle ca": `spec: {trustBundle: ${JSON.stringify(certificate)}}`,
  "Secret shop/users": `stringData: {.htpasswd: ${users}}`,
  "Secret shop/keys": "stringData: {ann: secret}",
  "Secret shop/values": `stringData: {users: ${users}}`,
  "ConfigMap shop/jwks": `data: {keys.json: ${jwks}}`,
  "Service shop/app": "spec: {ports: [{name: web, port: 80}]}",
  "Service shop/auth": "spec: {ports: [{name: web, port: 80}]}",
  "HTTPFilter shop/stamp": "spec: {headerMutation: {response: {remove: [server]}}}",
};

const logins: Readonly<Record<string, string>> = {
  basic: "basicAuth: {usersFrom: {name: users}}",
  key: "apiKeyAuth: {keysFrom: {name: keys}}",
  token: "jwt: {providers: [{name: a, issuer: a, keysFrom: {kind: ConfigMap, name: jwks, key: keys.json}}]}",
  opaque: `filter: envoy.filters.http.basic_auth, valuesFrom: [{field: users.inlineString, name: values, key: users}],
    typedConfig: {"@type": type.googleapis.com/envoy.extensions.filters.http.basic_auth.v3.BasicAuth}`,
};

const sections = ["own", "granted", "clients", "bundle", "filtered", "labelled"];

const gateway = `spec: {gatewayClassName: own, allowedListeners: ${byLabel},
  infrastructure: {parametersRef: {group: config.aether.io, kind: MeshConfig, name: size}},
  tls: {frontend: {default: {}, perPort: [${trusts(445, "", "ConfigMap")}, ${trusts(446, "certificates.k8s.io", "ClusterTrustBundle")}]}},
  listeners: [${https("own", 443, "{name: tls}")}, ${https("granted", 444, "{name: tls, namespace: certs}")},
    ${https("clients", 445, "{name: tls}")}, ${https("bundle", 446, "{name: tls}")},
    ${https("filtered", 447, "{name: tls}", `filters: {requests: [${uses("stamp")}]}`)},
    ${https("labelled", 448, "{name: tls}", `allowedRoutes: ${byLabel}`)}]}`;

const route = (section: string, rules: string, hostnames = "shop.example.com") =>
  `spec: {parentRefs: [{name: web, sectionName: ${section}}], hostnames: [${hostnames}], rules: [${rules}]}`;
const loop = "{type: RequestRedirect, requestRedirect: {statusCode: 301}}";
const app = "backendRefs: [{name: app, port: 80}]";
const wrongTarget = "targetRefs: [{group: apps, kind: Deployment, name: app}]";

/** Each has at least one finding. */
const mistakes: readonly Readonly<Record<string, string>>[] = [
  ...sections.map((section) => ({
    [`HTTPRoute shop/${section}`]: route(
      section,
      `{filters: [${loop}]}, {${app}}`,
      "shop.example.com, shop.example.org",
    ),
  })),
  ...Object.entries(logins).flatMap(([name, login]) => [
    { [`HTTPFilter shop/target-${name}`]: `spec: {${login}, ${wrongTarget}}` },
    {
      [`HTTPFilter shop/chain-${name}`]: `spec: {${login}, scope: chain, targetRefs: [{group: "", kind: Service, name: app}]}`,
      [`HTTPRoute shop/chain-${name}`]: route(
        "own",
        `{matches: [{path: {value: /${name}}}], filters: [${uses(`chain-${name}`)}], ${app}}`,
      ),
    },
  ]),
  { "HTTPFilter shop/header": 'spec: {basicAuth: {usersFrom: {name: users}, forwardUserHeader: "host"}}' },
  {
    "HTTPFilter shop/ask": "spec: {forwardAuth: {backendRef: {name: auth, port: 80}}}",
    "HTTPRoute shop/ask": route(
      "own",
      `{matches: [{path: {value: /ask}}], filters: [${uses("ask")}, ${uses("stamp")}, ${loop}]}`,
    ),
  },
  {
    "HTTPFilter shop/guard":
      'spec: {apiKeyAuth: {keysFrom: {name: keys}}, targetRefs: [{group: "", kind: Service, name: auth}]}',
    "HTTPFilter shop/pages": "spec: {errorPages: {statuses: [404], backendRef: {name: auth, port: 80}}}",
  },
  Object.fromEntries(
    ["first", "second"].map((name) => [
      `BackendTLSPolicy shop/${name}`,
      `spec: {targetRefs: [{group: "", kind: Service, name: app}],
        validation: {hostname: app, caCertificateRefs: [{group: "", kind: ConfigMap, name: ca}]}}`,
    ]),
  ),
  {
    "ListenerSet team/more":
      "spec: {parentRef: {name: web, namespace: shop}, listeners: [{name: taken, port: 443, protocol: TCP}]}",
  },
];

/** The findings, without those that only say what is missing. */
function findings(objects: Readonly<Record<string, string>>): readonly string[] {
  const bytes = Buffer.from(
    Object.entries(objects)
      .map((each) => `---\n# YAML\n${manifest(each)}\n`)
      .join(""),
  );
  return check([{ name: "all.yaml", bytes }], {
    channel: "experimental",
    isComplete: false,
    controllerName: "gatewright.dev/gateway-controller",
    gatewayClass: "gatewright",
    rootNamespace: "gatewright-system",
    nowMs: Date.now(),
  })
    .findings.filter(({ rule, hint }) => rule !== "not-among-files" && !hint?.includes("the files"))
    .map((finding) => [finding.severity, finding.rule, formatIdentity(finding), finding.field].join(" "))
    .toSorted();
}

const whole = (some: typeof mistakes): Readonly<Record<string, string>> =>
  Object.assign({ "Gateway shop/web": gateway }, referred, ...some);

/** A grant that is missing beside its Secret is an error, so the Secret goes with it. */
function without(objects: Readonly<Record<string, string>>, removed: readonly string[]) {
  const all = removed.includes("ReferenceGrant certs/gateways") ? [...removed, "Secret certs/tls"] : removed;
  return Object.fromEntries(Object.entries(objects).filter(([id]) => !all.includes(id)));
}

describe("check() of files that lack objects", () => {
  it("finds each planted mistake in the complete files, and nothing else", () => {
    assert.deepEqual(findings(whole([])), []);
    const found = findings(whole(mistakes));
    for (const ids of mistakes.map((mistake) => Object.keys(mistake)))
      assert.ok(
        found.some((line) => ids.some((id) => line.includes(` ${id} `))),
        ids.join(),
      );
    assert.deepEqual(
      found.filter((line) => /^error (schema|cel|unknown-field|yaml) /.test(line)),
      [],
    );
  });

  for (const id of Object.keys(referred))
    it(`has the same findings without ${id}`, () =>
      assert.deepEqual(findings(without(whole(mistakes), [id])), findings(whole(mistakes))));

  it("invents nothing for many missing filters on a rule, a backend and a listener", () => {
    const filters = Array.from({ length: 12 }, (_, index) => uses(`absent-${index}`)).join(", ");
    const objects = {
      "Gateway shop/web": `spec: {gatewayClassName: gatewright, listeners: [${https("own", 443, "{name: tls}", `filters: {requests: [${filters}]}`)}]}`,
      "HTTPRoute shop/own": route(
        "own",
        `{filters: [${filters}], backendRefs: [{name: app, port: 80, filters: [${filters}]}]}`,
      ),
    };
    assert.deepEqual(findings(objects), []);
  });

  it("keeps its findings while objects are removed one by one", () => {
    const orders = fc.shuffledSubarray(Object.keys(referred), { minLength: Object.keys(referred).length });
    const property = fc.property(fc.subarray([...mistakes]), orders, (some, order) => {
      const expected = findings(whole(some));
      for (const index of order.keys())
        assert.deepEqual(findings(without(whole(some), order.slice(0, index + 1))), expected);
    });
    fc.assert(property, fuzzSettings(3));
  });
});
