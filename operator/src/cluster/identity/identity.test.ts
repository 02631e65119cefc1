import assert from "node:assert/strict";
import { connect, type TLSSocket } from "node:tls";
import { once } from "node:events";
import { createSecureServer, type Http2SecureServer } from "node:http2";
import type { AddressInfo } from "node:net";
import { makeCertificate } from "../../../../test/support/certificates.ts";
import type { ApiRequest, ApiResponse, ApiServer } from "../kubernetes/index.ts";
import { silentLogger } from "../../core/lib/index.ts";
import {
  createIdentity,
  isProxyCertificate,
  type ObservedSecret,
  type OperatorIdentity,
  type SecretData,
} from "./index.ts";
import { fromBase64, toBase64 } from "./trust.ts";

const namespace = "gatewright-system";
const secretName = "gatewright-ca";
const serverName = "gatewright.gatewright-system.svc";
const dayMs = 86_400_000;

/** An API server with one Secret, or none. */
function clusterWith(secret?: ObservedSecret) {
  let stored = secret;
  let writes = 0;
  let version = 1;
  const notFound: ApiResponse = { status: 404, body: { reason: "NotFound", message: "not found" } };
  function put(body: unknown): ApiResponse {
    writes++;
    const { metadata, ...rest } = body as ObservedSecret;
    stored = { ...rest, metadata: { ...metadata, resourceVersion: String(++version) } };
    return { status: 200, body: stored };
  }
  const api: ApiServer = {
    address: "https://cluster.test",
    request: async ({ method, body }: ApiRequest): Promise<ApiResponse> => {
      if (method === "GET") return stored === undefined ? notFound : { status: 200, body: stored };
      if (method === "POST")
        return stored === undefined ? put(body) : { status: 409, body: { reason: "AlreadyExists", message: "" } };
      const { metadata } = body as ObservedSecret;
      return metadata.resourceVersion === stored?.metadata.resourceVersion
        ? put(body)
        : { status: 409, body: { reason: "Conflict", message: "" } };
    },
    stream: () => Promise.reject(new Error("no watch here")),
    close: () => undefined,
  };
  return { api, stored: () => stored ?? assert.fail("no Secret"), writes: () => writes };
}

const identityIn = (api: ApiServer, now?: () => number): Promise<OperatorIdentity> =>
  createIdentity({
    api,
    logger: silentLogger,
    namespace,
    secretName,
    serverNames: [serverName],
    ...(now && { now }),
  });

const secretWith = (data: Record<string, string>, labels = {}): ObservedSecret => ({
  metadata: { labels, resourceVersion: "1" },
  data: Object.fromEntries(Object.entries(data).map(([name, value]) => [name, toBase64(value)])),
});

