// A company's network: only Squid reaches the servers outside, and the company's own CA signs their certificates.
import assert from "node:assert/strict";
import { once } from "node:events";
import { rm, writeFile } from "node:fs/promises";
import { connect } from "node:net";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { text } from "node:stream/consumers";
import { createServer } from "node:tls";
import { createHttpClient, type HttpClientOptions } from "../../../operator/src/modules/http/index.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { poll } from "../../support/wait.ts";
import { makeCertificate, withWrongVersion } from "../../support/certificates.ts";
import { extensionClass } from "../../support/extension-manifests.ts";
import { type ForwardProxy, proxyPassword, startForwardProxy } from "../../support/forward-proxy.ts";
import { freePort } from "../../support/free-port.ts";
import { type Answer, eventually, send } from "../../support/http-client.ts";
import { startHttpServer } from "../../support/http-server.ts";
import { manifestText } from "../../support/manifest.ts";
import { startStrictProvider, type StrictProvider } from "../../support/strict-provider.ts";
import { httpGateway, httpRoute, joinDocuments, service } from "../support/manifests.ts";
import { startStandalone } from "../support/standalone.ts";

const filter = (name: string, spec: object) => manifestText("HTTPFilter", name, { spec });
const route = (name: string) =>
  httpRoute(name, `${name}.localhost`, `  rules: [{backendRefs: [{name: ${name}, port: 80}]}]`);
const cookiesOf = ({ headers }: Answer) =>
  [headers["set-cookie"] ?? []]
    .flat()
    .map((each) => each.split(";")[0])
    .join("; ");
const pathOf = ({ headers }: Answer) => String(headers["location"]).replace(/^\w+:\/\/[^/]+/, "");

