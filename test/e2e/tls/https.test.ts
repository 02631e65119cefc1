// Certificates follow SNI and changes of their Secrets. A broken one affects only its listener.
import assert from "node:assert/strict";
import { connect } from "node:tls";
import { type EchoBackend, startEchoBackend } from "../../support/echo-backend.ts";
import { freePort } from "../../support/free-port.ts";
import { makeCertificate } from "../../support/certificates.ts";
import { eventually, send } from "../../support/http-client.ts";
import { askByTls } from "../../support/tls-client.ts";
import { until } from "../../support/wait.ts";
import { gatewayClass, httpRoute, joinDocuments, service } from "../support/manifests.ts";
import { hasCondition, type Standalone, startStandalone } from "../support/standalone.ts";

const names = { one: "one.example.com", wild: "*.wild.example.com", bad: "bad.example.com" } as const;

const secret = (name: string, { certificate, privateKey }: { certificate: string; privateKey: string }) => `
apiVersion: v1
kind: Secret
metadata: {name: ${name}, namespace: team-a}
type: kubernetes.io/tls
data:
  tls.crt: ${Buffer.from(certificate).toString("base64")}
  tls.key: ${Buffer.from(privateKey).toString("base64")}`;

const listener = (name: string, port: number, hostname: string, secretName: string) =>
  `  - {name: ${name}, port: ${port}, protocol: HTTPS, hostname: "${hostname}", tls: {certificateRefs: [{name: ${secretName}}]}}`;

const gatewayManifests = (port: number, furtherListener = "") =>
  joinDocuments(
    gatewayClass,
    `
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: gw, namespace: team-a}
spec:
  gatewayClassName: gatewright
  listeners:
${listener("one", port, names.one, "one")}
${listener("wild", port, names.wild, "wild")}
${listener("bad", port, names.bad, "mixed")}
${furtherListener}`,
  );

/** The fingerprint of the certificate that a server shows for a name, or the error. */
const shown = (port: number, servername: string) =>
  new Promise<string>((resolve) => {
    const socket = connect({ host: "127.0.0.1", port, servername, rejectUnauthorized: false }, () => {
      const { fingerprint256 } = socket.getPeerCertificate();
      socket.destroy();
      resolve(fingerprint256);
    });
    socket.on("error", (error: NodeJS.ErrnoException) => resolve(`error: ${error.code ?? error.message}`));
  });

describe("HTTPS listeners, with real traffic", function () {
  this.timeout(120_000);
  let gateway: Standalone;
  let port: number;
  let backend: EchoBackend;
  const certificates = {
    one: makeCertificate({ dnsNames: [names.one] }),
    wild: makeCertificate({ dnsNames: [names.wild] }),
    other: makeCertificate({ dnsNames: [names.bad] }),
  };
  const mixed = { certificate: certificates.other.certificate, privateKey: certificates.one.privateKey };
  const get = (host: string, ca: string) => send({ port, host, tls: { ca } }, "/");

  before(async () => {
    backend = await startEchoBackend("one");
    port = await freePort();
    gateway = await startStandalone({
      files: {
        "gateway.yaml": gatewayManifests(port),
        "one.yaml": secret("one", certificates.one),
        "secrets.yaml": joinDocuments(secret("wild", certificates.wild), secret("mixed", mixed)),
        "routes.yaml": joinDocuments(
          service("one", [backend]),
          httpRoute("all", undefined, "  rules: [{backendRefs: [{name: one, port: 80}]}]"),
        ),
      },
    });
    await gateway.statusWhen(
      "Gateway",
      "team-a",
      "gw",
      ({ status }) =>
        status.listeners?.some(({ conditions }) => hasCondition(conditions, "Programmed", "True")) ?? false,
    );
    await until(
      async () => (await get(names.one, certificates.one.certificate).catch(() => undefined))?.status === 200,
    );
  });

  after(async () => {
    await gateway?.close();
    await backend.close();
  });

  it("presents the certificate of each server name", async () => {
    const one = await get(names.one, certificates.one.certificate);
    assert.equal(one.status, 200);
    assert.equal(one.echo?.headers["x-forwarded-proto"], "https");
    assert.equal((await get("a.wild.example.com", certificates.wild.certificate)).status, 200);
    assert.notEqual(await shown(port, names.one), await shown(port, "a.wild.example.com"));
  });

  it("leaves out the listener whose key does not fit, says so, and serves the others", async () => {
    assert.match(await shown(port, names.bad), /^error/, "no handshake");
    const { status } = await gateway.statusWhen("Gateway", "team-a", "gw", () => true);
    const bad = status.listeners?.find(({ name }) => name === "bad");
    assert.ok(hasCondition(bad?.conditions, "ResolvedRefs", "False", "InvalidCertificateRef"), JSON.stringify(bad));
    assert.ok(hasCondition(bad?.conditions, "Programmed", "False"));
    assert.ok(!gateway.output().includes("PRIVATE KEY"));
  });

  it("uses a renewed certificate without interrupting traffic", async () => {
    const before = await shown(port, names.one);
    const renewed = makeCertificate({ dnsNames: [names.one] });
    await gateway.write("one.yaml", secret("one", renewed));
    await until(async () => {
      assert.doesNotMatch(await shown(port, names.one), /^error/);
      return (await shown(port, names.one)) !== before;
    });
    assert.equal((await get(names.one, renewed.certificate)).status, 200);
  });

  it("recovers when the Secret is fixed", async () => {
    await gateway.write(
      "secrets.yaml",
      joinDocuments(secret("wild", certificates.wild), secret("mixed", certificates.other)),
    );
    await until(
      async () => (await get(names.bad, certificates.other.certificate).catch(() => undefined))?.status === 200,
    );
    await gateway.statusWhen(
      "Gateway",
      "team-a",
      "gw",
      ({ status }) =>
        status.listeners?.every(({ conditions }) => hasCondition(conditions, "Programmed", "True")) ?? false,
    );
  });

  it("returns 421 on a connection for another listener", async () => {
    const tls = { ca: certificates.wild.certificate, serverName: "a.wild.example.com" };
    // Envoy may get the repaired listener before the wildcard listener's new route table.
    const { status } = await eventually({ port, host: names.bad, tls }, "/", (answer) => answer.status !== 404);
    assert.equal(status, 421);
  });

  it("serves a client without SNI only from a listener without a hostname", async () => {
    const answer = async (host: string) => (await askByTls({ port, host, serverName: "" })).answer;
    assert.match(await answer(names.one), /^error/);

    const anyHost = `  - {name: any, port: ${port}, protocol: HTTPS, tls: {certificateRefs: [{name: wild}]}}`;
    await gateway.write("gateway.yaml", gatewayManifests(port, anyHost));
    await until(async () => (await answer("elsewhere.example")) === "200");
    assert.equal(await shown(port, ""), await shown(port, "a.wild.example.com"));
    assert.equal(await answer(names.one), "421");
  });
});
