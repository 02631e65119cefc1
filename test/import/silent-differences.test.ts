// Inputs that look converted although they would behave differently. Each behaves as before, or raises a question.
import assert from "node:assert/strict";
import { importObjects } from "../../operator/src/migrate/import/import.ts";
import type { Note } from "../../operator/src/migrate/import/report/notes.ts";
import { type Standalone, startStandalone } from "../e2e/support/standalone.ts";
import { type EchoBackend, startEchoBackend } from "../support/echo-backend.ts";
import { freePort } from "../support/free-port.ts";
import { eventually, send } from "../support/http-client.ts";
import { makeSigningKey } from "../support/key-provider.ts";
import { manifest } from "../support/manifest.ts";
import { importDocuments } from "./support/envoy-gateway.ts";
import { configMap, type Installation, ingress, objectsOf, service, toYaml } from "./support/ingresses.ts";
import { parseObjects, usualOptions } from "./support/workspace.ts";

const questionsIn = (notes: readonly Note[]) =>
  notes.flatMap(({ source, question, message }) => (source && question ? `${question.id}: ${message}` : [])).join("\n");

function fromNginx(objects: readonly object[]) {
  const { files, notes } = importObjects(parseObjects(toYaml(objects)), usualOptions);
  return { text: [...files.values()].join("---\n"), questions: questionsIn(notes) };
}

const canary = { canary: "true", "canary-weight": "50", "canary-by-cookie": "beta" };
const shop: Installation["ingresses"] = [
  { host: "shop.example", paths: ["/ P main"], annotations: { "custom-headers": "ingress-nginx/headers" } },
  { host: "shop.example", name: "next", paths: ["/ P next"], annotations: canary },
];
const withHeaders = (...more: Installation["ingresses"]) =>
  objectsOf({
    ingresses: [...shop, ...more],
    config: { "global-allowed-response-headers": "x-price" },
    others: [configMap("headers", { "x-price": "$remote_addr or 5%" })],
  });

const key = makeSigningKey("first");
const ofGatewayApi = (kind: string, name: string, spec: object) =>
  manifest(kind, name, { apiVersion: "gateway.networking.k8s.io/v1", spec });
const policy = (kind: string, spec: object) =>
  manifest(kind, "app", {
    apiVersion: "gateway.envoyproxy.io/v1alpha1",
    spec: { targetRefs: [{ kind: "HTTPRoute", name: "app" }], ...spec },
  });

function fromEnvoyGateway(port: number, providers: readonly string[], ...more: readonly object[]) {
  const set = [{ name: "x-user", value: "%DYNAMIC_METADATA(envoy.filters.http.jwt_authn:corp:sub)%" }];
  const filters = [{ type: "RequestHeaderModifier", requestHeaderModifier: { set } }];
  const localJWKS = { type: "Inline", inline: JSON.stringify({ keys: [key.jwk] }) };
  const documents = [
    ofGatewayApi("Gateway", "web", { gatewayClassName: "eg", listeners: [{ name: "http", port, protocol: "HTTP" }] }),
    ofGatewayApi("HTTPRoute", "app", {
      parentRefs: [{ name: "web" }],
      rules: [{ filters, backendRefs: [{ name: "main", port: 80 }] }],
    }),
    policy("SecurityPolicy", { jwt: { providers: providers.map((name) => ({ name, issuer: name, localJWKS })) } }),
  ];
  const { manifests, notes } = importDocuments([...documents, ...more], true);
  return { text: toYaml(manifests as object[]), questions: questionsIn(notes) };
}

