// A real HTTP/3 client gets what an HTTP/2 client gets, and `alt-svc` tells the truth.
import assert from "node:assert/strict";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { type Certificate, type KeyKind, makeCertificate } from "../../support/certificates.ts";
import { type EchoBackend, startEchoBackend } from "../../support/echo-backend.ts";
import { extension, onRequest } from "../../support/extension-manifests.ts";
import { freePort } from "../../support/free-port.ts";
import type { Answer } from "../../support/http-client.ts";
import { type Http3Client, type SecureRequest, sendHttp2, startHttp3Client } from "../../support/http3-client.ts";
import { filterRef, manifestText } from "../../support/manifest.ts";
import { until } from "../../support/wait.ts";
import { allowingClass, atPath, guard, httpFilter, rules } from "../support/filters.ts";
import { httpRoute, joinDocuments, service } from "../support/manifests.ts";
import { hasCondition, type Standalone, startStandalone } from "../support/standalone.ts";

const secret = (name: string, { certificate, privateKey }: Certificate) =>
  manifestText("Secret", name, {
    type: "kubernetes.io/tls",
    stringData: { "tls.crt": certificate, "tls.key": privateKey },
  });
const app = { backendRefs: [{ name: "app", port: 80 }] };

const keys: Readonly<Record<string, KeyKind>> = {
  p256: { kind: "ec", curve: "P-256" },
  p384: { kind: "ec", curve: "P-384" },
  rsa: { kind: "rsa", bits: 2048 },
};
const certificates = new Map(
  Object.entries(keys).map(([name, key]) => [name, makeCertificate({ dnsNames: [`${name}.keys.test`], key })]),
);
const authority = makeCertificate({ dnsNames: ["ca"], authority: true });
const member = makeCertificate({ dnsNames: ["member"], issuer: authority });
const stranger = makeCertificate({ dnsNames: ["stranger"] });

const untilAfterErrors = (isTrue: () => Promise<boolean>) =>
  until(
    () => isTrue().catch(() => false),
    30_000,
    () => String(isTrue),
  );

