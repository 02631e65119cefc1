import assert from "node:assert/strict";
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { text as textOf } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { parse } from "yaml";
import { backends, filter, gateway, routes } from "../../../../test/support/demo-manifests.ts";
import { captureIo } from "../../../../test/support/capture-io.ts";
import { makeCertificate } from "../../../../test/support/certificates.ts";
import { envoyBinary } from "../../../../test/support/envoy.ts";
import { manifest } from "../../../../test/support/manifest.ts";
import { temporaryFolder } from "../../../../test/support/temporary-folder.ts";
import { runCli } from "./program.ts";

const joined = (...documents: string[]): string => documents.join("---\n");
const shop = joined(backends({ blue: 3000, green: 3001 }), gateway(8080), filter, routes("blue"));

const { certificate, privateKey } = makeCertificate({ dnsNames: ["secure.example.com"] });
const base64 = (text: string) => Buffer.from(text).toString("base64");
const secure = `apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: secure, namespace: demo}
spec:
  gatewayClassName: gatewright
  listeners:
  - {name: https, port: 8443, protocol: HTTPS, hostname: secure.example.com, tls: {certificateRefs: [{name: cert}]}}
---
apiVersion: v1
kind: Secret
metadata: {name: cert, namespace: demo}
type: kubernetes.io/tls
data: {tls.crt: ${base64(certificate)}, tls.key: ${base64(privateKey)}}
`;

async function translate(stdin: string, ...args: string[]) {
  const io = captureIo(stdin);
  const code = await runCli(["translate", "-", ...args], io);
  return { code, out: io.written(), err: io.complaints() };
}

/** Envoy's words where it does not accept a configuration. */
async function refusal(config: string): Promise<string | undefined> {
  const folder = temporaryFolder("translate");
  const file = join(folder, "envoy.yaml");
  await writeFile(file, config);
  try {
    await promisify(execFile)(await envoyBinary(), ["--mode", "validate", "-c", file, "-l", "error"]);
    return undefined;
  } catch (error) {
    return String(error);
  } finally {
  }
}

