// All commands treat a placeholder such as `${DOMAIN}` alike, and none presents a made-up value as the user's.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { runCli } from "../../operator/src/commands/cli/index.ts";
import { captureIo } from "../support/capture-io.ts";
import { temporaryFolder } from "../support/temporary-folder.ts";

const shop = ({ host = "shop.io", port = "80", servicePort = "80" }) => `apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web}
spec:
  gatewayClassName: gatewright
  listeners: [{name: http, port: 80, protocol: HTTP}]
---
apiVersion: v1
kind: Service
metadata: {name: app}
spec: {ports: [{port: ${servicePort}}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: shop}
spec:
  parentRefs: [{name: web}]
  hostnames: ["${host}"]
  rules: [{backendRefs: [{name: app, port: ${port}}]}]
`;
const lateHost = shop({ host: "shop.${DOMAIN}" });
const latePort = shop({ port: '"${PORT}"' });
const officeOnly = `${shop({})}---
apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: {name: office}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: shop}]
  rbac: {action: ALLOW, policies: [{name: office, principals: [{cidr: "\${OFFICE}"}]}]}
`;
const ingress = `apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: shop
  annotations: {nginx.ingress.kubernetes.io/upstream-hash-by: "\${request_uri}"}
spec:
  ingressClassName: nginx
  rules:
  - host: "shop.\${DOMAIN}"
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: app, port: {number: 80}}}}]}
`;

function file(text: string) {
  const path = join(temporaryFolder("placeholders"), "a.yaml");
  writeFileSync(path, text);
  return path;
}
const values = () => ["--values", file("DOMAIN: example.com\nPORT: 80\nOFFICE: 10.0.0.0/8\n")];

/** Runs a command on a file and on standard input, and expects the same exit code. */
async function run(text: string, ...args: readonly string[]) {
  const io = captureIo();
  const code = await runCli([...args, file(text)], io);
  assert.equal(await runCli([...args, "-"], captureIo(text)), code);
  return { code, out: io.written(), all: (io.written() + io.complaints()).replaceAll(/\s+/g, " ") };
}

