// Commands give the same result for a file however it was saved.
import assert from "node:assert/strict";
import { createPublicKey, X509Certificate } from "node:crypto";
import { runCli } from "../../operator/src/commands/cli/index.ts";
import { shop, shopFile } from "../explain/support/command.ts";
import { captureIo } from "../support/capture-io.ts";
import { makeCertificate } from "../support/certificates.ts";
import { refusedByEnvoy } from "../support/envoy-validate.ts";
import { savedForms, typedForms } from "../support/saved-forms.ts";

async function run(args: readonly string[], stdin: string | Buffer) {
  const io = captureIo(stdin);
  return { code: await runCli(args, io), out: io.written(), err: io.complaints() };
}

const { certificate, privateKey } = makeCertificate({ dnsNames: ["shop.example"] });
const jwk = createPublicKey(privateKey).export({ format: "jwk" });
const hash = "{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=";
const files = {
  certificate,
  privateKey,
  authority: makeCertificate({ dnsNames: ["authority"] }).certificate,
  htpasswd: `ann:${hash}\nzoë:${hash}\n`,
  apiKey: "k1\n",
  jwks: `${JSON.stringify({ keys: [jwk] })}\n`,
};

/** As `kubectl create --from-file` stores them. */
function manifests(changed: Readonly<Record<string, string | Buffer>> = {}): string {
  const data = (name: keyof typeof files) => Buffer.from(changed[name] ?? files[name]).toString("base64");
  const filters = Object.entries({
    basicAuth: "{usersFrom: {name: users}}",
    apiKeyAuth: "{keysFrom: {name: keys}}",
    jwt: "{providers: [{name: a, issuer: a, keysFrom: {kind: ConfigMap, name: issuer, key: jwks}}]}",
  });
  const refs = filters.map(
    (_, at) => `{type: ExtensionRef, extensionRef: {group: config.aether.io, kind: HTTPFilter, name: f${at}}}`,
  );
  const object = (apiVersion: string, kind: string, name: string, rest: string) =>
    `---\n{apiVersion: ${apiVersion}, kind: ${kind}, metadata: {name: ${name}}, ${rest}}\n`;
  return [
    object(
      "v1",
      "Secret",
      "tls",
      `type: kubernetes.io/tls, data: {tls.crt: ${data("certificate")}, tls.key: ${data("privateKey")}}`,
    ),
    object("v1", "Secret", "users", `data: {.htpasswd: ${data("htpasswd")}}`),
    object("v1", "Secret", "keys", `data: {ann: ${data("apiKey")}}`),
    object("v1", "ConfigMap", "issuer", `binaryData: {jwks: ${data("jwks")}, ca.crt: ${data("authority")}}`),
    object("v1", "Service", "app", "spec: {ports: [{port: 80}]}"),
    ...filters.map(([form, spec], at) =>
      object("config.aether.io/v1", "HTTPFilter", `f${at}`, `spec: {${form}: ${spec}}`),
    ),
    object(
      "gateway.networking.k8s.io/v1",
      "Gateway",
      "web",
      `spec: {gatewayClassName: gatewright,
        tls: {frontend: {default: {validation: {caCertificateRefs: [{group: "", kind: ConfigMap, name: issuer}]}}}},
        listeners: [{name: https, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: tls}]}}]}`,
    ),
    object(
      "gateway.networking.k8s.io/v1",
      "HTTPRoute",
      "shop",
      `spec: {parentRefs: [{name: web}], rules: [{filters: [${refs.join()}], backendRefs: [{name: app, port: 80}]}]}`,
    ),
  ].join("");
}

describe("files in Secrets and ConfigMaps", function () {
  this.timeout(60_000);
  async function translate(changed?: Parameters<typeof manifests>[0]) {
    const { out, ...rest } = await run(["translate", "-", "--show-secrets", "-o", "json"], manifests(changed));
    // Envoy ignores space around JSON, and empty lines.
    const trimmed = (text: string) => (text.includes('"keys"') ? text.trim() : text.replaceAll(/^\n+|\n+$/g, ""));
    return {
      ...rest,
      out: JSON.stringify(JSON.parse(out), (_, value) => (typeof value === "string" ? trimmed(value) : value)),
    };
  }
  let usual: Awaited<ReturnType<typeof run>>;
  before(async () => {
    usual = await translate();
    assert.equal(usual.code, 0, usual.err);
    for (const text of [privateKey, files.htpasswd, "k1"])
      assert.ok(usual.out.includes(JSON.stringify(text.trim())), text);
  });

  for (const [form, save] of Object.entries(typedForms))
    for (const [name, text] of Object.entries(files))
      it(`reads ${name} saved ${form}`, async () => assert.deepEqual(await translate({ [name]: save(text) }), usual));

  for (const [form, lineBreak] of Object.entries({ spaces: " ", nothing: "", "\\n": "\\n", "empty lines": "\n\n" }))
    it(`reads PEM with ${form} for line breaks`, async () => {
      const [chain = "", key = ""] = [certificate, privateKey].map((pem) => pem.replaceAll("\n", lineBreak));
      assert.deepEqual(await translate({ certificate: chain, privateKey: key }), usual);
    });

  it("ignores the comment field of htpasswd, as nginx and Apache do", async () =>
    assert.deepEqual(await translate({ htpasswd: files.htpasswd.replaceAll("\n", ":Sales\n") }), usual));

  for (const [title, changed, message] of [
    ["PEM in base64", { certificate: btoa(certificate) }, /no PEM certificate: it is base64-encoded twice/],
    ["a key in base64", { privateKey: btoa(privateKey) }, /no PEM private key: it is base64-encoded twice/],
    ["DER", { certificate: new X509Certificate(certificate).raw }, /no PEM certificate: it is binary/],
    ["PKCS #7", { certificate: certificate.replaceAll("CERTIFICATE", "PKCS7") }, /openssl pkcs7 -print_certs/],
    ["a signing request", { certificate: certificate.replaceAll("CATE-", "CATE REQUEST-") }, /signing request/],
    ["a single JSON Web Key", { jwks: JSON.stringify(jwk) }, /an object with a list of keys/],
    ["a blank API key", { apiKey: " \r\n" }, /keysFrom/],
  ] as const)
    it(`names the cause for ${title}`, async () => {
      const { code, err } = await translate(changed);
      assert.equal(code, 1);
      assert.match(err, message);
    });
});