describe("gatewright translate", function () {
  this.timeout(60_000);

  it("treats empty input as an error", async () => {
    const { code, err } = await translate("");
    assert.deepEqual([code, err], [2, "error: no input from standard input\n"]);
  });

  it("prints a whole configuration that Envoy accepts, as YAML and as JSON alike", async () => {
    const yaml = await translate(shop);
    assert.deepEqual({ code: yaml.code, err: yaml.err }, { code: 0, err: "" });
    assert.equal(await refusal(yaml.out), undefined);
    const json = await translate(shop, "-o", "json");
    for (const version of ["1.1", "1.2"] as const) assert.deepEqual(JSON.parse(json.out), parse(yaml.out, { version }));
  });

  for (const [kind, type, names] of [
    ["listener", "envoy.config.listener.v3.Listener", ["http-8080"]],
    ["route", "envoy.config.route.v3.RouteConfiguration", ["demo/web|8080+fast+host"]],
    ["virtualHost", "envoy.config.route.v3.VirtualHost", ["demo/web|8080+fast+host/shop.example.com"]],
    ["cluster", "envoy.config.cluster.v3.Cluster", ["demo/blue|80", "demo/green|80"]],
    ["endpoint", "envoy.config.endpoint.v3.ClusterLoadAssignment", ["demo/blue|80", "demo/green|80"]],
    [
      "extension",
      "envoy.config.core.v3.TypedExtensionConfig",
      [
        "gatewright.chain-limit/8080",
        "gatewright.listener",
        "gatewright.route",
        "gatewright.route.limited",
        "gatewright.stage.authn/http-8080",
        "gatewright.stage.authz/http-8080",
        "gatewright.stage.last/http-8080",
      ],
    ],
    ["secret", "", []],
  ] as const) {
    it(`prints resources of kind ${kind}`, async () => {
      const { code, out } = await translate(shop, "--kind", kind);
      assert.equal(code, 0);
      const resources: Record<string, unknown>[] = parse(out);
      assert.deepEqual(
        resources.map((resource) => resource["name"] ?? resource["cluster_name"]),
        names,
      );
      for (const resource of resources) assert.equal(resource["@type"], `type.googleapis.com/${type}`);
    });
  }

  it("reports rejected objects as invalid, not as missing", async () => {
    const { err } = await translate(`
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web}
spec: {gatewayClassName: gatewright, listeners: [{name: http, port: 8080, protocol: HTTP}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app}
spec:
  parentRefs: [{name: web}, {name: bad}]
  rules:
  - filters: [{type: ExtensionRef, extensionRef: {group: config.aether.io, kind: HTTPFilter, name: bad}}]
    backendRefs: [{name: bad, port: 80}, {name: none, port: 80}]
---
{apiVersion: config.aether.io/v1, kind: HTTPFilter, metadata: {name: bad}, spec: {filter: 7}}
---
{apiVersion: v1, kind: Service, metadata: {name: bad, namespace: default}, spec: {ports: 7}}
---
{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, metadata: {name: bad}, spec: {}}
`);
    for (const object of ["HTTPFilter", "Service", "Gateway"])
      assert.match(err, new RegExp(`HTTPRoute default/app.*${object} default/bad is not valid`), object);
    assert.match(err, /Service default\/none does not exist/);
    assert.doesNotMatch(err, /bad does not exist/);
  });

  it("prints no private key unless it is asked to, and what Envoy accepts in both cases", async () => {
    const key = privateKey.split("\n")[1] ?? "";
    const shown = await translate(secure, "--show-secrets");
    assert(shown.out.includes(key));
    assert.equal(await refusal(shown.out), undefined);
    const hidden = await translate(secure);
    assert.equal(hidden.code, 0);
    assert(!hidden.out.includes(key));
    assert.equal(await refusal(hidden.out), undefined);
    assert.match(hidden.out, /name: demo\/cert/);
  });

  it("prints no pattern that a filter has made of a Secret's value", async () => {
    const policy = { permissions: [{ urlPath: { path: {} } }], principals: [{ any: true }] };
    const spec = {
      targetRefs: [{ kind: "Gateway", name: "secure" }],
      filter: "envoy.filters.http.rbac",
      typedConfig: {
        "@type": "type.googleapis.com/envoy.extensions.filters.http.rbac.v3.RBACPerRoute",
        rbac: { rules: { action: "DENY", policies: { hook: policy } } },
      },
      valuesFrom: [{ field: "rbac.rules.policies.hook.permissions[0].urlPath.path.exact", name: "hook", key: "path" }],
    };
    const metadata = { name: "hook", namespace: "demo" };
    const objects = [
      manifest("HTTPFilter", metadata, { spec }),
      manifest("Secret", metadata, { stringData: { path: "/hooks/Sesame.42" } }),
    ];
    const input = joined(secure, ...objects.map((each) => `${JSON.stringify(each)}\n`));
    assert.match((await translate(input, "--show-secrets")).out, /regex: .*Sesame/);
    const { out } = await translate(input);
    assert.doesNotMatch(out, /sesame/i);
    assert.equal(await refusal(out), undefined);
  });

  it("accepts certificates as wrapped base64 and as stringData", async () => {
    const inLines = (text: string) => base64(text).replaceAll(/.{64}/g, "$&\n    ");
    const plain = await translate(secure, "--show-secrets");
    const data = /^data: .*$/m;
    for (const written of [
      `data:\n  tls.crt: |\n    ${inLines(certificate)}\n  tls.key: >\n    ${inLines(privateKey).replaceAll("\n    ", "\n\n    ")}\n`,
      `data: {tls.crt: ""}\nstringData: ${JSON.stringify({ "tls.crt": certificate, "tls.key": privateKey })}`,
    ])
      assert.deepEqual(await translate(secure.replace(data, written), "--show-secrets"), plain);
  });

  it("redacts the key of a secret and nothing else of it", async () => {
    const hidden = (await translate(secure, "--kind", "secret")).out;
    const shown = (await translate(secure, "--kind", "secret", "--show-secrets")).out;
    const [{ tls_certificate: redacted, ...hiddenRest }] = parse(hidden);
    const [{ tls_certificate: whole, ...shownRest }] = parse(shown);
    assert.deepEqual(shownRest, hiddenRest);
    assert.deepEqual(redacted.private_key, { inline_string: "[redacted]" });
    assert.deepEqual(whole.private_key, { inline_string: privateKey });
    assert.deepEqual(redacted.certificate_chain, whole.certificate_chain);
  });

  it("asks which Gateway is meant, and takes the one that is named", async () => {
    const both = joined(shop, secure);
    const { code, out, err } = await translate(both);
    assert.equal(code, 2);
    assert.equal(out, "");
    assert.match(err, /several Gateways; select one with --gateway: demo\/secure, demo\/web/);
    const chosen = await translate(both, "--gateway", "demo/secure", "--kind", "listener");
    assert.equal(chosen.code, 0);
    assert.match(chosen.out, /name: tls-8443/);
    assert.doesNotMatch(chosen.out, /http-8080/);
    assert.match(
      (await translate(both, "-g", "demo/none")).err,
      /no Gateway demo\/none to translate, only demo\/secure/,
    );
  });

  it("says that there is no Gateway of ours", async () => {
    const foreign = gateway(8080).replace("gatewayClassName: gatewright", "gatewayClassName: other");
    const { code, err } = await translate(foreign);
    assert.equal(code, 2);
    assert.match(err, /no Gateway to translate: the input has none with the gatewayClassName gatewright/);
    assert.equal((await translate(foreign, "--gateway-class", "other")).code, 0);
  });

  const refusedGateways: Readonly<Record<string, readonly [string, RegExp]>> = {
    "by its schema": [
      gateway(8080).replace("protocol: HTTP", "protocol: HTTP, hostname: '*'"),
      /^error: Gateway demo\/web is invalid: spec\.listeners\[0\]\.hostname: Invalid value/m,
    ],
    "for the parameters of its class": [
      joined(
        "apiVersion: gateway.networking.k8s.io/v1\nkind: GatewayClass\nmetadata: {name: gatewright}\nspec:\n  controllerName: gatewright.dev/gateway-controller\n  parametersRef: {group: a.b, kind: C, name: d}\n",
        gateway(8080),
      ),
      /^error: Gateway demo\/web is invalid: GatewayClass gatewright is not accepted: .* a\.b\/C is not supported/m,
    ],
  };
  for (const [title, [manifests, words]] of Object.entries(refusedGateways))
    it(`says why the only Gateway is refused: ${title}`, async () => {
      for (const args of [[], ["--gateway", "demo/web"]]) {
        const { code, err } = await translate(manifests, ...args);
        assert.equal(code, 2);
        assert.match(err, words);
        assert.doesNotMatch(err, /of ours/);
      }
    });

  const tlsPolicy = (targetRefs: string) =>
    `apiVersion: gateway.networking.k8s.io/v1\nkind: BackendTLSPolicy\nmetadata: {name: tls, namespace: demo}\nspec:\n  targetRefs: [${targetRefs}]\n  validation: {hostname: blue.example.com, wellKnownCACertificates: System}\n`;
  const target = (more: string) => `{group: "", kind: Service, ${more}}`;
  const misdirected: Readonly<Record<string, readonly [string, RegExp]>> = {
    "a port that is not there": [target("name: blue, sectionName: htpp"), /Service demo\/blue has no port named htpp/],
    "one good target and one bad": [
      `${target("name: green")}, ${target("name: blue, sectionName: htpp")}`,
      /Service demo\/blue has no port named htpp/,
    ],
    "a Service that is not there": [target("name: bleu"), /targetRefs\[0\]: Service demo\/bleu does not exist/],
    "another kind": [
      "{group: apps, kind: Deployment, name: blue}",
      /targetRefs\[0\]: .*applies only to Services, not to a Deployment/,
    ],
  };
  for (const [title, [targets, words]] of Object.entries(misdirected))
    it(`says that a BackendTLSPolicy does not secure what it is meant for: ${title}`, async () => {
      const { code, err } = await translate(joined(shop, tlsPolicy(targets)));
      assert.equal(code, 1);
      assert.match(err, words);
      assert.match(err, /^standard input:\d+ BackendTLSPolicy demo\/tls/);
      assert.equal(err.trimEnd().split("\n").length, 1);
    });

  it("reports a policy without a valid CA once, although two conditions do", async () => {
    const reference = "caCertificateRefs: [{group: '', kind: ConfigMap, name: ca}]";
    const policy = tlsPolicy(target("name: blue")).replace("wellKnownCACertificates: System", reference);
    const { code, err } = await translate(joined(shop, policy));
    assert.equal(code, 1);
    assert.match(
      err,
      /^standard input:\d+ BackendTLSPolicy demo\/tls: spec\.validation\.caCertificateRefs\[0\]: ConfigMap demo\/ca does not exist \(\w+\)\n$/,
    );
  });

  it("warns of a private key among the certificates of authorities", async () => {
    const authorities = `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ca, namespace: demo}\ndata: ${JSON.stringify({ "ca.crt": certificate + privateKey })}\n`;
    const reference = "caCertificateRefs: [{group: '', kind: ConfigMap, name: ca}]";
    const policy = tlsPolicy(target("name: blue")).replace("wellKnownCACertificates: System", reference);
    const frontend = secure.replace(
      "listeners:",
      `tls: {frontend: {default: {validation: {${reference}}}}}\n  listeners:`,
    );
    for (const [manifests, object] of [
      [joined(shop, authorities, policy), "BackendTLSPolicy demo/tls"],
      [joined(frontend, authorities), "Gateway demo/secure listener https"],
    ] as const) {
      const { code, err } = await translate(manifests);
      assert.equal(code, 0);
      assert.match(
        err,
        new RegExp(
          `^warning: standard input:\\d+ ${object}: .*ConfigMap demo/ca: it contains a private key, [^\n]*\n$`,
        ),
      );
    }
  });

  it("translates valid objects, reports invalid ones, and exits with 1", async () => {
    const { code, out, err } = await translate(joined(shop, routes("nowhere").replace("name: shop", "name: broken")));
    assert.equal(code, 1);
    assert.match(err, /^standard input:\d+ HTTPRoute demo\/broken: .*Service demo\/nowhere does not exist/m);
    assert.equal(await refusal(out), undefined);
    assert.match(out, /demo\/blue\|80/);
  });

  it("warns of dangling references, and exits with 0", async () => {
    const astray = routes("blue")
      .replace("name: shop", "name: astray")
      .replace("parentRefs: [{name: web}]", "parentRefs: [{name: wep}]");
    const { code, err } = await translate(joined(shop, astray));
    assert.equal(code, 0);
    assert.match(
      err,
      /^warning: standard input:\d+ HTTPRoute demo\/astray spec\.parentRefs\[0\]: Gateway demo\/wep does not exist\n$/,
    );
  });

  it("binds to the address of the option or the Gateway", async () => {
    const addressOf = async (yaml: string, ...args: string[]) =>
      parse((await translate(yaml, "--kind", "listener", ...args)).out)[0].address.socket_address.address;
    assert.equal(await addressOf(shop), "0.0.0.0");
    assert.equal(await addressOf(shop, "--bind", "127.0.0.1"), "127.0.0.1");
    const asking = gateway(8080).replace("spec:\n", "spec:\n  addresses: [{value: 192.0.2.7}]\n");
    assert.equal(await addressOf(asking), "192.0.2.7");
  });

  it("reads a list, as kubectl prints it", async () => {
    const items = shop
      .split("---\n")
      .map((document) => `- ${document.trim().replaceAll("\n", "\n  ")}`)
      .join("\n");
    const list = `apiVersion: v1\nkind: List\nitems:\n${items}\n`;
    assert.deepEqual(parse((await translate(list)).out), parse((await translate(shop)).out));
  });

  it("reads what is open already, as a shell passes the output of a command", async () => {
    const main = fileURLToPath(new URL("../../main.ts", import.meta.url));
    const command = `cat | { "$1" --conditions=source "$2" translate /dev/fd/3; } 3<&0`;
    const child = spawn("sh", ["-c", command, "sh", process.execPath, main]);
    child.stdin.end(shop);
    const [out] = await Promise.all([textOf(child.stdout), once(child, "exit")]);
    const whole = parse((await translate(shop)).out);
    assert.deepEqual(parse(out), whole);
    const io = captureIo(shop);
    assert.equal(await runCli(["translate", "/dev/stdin"], io), 0);
    assert.deepEqual(parse(io.written()), whole);
    const closed = captureIo();
    assert.equal(await runCli(["translate", "/dev/fd/9999"], closed), 2);
    assert.match(closed.complaints(), /^error: \/dev\/fd\/9999 cannot be read: .*ENOENT/);
  });

  it("reads files and folders beside standard input", async () => {
    const folder = temporaryFolder("translate");
    await writeFile(join(folder, "backends.yaml"), backends({ blue: 3000, green: 3001 }));
    await writeFile(join(folder, "rest.json"), JSON.stringify(parse(gateway(8080))));
    const io = captureIo(joined(filter, routes("blue")));
    assert.equal(await runCli(["translate", folder, "-"], io), 0, io.complaints());
    assert.deepEqual(parse(io.written()), parse((await translate(shop)).out));
    await rm(folder, { recursive: true });
  });
});