describe("a placeholder without a value", function () {
  this.timeout(60_000);

  it("is no error, and is shown as it is written", async () => {
    for (const args of [["check"], ["exposure"], ["translate"], ["to-typescript"], ["explain", "httproute/shop"]]) {
      const { code, all } = await run(lateHost, ...args);
      assert.equal(code, 0, all);
      assert.match(all, /\$\{DOMAIN\}/);
      assert.doesNotMatch(all, /late-|invalid|acknowledge|envsubst/i);
    }
  });

  it("causes no finding about its sample, but hides no other", async () => {
    for (const text of [latePort, shop({ servicePort: '"${PORT}"' })])
      for (const command of ["check", "to-typescript", "translate"]) assert.equal((await run(text, command)).code, 0);
    for (const command of ["check", "to-typescript", "translate"]) {
      const { code, all } = await run(shop({ host: "shop.${DOMAIN}", port: "81" }), command);
      assert.equal(code, 1);
      assert.match(all, /has no port 81/);
    }
  });

  it("is named with its sample, if translate cannot print it as it is written", async () => {
    assert.match((await run(officeOnly, "translate")).all, /no value for \$\{OFFICE\} \(198\.18\.1\.0\/24 is used\)/);
  });

  it("lets explain say only what holds for any value", async () => {
    for (const [text, url, code] of [
      [lateHost, "http://shop.example.com/", 3],
      [lateHost, "http://blog.example.com/", 0],
      [latePort, "http://shop.io/", 3],
      [officeOnly, "http://shop.io/", 3],
      [shop({}).replace("[{name: web}]", '[{name: "${GATEWAY}"}]'), "http://shop.io/", 3],
      [shop({}).replace("name: app, port", 'name: "${APP}", port'), "http://shop.io/", 3],
      [
        shop({}).replace("[{backendRefs", '[{matches: [{headers: [{name: a, value: "${A}"}]}], backendRefs'),
        "http://shop.io/",
        3,
      ],
    ] as const) {
      const result = await run(text, "explain", url, "--from", "10.0.0.1");
      assert.equal(result.code, code, result.all);
      assert.match(result.all, /No value for .*--values/);
    }
    assert.equal((await run(lateHost, "explain", "http://blog.io/", "-H", "Host: shop.example.com")).code, 3);
    assert.equal((await run(lateHost, "explain", "http://shop.example.com/", "--expect", "404")).code, 3);
    assert.match((await run(lateHost, "explain", "http://shop.${DOMAIN}/")).all, /real value, and give --values/);
  });

  it("takes its default", async () => {
    const { code, all } = await run(shop({ port: '"${PORT:=80}"' }), "explain", "http://shop.io/");
    assert.equal(code, 0);
    assert.match(all, /Service default\/app:80/);
    assert.match(all, /\$\{PORT\} \(its default is used\)/);
  });

  it("stays text in a body, where it decides nothing", async () => {
    const script = `${shop({})}---
apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: {name: script}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: shop}]
  directResponse: {status: 200, body: "cd \${HOME:-/root}"}
`;
    const { code, all } = await run(script, "translate");
    assert.equal(code, 0, all);
    assert.match(all, /cd \$\{HOME:-\/root\}/);
    assert.doesNotMatch(all, /no value/);
  });

  it("gets a warning from import, unlike a variable of nginx", async () => {
    const { code, all } = await run(ingress, "import");
    assert.equal(code, 1);
    assert.match(all, /a\.yaml:9: \$\{DOMAIN\} has no value.*--values/);
    assert.doesNotMatch(all, /request_uri\} has no value/);
  });

  it("blocks the paths of an Ingress in which it is valid as text", async () => {
    const known = ingress.replace("${DOMAIN}", "example.com");
    const annotated = (value: string) =>
      known.replace(/upstream-hash-by: ".*"/, () => `enable-modsecurity: "${value}"`);
    const controller = `apiVersion: v1
kind: ConfigMap
metadata: {name: ingress-nginx-controller, namespace: ingress-nginx}
data: {enable-modsecurity: "\${WAF}"}
`;
    for (const text of [
      annotated("${WAF}"),
      known.replace("path: /,", 'path: "/${WAF}",'),
      `${known}---\n${controller}`,
    ]) {
      const { code, all } = await run(text, "import");
      assert.equal(code, 1);
      assert.match(all, /"\$\{WAF\}": it has no value/);
      assert.match(all, /name: shop--shop\.example\.com--blocked/);
    }
    for (const text of [known, annotated("false")]) assert.doesNotMatch((await run(text, "import")).all, /blocked/);
  });

  it("stops analyze only if it is in an object that names modules", async () => {
    const extension = `apiVersion: extensions.istio.io/v1alpha1
kind: TrafficExtension
metadata: {name: "\${NAME}"}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  dynamicModule: {url: "oci://127.0.0.1:1/a:1", sha256: ${"a".repeat(64)}, filterName: a}
`;
    const analyze = (text: string) => run(text, "analyze", "--envoy-version", "1.41");
    assert.equal((await analyze(lateHost)).code, 0);
    const { code, all } = await analyze(`${shop({})}---\n${extension}`);
    assert.equal(code, 2);
    assert.match(all, /^error: no value for .*--values/);
  });
});

describe("--values", function () {
  this.timeout(60_000);

  it("fills placeholders in each command", async () => {
    for (const [text, ...args] of [
      [lateHost, "exposure"],
      [lateHost, "translate"],
      [lateHost, "explain", "http://shop.example.com/"],
      [ingress, "import"],
    ] as const) {
      const { out, all } = await run(text, ...args, ...values());
      assert.match(out, /shop\.example\.com/);
      assert.doesNotMatch(all, /DOMAIN|[Nn]o value/);
    }
    for (const [from, expected] of [
      ["10.0.0.1", "Service/default/app"],
      ["11.0.0.1", "403"],
    ] as const) {
      const args = ["explain", "http://shop.io/", "--from", from, "--expect", expected, ...values()];
      assert.equal((await run(officeOnly, ...args)).code, 0);
    }
  });

  it("names a file that is no map", async () => {
    for (const args of [["translate"], ["explain", "http://shop.io/"], ["import"]]) {
      const { code, all } = await run(lateHost, ...args, "--values", file("- a\n"));
      assert.equal(code, 2);
      assert.match(all, /a\.yaml: it must be a YAML map/);
    }
  });
});