describe("createIdentity()", () => {
  const servers: Http2SecureServer[] = [];
  afterEach(() => {
    for (const server of servers.splice(0)) server.close();
  });

  async function serve(identity: OperatorIdentity): Promise<number> {
    const context = () => {
      const { certificate, privateKey, authorities } = identity.credentials.material();
      return { cert: certificate, key: privateKey.reveal(), ca: authorities };
    };
    const server = createSecureServer({ ...context(), requestCert: true });
    identity.credentials.onChange(() => server.setSecureContext(context()));
    servers.push(server);
    await once(server.listen(0, "127.0.0.1"), "listening");
    return (server.address() as AddressInfo).port;
  }

  /** Whether the server accepts a client. With TLS 1.3 it rejects a certificate only after the handshake. */
  async function isLetIn(port: number, proof: SecretData | undefined, name = serverName): Promise<boolean> {
    const pem = (field: string) => proof && fromBase64(proof[field] ?? "");
    const socket: TLSSocket = connect({
      host: "127.0.0.1",
      port,
      servername: name,
      ALPNProtocols: ["h2"],
      ca: pem("ca.crt"),
      cert: pem("tls.crt"),
      key: pem("tls.key"),
      rejectUnauthorized: proof !== undefined,
    });
    try {
      await once(socket, "secureConnect");
      // The client sends the HTTP/2 preface; an accepting server answers with its settings.
      socket.write(Buffer.from("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0", "latin1"));
      const [first] = await Promise.race([once(socket, "data"), once(socket, "close").then(() => [undefined])]);
      return Buffer.isBuffer(first);
    } catch {
      return false;
    } finally {
      socket.destroy();
    }
  }

  it("creates one CA, which all replicas share", async () => {
    const cluster = clusterWith();
    const [first, second] = await Promise.all([identityIn(cluster.api), identityIn(cluster.api)]);
    assert.equal(cluster.writes(), 1);
    assert.equal(first.bundle(), second.bundle());
    const third = await identityIn(cluster.api);
    assert.equal(third.bundle(), first.bundle());
    assert.equal(cluster.writes(), 1);
  });

  it("accepts only proxies with a valid certificate", async () => {
    const identity = await identityIn(clusterWith().api);
    const port = await serve(identity);
    const proof = await identity.proxySecretData("infra/gw", undefined);
    assert.equal(await isLetIn(port, proof), true);
    assert.equal(await isLetIn(port, undefined), false, "without a certificate");
    assert.equal(await isLetIn(port, proof, "elsewhere.test"), false, "the server has no certificate for this name");
    const stranger = await (await identityIn(clusterWith().api)).proxySecretData("infra/gw", undefined);
    const mixed = { ...stranger, "ca.crt": proof["ca.crt"] ?? "" };
    assert.equal(await isLetIn(port, mixed), false, "signed by another CA");
  });

  it("recognizes proxies by the URI in their certificate", () => {
    assert.equal(isProxyCertificate("infra/gw", "URI:spiffe://gatewright.dev/gateway/infra/gw"), true);
    assert.equal(isProxyCertificate("infra/gw", "URI:spiffe://gatewright.dev/gateway/infra/gw2"), false);
    assert.equal(isProxyCertificate("infra/gw", "DNS:x, URI:spiffe://gatewright.dev/gateway/infra/gw"), false);
    assert.equal(isProxyCertificate("infra/gw", undefined), false);
  });

  it("keeps a valid proxy certificate and replaces an invalid one", async () => {
    let now = Date.now();
    const identity = await identityIn(clusterWith().api, () => now);
    const first = await identity.proxySecretData("infra/gw", undefined);
    assert.deepEqual(await identity.proxySecretData("infra/gw", first), first);
    const differs = async (key: string, data: SecretData) =>
      (await identity.proxySecretData(key, data))["tls.crt"] !== first["tls.crt"];
    assert.equal(await differs("infra/other", first), true, "issued for another Gateway");
    assert.equal(await differs("infra/gw", { ...first, "tls.key": toBase64("broken") }), true, "with a broken key");
    now += 19 * dayMs;
    assert.equal(await differs("infra/gw", first), false, "two thirds of its lifetime have not passed");
    now += 2 * dayMs;
    assert.equal(await differs("infra/gw", first), true, "two thirds of its lifetime have passed");
  });

  it("rotates the CA without rejecting any proxy", async () => {
    // TLS checks certificates by the real clock, so those issued during the test must be valid now.
    const daysAgo = (days: number) => Date.now() - days * dayMs;
    let now = daysAgo(330);
    const cluster = clusterWith();
    const identity = await identityIn(cluster.api, () => now);
    const other = await identityIn(cluster.api, () => now);
    let told = 0;
    identity.onChange(() => told++);
    now = daysAgo(80);
    await identity.renew(false);
    assert.equal(told, 0, "a replica that may not write does not renew");
    await identity.renew(true);
    assert.equal(told, 1, "the next CA is announced");
    await other.observe(cluster.stored());
    assert.equal(other.bundle(), identity.bundle());
    now = daysAgo(20);
    await identity.renew(true);
    assert.equal(told, 2, "the next CA signs");
    now = Date.now();
    await identity.renew(true);
    await other.renew(false);
    const [port, otherPort] = [await serve(identity), await serve(other)];
    const early = await other.proxySecretData("infra/gw", undefined);
    const late = await identity.proxySecretData("infra/gw", undefined);
    assert.equal(
      await isLetIn(otherPort, late),
      true,
      "a new certificate, at a replica that has not seen the new CA sign",
    );
    assert.equal(await isLetIn(port, early), true, "old proof, new signer");
    await other.observe(cluster.stored());
    assert.equal(await isLetIn(otherPort, late), true, "a new certificate, after the server has reloaded its CAs");
    assert.equal(await isLetIn(otherPort, early), true, "an old certificate that is still valid");
    assert.deepEqual(await other.proxySecretData("infra/gw", early), { ...early, "ca.crt": late["ca.crt"] });
  });

  it("uses a CA that an admin provides, and never changes it", async () => {
    for (const key of [{ kind: "rsa", bits: 2048 } as const, { kind: "ec", curve: "P-384" } as const]) {
      const { certificate, privateKey } = makeCertificate({ dnsNames: ["corporate CA"], authority: true, key });
      const cluster = clusterWith(secretWith({ "tls.crt": certificate, "tls.key": privateKey }));
      const identity = await identityIn(cluster.api);
      const port = await serve(identity);
      await identity.renew(true);
      assert.equal(await isLetIn(port, await identity.proxySecretData("infra/gw", undefined)), true);
      assert.equal(cluster.writes(), 0);
    }
  });

  it("reports an invalid Secret, and keeps the last valid CA if the Secret breaks later", async () => {
    const good = makeCertificate({ dnsNames: ["ca"], authority: true });
    const leaf = makeCertificate({ dnsNames: ["leaf"] });
    const odd = makeCertificate({ dnsNames: ["ca"], authority: true, key: { kind: "ec", curve: "secp256k1" } });
    const cases: readonly (readonly [Record<string, string>, RegExp])[] = [
      [{}, /it has no tls\.crt/],
      [{ "tls.crt": good.certificate }, /it has no tls\.key/],
      [{ "tls.crt": "x", "tls.key": good.privateKey }, /tls\.crt is not a certificate in PEM/],
      [{ "tls.crt": good.certificate, "tls.key": "x" }, /tls\.key cannot be read/],
      [{ "tls.crt": good.certificate, "tls.key": leaf.privateKey }, /tls\.key does not belong to tls\.crt/],
      [{ "tls.crt": leaf.certificate, "tls.key": leaf.privateKey }, /not a CA certificate/],
      [{ "tls.crt": odd.certificate, "tls.key": odd.privateKey }, /tls\.key is of type secp256k1; only RSA/],
      [
        {
          "tls.crt": good.certificate,
          "tls.key": good.privateKey,
          "ca.crt": "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n",
        },
        /ca\.crt: certificate 1 cannot be read/,
      ],
    ];
    for (const [data, expected] of cases) await assert.rejects(identityIn(clusterWith(secretWith(data)).api), expected);
    const identity = await identityIn(
      clusterWith(secretWith({ "tls.crt": good.certificate, "tls.key": good.privateKey })).api,
    );
    const before = identity.bundle();
    await identity.observe({ ...secretWith({}), metadata: { resourceVersion: "2" } });
    assert.equal(identity.bundle(), before);
  });
});