describe("a regex that takes a guard's paths", () => {
  const acknowledged = /gatewright.dev\/acknowledge\W+hidden-rule/;

  it("keeps them after an import from ingress-nginx", () => {
    const office = { "use-regex": "true", "whitelist-source-range": "10.0.0.0/8" };
    const imported = (path: string) => {
      const ingresses = [
        { host: "shop.example", name: "admin", paths: ["/admin I main"], annotations: office },
        { host: "shop.example", name: "assets", paths: [`${path} I main`], annotations: { "use-regex": "true" } },
      ];
      return importObjects(parseObjects(toYaml(objectsOf({ ingresses }))), usualOptions);
    };
    const { files, notes } = imported("/.*[.]css");
    assert.match([...files.values()].join(""), acknowledged);
    assert(notes.some(({ source, message }) => source?.name === "admin" && acknowledged.test(message)));
    assert.doesNotMatch([...imported("/admin/.*[.]css").files.values()].join(""), acknowledged);
  });

  it("keeps them after an import from Envoy Gateway", () => {
    const ruleAt = (name: string, path: object) => ({
      name,
      matches: [{ path }],
      backendRefs: [{ name: "main", port: 80 }],
    });
    const rules = [
      ruleAt("admin", { value: "/admin" }),
      ruleAt("css", { type: "RegularExpression", value: ".*[.]css" }),
    ];
    const { files, notes } = importDocuments([
      ofGatewayApi("Gateway", "web", {
        gatewayClassName: "eg",
        listeners: [{ name: "a", port: 80, protocol: "HTTP" }],
      }),
      ofGatewayApi("HTTPRoute", "app", { parentRefs: [{ name: "web" }], rules }),
      policy("SecurityPolicy", {
        targetRefs: [{ kind: "HTTPRoute", name: "app", sectionName: "admin" }],
        basicAuth: { users: { name: "users" } },
      }),
    ]);
    assert.match(files.get("attach-routes.sh") ?? "", acknowledged);
    assert(notes.some(({ message }) => acknowledged.test(message)));
  });
});

describe("what a guard did not see or refuse before an import", () => {
  it("stays unseen by an authorization server of Envoy Gateway, if another rule serves the rewritten path", () => {
    const backendRefs = [{ name: "main", port: 80 }];
    const urlRewrite = { path: { type: "ReplacePrefixMatch", replacePrefixMatch: "/" } };
    const german = {
      matches: [{ path: { value: "/de" } }],
      filters: [{ type: "URLRewrite", urlRewrite }],
      backendRefs,
    };
    const acknowledges = (...rules: readonly object[]) => {
      const { files, notes } = importDocuments([
        ofGatewayApi("Gateway", "web", {
          gatewayClassName: "eg",
          listeners: [{ name: "a", port: 80, protocol: "HTTP" }],
        }),
        ofGatewayApi("HTTPRoute", "app", { parentRefs: [{ name: "web" }], rules }),
        policy("SecurityPolicy", {
          targetRefs: [{ kind: "HTTPRoute", name: "app" }],
          extAuth: { http: { backendRefs: [{ name: "auth", port: 80 }] } },
        }),
      ]);
      const manifests = [...files].flatMap(([name, text]) => (name.endsWith(".yaml") ? text : []));
      return [manifests, notes.map(({ message }) => message)].map((texts) =>
        /acknowledge\W+unseen-rewrite/.test(texts.join("")),
      );
    };
    assert.deepEqual(acknowledges(german, { backendRefs }), [true, true]);
    assert.deepEqual(acknowledges(german), [false, false]);
  });

  it("still admits a trusted proxy of ingress-nginx by its own address", () => {
    const acknowledges = (allowed: string) => {
      const ingresses = [
        { host: "shop.example", paths: ["/ P main"], annotations: { "whitelist-source-range": allowed } },
      ];
      const config = { "use-forwarded-headers": "true", "proxy-real-ip-cidr": "10.1.0.0/16" };
      return /acknowledge\W+proxy-address/.test(fromNginx(objectsOf({ ingresses, config })).text);
    };
    assert.deepEqual([acknowledges("10.0.0.0/8"), acknowledges("192.0.2.0/24")], [true, false]);
  });
});