describe("files of commands", function () {
  this.timeout(60_000);
  const cart = "http://shop.io:8080/cart";
  const requests = ["explain", "--requests", "-", shopFile];
  const logged = '{"method":"GET","path":"/cart","authority":"shop.io:8080"}\n';
  const inputs = {
    "check reads manifests": [["check", "-"], shop],
    "translate reads manifests": [["translate", "-", "-k", "cluster"], shop],
    "explain reads manifests": [["explain", cart, "-"], shop],
    "explain reads a list of requests": [requests, `- request: ${cart}\n  expect: demo/shop\n`],
    "explain reads a request on each line": [requests, `${cart}\nPOST ${cart}\n`],
    "explain reads a log": [requests, logged],
  } as const;
  for (const [title, [args, text]] of Object.entries(inputs))
    it(`${title} in any encoding`, async () => {
      const usual = await run(args, text);
      assert.notEqual(usual.code, 2, usual.err);
      for (const [form, save] of Object.entries(savedForms)) assert.deepEqual(await run(args, save(text)), usual, form);
    });

  const textLog =
    '[2026-01-01T00:00:00.000Z] "GET /cart HTTP/1.1" 200 - via_upstream 0 1 2 "-" "shop.io:8080" "-" "-" "-" "-" "-"';
  for (const prefix of [
    "[pod/web-1/envoy] ",
    "2026-01-01T00:00:00.123456789Z ",
    "2026-01-01T00:00:00Z stdout F ",
    "web-1 envoy ",
  ])
    it(`explain reads a log whose lines begin with ${prefix}`, async () => {
      for (const line of [logged, textLog])
        assert.deepEqual(await run(requests, prefix + line), await run(requests, logged));
    });

  it("explain does not take the body of a curl command for a log line", async () =>
    assert.match((await run(requests, `curl ${cart}/x -d ${logged}`)).out, /POST .*cart\/x/));

  const curl = `curl '${cart}?a=1&b=%20' -H 'x-a: "b"'`;
  for (const [pasted, plain] of [
    [`$ ${curl}`, curl],
    [curl.replace("curl", "curl.exe"), curl],
    [`curl ^"${cart}?a=1^&b=^%^20^" ^\r\n  -H ^"x-a: ^\\^"b^\\^"^"`, curl],
    [curl.replace(" -H", " `\r\n  -H"), curl],
    [`POST ${cart} HTTP/1.1`, `POST ${cart}`],
    ["httproute.gateway.networking.k8s.io/shop", "httproute/shop"],
  ] as const)
    it(`explain reads ${JSON.stringify(pasted)}`, async () => {
      const usual = await run(["explain", plain, shopFile, "-o", "json"], "");
      assert.deepEqual(await run(["explain", pasted, shopFile, "-o", "json"], ""), { ...usual, code: 0 });
    });

  it("translate and check read a list as the API server sends it, whose items have no kind", async () => {
    const spec = { gatewayClassName: "gatewright", listeners: [{ name: "http", port: 80, protocol: "HTTP" }] };
    const items = [{ metadata: { name: "web" }, spec }];
    const list = JSON.stringify({ apiVersion: "gateway.networking.k8s.io/v1", kind: "GatewayList", items });
    assert.match((await run(["translate", "-"], list)).out, /port_value: 80\b/);
    assert.equal((await run(["check", "-"], list)).code, 0);
  });

  it("Envoy loads a Lua file with a byte order mark and CRLF", async () => {
    const metadata = "metadata: {name: a, namespace: gatewright-system}";
    const text = String.raw`---
{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, ${metadata},
  spec: {gatewayClassName: gatewright, listeners: [{name: http, port: 80, protocol: HTTP}]}}
---
{apiVersion: extensions.istio.io/v1alpha1, kind: TrafficExtension, ${metadata},
  spec: {lua: {inlineCode: "\uFEFF-- greeting\r\nfunction envoy_on_request()\r\nend\r\n"}}}`;
    const { out, err } = await run(["translate", "-", "-o", "json"], text);
    assert.match(out, /-- greeting/, err);
    assert.deepEqual(await refusedByEnvoy(new Map([["lua", JSON.parse(out)]])), new Map());
  });

  for (const [args, message] of [
    [["check", "x".repeat(300)], /name too long/],
    [["translate", "x".repeat(300)], /name too long/],
    [["translate", shopFile, "--bind", "[::]"], /must be an IP address/],
    [["import", shopFile, "--decisions", import.meta.dirname], /cannot read .*feature/],
  ] as const)
    it(`${args[0]} ends with: ${message.source}`, async () => {
      const { code, err } = await run(args, "");
      assert.equal(code, 2);
      assert.match(err, message);
    });

  for (const version of ["v1.36.4-eks-113cf36", "v1.36.4+k3s1", "1.36.4-gke.1000", "1.36+"])
    it(`check reads the Kubernetes version ${version}`, async () => {
      const bundle = "apiVersion: certificates.k8s.io/v1\nkind: ClusterTrustBundle\nmetadata: {name: a}\n";
      assert.match((await run(["check", "-", "--kubernetes-version", version], bundle)).out, /no matches for kind/);
    });
});