describe("behind a company's forward proxy and CA", function () {
  this.timeout(120_000);
  const ca = makeCertificate({ dnsNames: ["Company"], authority: true });
  const middle = makeCertificate({ dnsNames: ["Inspection"], authority: true, issuer: ca });
  const ends: (() => unknown)[] = [];
  let proxy: ForwardProxy;
  let provider: StrictProvider;
  let ports: Record<"app" | "tlsApp" | "tlsProxy", number>;
  const folder = temporaryFolder("company");

  /** Ends TLS at one port, for the server at another. */
  async function addTls(port: number, target: number, name: string): Promise<void> {
    const { certificate, privateKey: key } = makeCertificate({
      dnsNames: [name],
      addresses: ["127.0.0.1"],
      issuer: middle,
    });
    const server = createServer({ cert: certificate + middle.certificate, key }, (socket) =>
      pipeline(socket, connect(target, "127.0.0.1"), socket, () => {}),
    );
    await once(server.listen(port, "127.0.0.1"), "listening");
    ends.push(() => server.close());
  }

  before(async () => {
    proxy = await startForwardProxy({ hosts: { "login.corp.test": "127.0.0.1", "app.corp.test": "127.0.0.1" } });
    const login = await freePort();
    provider = await startStrictProvider({ staff: { secret: "s" } }, `https://login.corp.test:${login}`);
    const app = await startHttpServer(({ url, headers }, response) =>
      response.end(
        JSON.stringify(url === "/token" ? { access_token: "issued", token_type: "Bearer", expires_in: 600 } : headers),
      ),
    );
    ends.push(proxy.stop, provider.close, app.close, () => rm(folder, { recursive: true }));
    await writeFile(join(folder, "ca.pem"), ca.certificate);
    ports = { app: app.port, tlsApp: await freePort(), tlsProxy: await freePort() };
    await addTls(login, provider.port, "login.corp.test");
    await addTls(ports.tlsApp, app.port, "app.corp.test");
    await addTls(ports.tlsProxy, proxy.port, "localhost");
  });

  after(async () => {
    for (const end of ends.toReversed()) await end();
  });

  const logged = (line: string) => poll(line, async () => proxy.requests().find((each) => each === line));

  async function fetchText(url: string, options: HttpClientOptions = {}, through = proxy.url): Promise<string> {
    const client = createHttpClient({
      env: { HTTPS_PROXY: through, HTTP_PROXY: through },
      resolve: () => Promise.reject(new Error("no such name")),
      authorities: [ca.certificate],
      ...options,
    });
    return text((await client.get(new URL(url), { signal: new AbortController().signal, isPinned: true })).body);
  }

  it("fetches with and without TLS, and the server gets no password", async () => {
    for (const url of [`https://app.corp.test:${ports.tlsApp}/`, `http://app.corp.test:${ports.app}/`]) {
      const headers = JSON.parse(await fetchText(url, { proxiedHosts: [".corp.test"] })) as Record<string, string>;
      assert.deepEqual([headers["host"], headers["proxy-authorization"]], [new URL(url).host, undefined]);
    }
    await logged(`200 GET http://app.corp.test:${ports.app}/`);
  });

  it("asks for the checked address if the administrator blocks ranges", async () => {
    const addresses = { refused: ["0.0.0.0/0"], allowed: ["127.0.0.1"] };
    for (const url of [`https://app.corp.test:${ports.tlsApp}/`, `http://app.corp.test:${ports.app}/`]) {
      assert.match(await fetchText(url, { addresses, resolve: async () => ["127.0.0.1"] }), /app\.corp\.test/);
      await logged(`200 CONNECT 127.0.0.1:${new URL(url).port}`);
    }
  });

  it("asks for each checked address until one works", async () => {
    const addresses = { refused: ["0.0.0.0/0"], allowed: ["127.0.0.0/8"] };
    const fetchAt = (...found: readonly string[]) =>
      fetchText(`https://app.corp.test:${ports.tlsApp}/`, { addresses, resolve: async () => found });
    assert.match(await fetchAt("127.0.0.2", "127.0.0.3", "127.0.0.1"), /app\.corp\.test/);
    await assert.rejects(fetchAt("127.0.0.2", "127.0.0.3"), /it answers HTTP 403 for 127\.0\.0\.2:/);
  });

  it("trusts an intermediate CA without its root, as Envoy does", async () => {
    const options = { authorities: [middle.certificate] };
    assert.match(await fetchText(`https://app.corp.test:${ports.tlsApp}/`, options), /app\.corp\.test/);
  });

  it("verifies the server's certificate inside the tunnel", async () => {
    await assert.rejects(
      fetchText(`https://app.corp.test:${ports.tlsApp}/`, { authorities: [] }),
      /unable to get local issuer/,
    );
    await assert.rejects(fetchText(`https://login.corp.test:${ports.tlsApp}/`), /does not match/);
  });

  it("says why the proxy refuses, without the password", async () => {
    for (const scheme of ["http", "https"])
      await assert.rejects(
        fetchText(`${scheme}://app.corp.test:${ports.app}/`, { proxiedHosts: ["*"] }, proxy.url.replace("4711", "1")),
        {
          message: `app.corp.test:${ports.app} cannot be reached: forward proxy 127.0.0.1:${proxy.port}: it asks for other credentials (HTTP 407)`,
        },
      );
    await assert.rejects(fetchText("https://other.corp.test/"), /it answers HTTP 403 for other\.corp\.test:443$/);
  });

  const objects = () => [
    ...["shop", "api", "secure"].map(route),
    ...["shop", "api"].map((name) => service(name, [{ port: ports.app }])),
    service("secure", [{ port: ports.tlsApp }]),
    manifestText("Secret", "client", { stringData: { "client-secret": "s" } }),
    filter("login", {
      targetRefs: [{ group: "gateway.networking.k8s.io", kind: "HTTPRoute", name: "shop" }],
      oidc: { issuer: provider.issuerOf("staff"), clientID: "app", clientSecretFrom: { name: "client" } },
    }),
    filter("token", {
      targetRefs: [{ name: "api" }],
      backendCredential: {
        oauth2: {
          tokenEndpoint: `https://app.corp.test:${ports.tlsApp}/token`,
          clientID: "app",
          clientSecretFrom: { name: "client" },
        },
      },
    }),
    manifestText("BackendTLSPolicy", "secure", {
      spec: {
        targetRefs: [{ group: "", kind: "Service", name: "secure" }],
        validation: { hostname: "app.corp.test", wellKnownCACertificates: "System" },
      },
    }),
  ];

  /** Logs in and gets a backend's token. Returns the status of a backend that the system's CAs must verify. */
  async function useGateway(env: NodeJS.ProcessEnv, settings: object): Promise<number> {
    const port = await freePort();
    const gateway = await startStandalone({
      files: { "all.yaml": joinDocuments(extensionClass(settings), httpGateway(port), ...objects()) },
      env: {
        ...env,
        GATEWRIGHT_CACHE: join(folder, String(port)),
        NODE_OPTIONS: `--import=${import.meta.resolve("../support/without-dns.ts")}`,
      },
    });
    ends.push(gateway.close);
    const at = (name: string) => ({ port, host: `${name}.localhost` });
    const asked = await eventually(at("shop"), "/", ({ status }) => status === 302, {
      headers: { accept: "text/html" },
    });
    const granted = await send({ port: provider.port, host: "login.corp.test" }, pathOf(asked));
    const back = await send(at("shop"), pathOf(granted), { headers: { cookie: cookiesOf(asked) } });
    assert.equal((await send(at("shop"), "/", { headers: { cookie: cookiesOf(back) } })).status, 200, gateway.output());
    await eventually(at("api"), "/", ({ body }) => body.includes("Bearer issued"));
    for (const secret of ["sesame", btoa(`gateway:${proxyPassword}`)]) assert.ok(!gateway.output().includes(secret));
    return (await send(at("secure"), "/")).status;
  }

  it("logs in with the CA of the class, beside an expired copy and an odd one, but not at backends", async () => {
    const expired = makeCertificate({
      dnsNames: ["Company"],
      authority: true,
      keys: ca.keys,
      notAfter: new Date(1e12),
    });
    const caCertificates =
      expired.certificate + withWrongVersion(makeCertificate({ dnsNames: ["Odd"] })) + ca.certificate;
    const settings = { modules: { fetch: { caCertificates } } };
    assert.equal(await useGateway({ https_proxy: proxy.url.replace("127.0.0.1", "localhost") }, settings), 503);
  });

  it("logs in through a proxy with TLS, with the machine's CAs in another file", async () => {
    const url = proxy.url.replace("http:", "https:").replace(/\d+$/, String(ports.tlsProxy));
    const variable = process.platform === "linux" ? "SSL_CERT_FILE" : "NODE_EXTRA_CA_CERTS";
    assert.equal(await useGateway({ HTTPS_PROXY: url, [variable]: join(folder, "ca.pem") }, {}), 200);
  });
});