describe("what an import cannot keep", () => {
  const other = { host: "other.example", paths: ["/ P other"] };
  for (const [use, ...ingresses] of [
    ["the backend of another host", { host: "preview.example", paths: ["/ P next"] }],
    ["the canary of another Service", other, { ...other, name: "more", paths: ["/ P next"], annotations: canary }],
  ] as const)
    it(`is a question for a canary that is also ${use}`, () => {
      const { text, questions } = fromNginx(withHeaders(...ingresses));
      assert.doesNotMatch(text, /failover/);
      assert.match(questions, /shop\/next\/canary: while Service shop\/next has no ready pod, its requests get 503/);
      assert.match(questions, /because other paths use Service shop\/next too/);
    });

  it("is a question for an ExternalName whose targetPort is not its port", () => {
    const questionsFor = (targetPort: number) => {
      const spec = { type: "ExternalName", externalName: "api.example", ports: [{ port: 80, targetPort }] };
      return fromNginx([ingress({ host: "a.example" }), { ...service("web"), spec }]).questions;
    };
    assert.match(questionsFor(3000), /target-port-web: nginx connects to the targetPort 3000/);
    assert.equal(questionsFor(80), "");
  });

  const backendRefs = [{ name: "main", port: 80 }];
  const inline =
    'function envoy_on_request(h) h:streamInfo():dynamicMetadata():get("envoy.filters.http.jwt_authn") end';
  for (const [reader, spec] of Object.entries({
    "a script that reads claims": { lua: [{ type: "Inline", inline }] },
    "a processor that reads claims": {
      extProc: [{ backendRefs, metadata: { accessibleNamespaces: ["envoy.filters.http.jwt_authn"] } }],
    },
    "a processor that reads the route's name": {
      extProc: [{ backendRefs, processingMode: { request: { attributes: ["xds.route_name"] } } }],
    },
  }))
    it(`closes the route of ${reader}, until its question is answered`, () => {
      const asked = fromEnvoyGateway(80, ["corp"], policy("EnvoyExtensionPolicy", spec));
      assert.match(asked.text, /not-imported/);
      const decisions = [asked.questions.replaceAll(/: .*/g, ": ignore")];
      const answered = fromEnvoyGateway(80, ["corp"], policy("EnvoyExtensionPolicy", spec), { decisions });
      assert.doesNotMatch(answered.text, /not-imported/);
    });

  it("is a question for a header that could get the claims of another provider", () => {
    assert.match(fromEnvoyGateway(80, ["corp", "guests"]).questions, /x-user gets this claim from any JWT provider/);
    assert.equal(fromEnvoyGateway(80, ["corp"]).questions, "");
  });
});

describe("what an import keeps, on a real Envoy", () => {
  let backend: EchoBackend;
  let standalone: Standalone | undefined;
  let [nginxPort, gatewayPort] = [0, 0];
  before(async () => {
    [backend, nginxPort, gatewayPort] = [await startEchoBackend("main"), await freePort(), await freePort()];
    const endpoints = { addressType: "IPv4", ports: [{ name: "main", port: backend.port }] };
    const services = ["shop", "team-a"].flatMap((namespace) => [
      service("main", 80, namespace),
      manifest(
        "EndpointSlice",
        "main",
        { ...endpoints, endpoints: [{ addresses: ["127.0.0.1"] }] },
        { namespace, labels: { "kubernetes.io/service-name": "main" } },
      ),
    ]);
    const files = {
      "nginx.yaml": fromNginx(withHeaders()).text.replace(/(?<=- name: http\n\s+port: )80/, String(nginxPort)),
      "envoy-gateway.yaml": fromEnvoyGateway(gatewayPort, ["corp"]).text,
      "services.yaml": toYaml([...services, service("next")]),
    };
    standalone = await startStandalone({ files, args: ["--drain-seconds=0"] });
  });
  after(() => Promise.all([standalone?.close(), backend.close()]));

  it("is that the main Service answers for a canary without pods, and that a custom header is text", async () => {
    const target = { port: nginxPort, host: "shop.example" };
    const { headers } = await eventually(target, "/", ({ status }) => status === 200);
    assert.equal(headers["x-price"], "$remote_addr or 5%");
    for (let count = 0; count < 20; count++)
      assert.equal((await send(target, "/", { headers: { cookie: count % 2 ? "beta=always" : "a=b" } })).status, 200);
  });

  it("is a header with a claim of a JWT", async () => {
    const target = { port: gatewayPort, host: "app.example" };
    const headers = { authorization: `Bearer ${key.tokenOf({ iss: "corp", sub: "ann" })}` };
    const { echo } = await eventually(target, "/", ({ status }) => status === 200, { headers });
    assert.equal(echo?.headers["x-user"], "ann");
  });
});