describe("HTTP/3", function () {
  this.timeout(120_000);
  let gateway: Standalone;
  let backend: EchoBackend;
  let client: Http3Client;
  let port: number;
  let other: number;

  const https = (name: string, hostname: string, tls = {}, more = {}) => ({
    name,
    hostname,
    port,
    protocol: "HTTPS",
    tls: { certificateRefs: [{ name: "wild" }], ...tls },
    ...more,
  });
  const option = (name: string, value: string) => ({ [`gatewright.dev/${name}`]: value });
  const members = option("client-ca", "ConfigMap/ca");

  const gatewayWith = (clients: object, ...listeners: readonly object[]) =>
    joinDocuments(
      manifestText("MeshConfig", "own", { spec: { clients } }),
      manifestText("Gateway", "gw", {
        spec: {
          gatewayClassName: "gatewright",
          infrastructure: { parametersRef: { group: "config.aether.io", kind: "MeshConfig", name: "own" } },
          tls: {
            frontend: {
              default: {},
              perPort: [
                {
                  port: other,
                  tls: {
                    validation: {
                      mode: "AllowInsecureFallback",
                      caCertificateRefs: [{ group: "", kind: "ConfigMap", name: "ca" }],
                    },
                  },
                },
              ],
            },
          },
          listeners: [
            https("wild", "*.test"),
            https("keys", "*.keys.test", { certificateRefs: Object.keys(keys).map((name) => ({ name })) }),
            https("staff", "staff.test", { options: members }),
            https("optional", "optional.test", {
              options: { ...members, ...option("client-certificate", "Optional") },
            }),
            https("lost", "lost.test", { options: option("client-ca", "ConfigMap/missing") }),
            https("old", "old.test", { options: option("max-version", "1.2") }),
            https("renewed", "renewed.test", { certificateRefs: [{ name: "renewed" }] }),
            https("filtered", "filtered.test", {}, { filters: { requests: [filterRef("guard")] } }),
            ...listeners,
          ],
        },
      }),
    );

  const outcome = (answer: Promise<Answer>) =>
    answer.then(
      ({ status }) => status,
      () => "closed",
    );
  async function bothGet(expected: number | "closed", request: Omit<SecureRequest, "port"> & { port?: number }) {
    const answers = [sendHttp2, client.send].map((send) => outcome(send({ port, ...request })));
    const about = JSON.stringify({ ...request, ca: undefined, identity: request.identity?.commonName });
    assert.deepEqual(await Promise.all(answers), [expected, expected], about);
  }
  const announced = async (host = "a.test", at = port) => (await sendHttp2({ port: at, host })).headers["alt-svc"];
  const serves = (at = port) =>
    untilAfterErrors(async () => (await client.send({ port: at, host: "a.test", timeoutMs: 1_000 })).status === 200);
  const reports = (name: string, status: string, reason: string) =>
    gateway.statusWhen("Gateway", "team-a", "gw", (file) =>
      hasCondition(file.status.listeners?.find((each) => each.name === name)?.conditions, "HTTP3", status, reason),
    );

  before(async () => {
    [backend, client, port, other] = await Promise.all([
      startEchoBackend("app"),
      startHttp3Client(),
      freePort(),
      freePort(),
    ]);
    const named = { authenticated: { principalName: { exact: "member" } } };
    const rbac = { rules: { policies: { member: { permissions: [{ any: true }], principals: [named] } } } };
    gateway = await startStandalone({
      files: {
        "gateway.yaml": gatewayWith({}),
        "renewed.yaml": secret("renewed", makeCertificate({ dnsNames: ["renewed.test"] })),
        "rest.yaml": joinDocuments(
          allowingClass(["envoy.filters.http.rbac"], { clients: { http3: { enabled: true } } }),
          secret("wild", makeCertificate({ dnsNames: ["*.test"] })),
          ...[...certificates].map(([name, certificate]) => secret(name, certificate)),
          manifestText("ConfigMap", "ca", { data: { "ca.crt": authority.certificate } }),
          service("app", [backend]),
          httpFilter("guard", guard("x-key")),
          httpFilter("member", ["rbac", "RBACPerRoute", { rbac }]),
          httpRoute(
            "all",
            undefined,
            rules(
              app,
              { ...atPath("/admin"), filters: [filterRef("guard")], ...app },
              { ...atPath("/member"), filters: [filterRef("member")], ...app },
            ),
          ),
          extension("script", {
            phase: "AUTHN",
            ...onRequest(`if handle:headers():get("x-bad") then handle:respond({[":status"] = "401"}, "") end`),
          }),
        ),
      },
    });
    await serves();
  });

  after(async () => {
    await Promise.all([gateway?.close(), client?.close(), backend?.close()]);
  });

  it("is announced, and allows no early data", async () => {
    assert.equal(await announced(), `h3=":${port}"; ma=3600`);
    await reports("wild", "True", "Programmed");
    const { echo, allowsEarlyData } = await client.send({
      port,
      host: "a.test",
      from: "127.0.0.9",
      headers: { "x-forwarded-for": "192.0.2.1" },
    });
    assert.partialDeepStrictEqual(echo?.headers, { "x-forwarded-for": "127.0.0.9", "x-forwarded-proto": "https" });
    assert.equal(allowsEarlyData, false);
  });

  it("passes the guards of rules, of listeners and of extensions", async () => {
    for (const request of [{ host: "a.test", path: "/admin" }, { host: "filtered.test" }]) {
      await bothGet(403, request);
      await bothGet(200, { ...request, headers: { "x-key": "1" } });
    }
    await bothGet(401, { host: "a.test", headers: { "x-bad": "1" } });
  });

  it("returns 421 for the host of another listener", async () => {
    for (const host of ["staff.test", "filtered.test", "lost.test", "old.test", "rsa.keys.test"])
      await bothGet(421, { host, serverName: "a.test" });
    await bothGet(421, { host: "a.test", serverName: "filtered.test" });
    await bothGet(500, { host: "lost.test" });
  });

  for (const [name, { certificate: ca }] of certificates)
    it(`presents the certificate for the server name: ${name}`, () => bothGet(200, { host: `${name}.keys.test`, ca }));

  it("requires a client certificate where the listener does", async () => {
    await bothGet(200, { host: "staff.test", path: "/member", identity: member });
    await bothGet("closed", { host: "staff.test", identity: stranger });
    await bothGet("closed", { host: "staff.test" });
  });

  it("validates an optional client certificate", async () => {
    await bothGet(200, { host: "optional.test" });
    await bothGet(403, { host: "optional.test", path: "/member" });
    await bothGet(200, { host: "optional.test", path: "/member", identity: member });
    await bothGet("closed", { host: "optional.test", identity: stranger });
  });

  it("is not served for a listener that excludes TLS 1.3", async () => {
    await reports("old", "False", "Unsupported");
    assert.equal(await announced("old.test"), undefined);
    assert.equal((await client.send({ port, host: "old.test" })).status, 421);
  });

  it("follows a renewed certificate, and leaves one with an Ed25519 key to TCP", async () => {
    async function renew(key: KeyKind, send: (request: SecureRequest) => Promise<Answer>) {
      const next = makeCertificate({ dnsNames: ["renewed.test"], key });
      await gateway.write("renewed.yaml", secret("renewed", next));
      await untilAfterErrors(
        async () => (await send({ port, host: "renewed.test", ca: next.certificate })).status === 200,
      );
    }
    await renew({ kind: "rsa", bits: 2048 }, client.send);
    await renew({ kind: "ed25519" }, sendHttp2);
    await reports("renewed", "False", "Unsupported");
    await bothGet(200, { host: "a.test" });
    assert.doesNotMatch(gateway.output(), /Failed to deduce/);
  });

  it("applies a new guard to an open connection", async () => {
    const ask = () => client.send({ port, host: "kept.test", connection: "kept" });
    assert.equal((await ask()).status, 200);
    await gateway.write("kept.yaml", httpRoute("kept", "kept.test", rules({ filters: [filterRef("guard")], ...app })));
    await untilAfterErrors(async () => (await ask()).status === 403);
  });

  it("is not announced while another process has the port, and TCP is served", async () => {
    const squatter = createSocket("udp4");
    await once(squatter.bind(other, "127.0.0.1"), "listening");
    try {
      await gateway.write("gateway.yaml", gatewayWith({}, https("second", "*.test", {}, { port: other })));
      await reports("second", "False", "PortUnavailable");
      await untilAfterErrors(async () => (await announced("a.test", other)) === undefined);
    } finally {
      squatter.close();
    }
    await untilAfterErrors(async () => (await announced("a.test", other)) === `h3=":${other}"; ma=3600`);
    await serves(other);
  });

  it("accepts every client with AllowInsecureFallback", async () => {
    await bothGet(200, { port: other, host: "a.test" });
    await bothGet(200, { port: other, host: "a.test", identity: stranger });
    await bothGet(200, { port: other, host: "a.test", path: "/member", identity: member });
    const identity = makeCertificate({ dnsNames: ["member"] });
    await bothGet(403, { port: other, host: "a.test", path: "/member", identity });
  });

  it("takes the client's address only from trusted proxies, and announces another port on request", async () => {
    const clients = { trustedProxies: { addresses: ["127.0.0.9"] }, http3: { enabled: true, advertisedPort: 443 } };
    await gateway.write("gateway.yaml", gatewayWith(clients));
    await untilAfterErrors(async () => (await announced()) === 'h3=":443"; ma=3600');
    const seen = async (from: string) =>
      (await client.send({ port, host: "a.test", from, headers: { "x-forwarded-for": "192.0.2.1" } })).echo?.headers[
        "x-forwarded-for"
      ];
    await untilAfterErrors(async () => (await seen("127.0.0.9")) === "192.0.2.1,127.0.0.9");
    assert.equal(await seen("127.0.0.8"), "127.0.0.8");
  });

  it("leaves the port to a UDP listener, and takes it back", async () => {
    const echo = createSocket("udp4").on("message", (bytes, from) => echo.send(bytes, from.port, from.address));
    await once(echo.bind(0, "127.0.0.1"), "listening");
    const sender = createSocket("udp4");
    let isEchoed = false;
    sender.on("message", (bytes) => (isEchoed ||= bytes.toString() === "hello"));
    try {
      await gateway.write(
        "gateway.yaml",
        joinDocuments(
          gatewayWith({}, { name: "udp", port, protocol: "UDP" }),
          service("echo", [echo.address()]).replaceAll("name: http,", "name: udp, protocol: UDP,"),
          manifestText("UDPRoute", "echo", {
            spec: { parentRefs: [{ name: "gw" }], rules: [{ backendRefs: [{ name: "echo", port: 80 }] }] },
          }),
        ),
      );
      await reports("wild", "False", "ProtocolConflict");
      await untilAfterErrors(async () => {
        sender.send("hello", port, "127.0.0.1");
        return isEchoed && (await announced()) === undefined;
      });
    } finally {
      echo.close();
      sender.close();
    }
    await gateway.write("gateway.yaml", gatewayWith({}));
    await serves();
  });

  it("can be disabled for one Gateway", async () => {
    await gateway.write("gateway.yaml", gatewayWith({ http3: { enabled: false } }));
    await untilAfterErrors(async () => (await announced()) === undefined);
    await untilAfterErrors(
      async () => (await outcome(client.send({ port, host: "a.test", timeoutMs: 300 }))) === "closed",
    );
  });
});
