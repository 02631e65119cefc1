// The log's lines for failed handshakes and for each attempt, as the manual sets them, on a real Envoy.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { connect } from "node:net";
import { connect as connectTls } from "node:tls";
import { parseAccessLogLine } from "../../../operator/src/inspect/explain/access-log.ts";
import { asYaml, routeTo } from "../../support/backend-objects.ts";
import { makeCertificate } from "../../support/certificates.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually, send } from "../../support/http-client.ts";
import { manifest } from "../../support/manifest.ts";
import { needProgram } from "../../support/needs.ts";
import { https, startMoodyBackend, tlsSecret, trust } from "../support/endings.ts";
import { allowingClass } from "../support/filters.ts";
import { joinDocuments, service } from "../support/manifests.ts";
import { recipe } from "../support/recipes.ts";
import { type Standalone, startStandalone } from "../support/standalone.ts";

const settingOf = (name: string): object =>
  recipe("reference/telemetry.md", new RegExp(`\`accessLog: ({${name}: true})\``));

const partner = makeCertificate({ dnsNames: ["partner.example.com"] });
const stranger = makeCertificate({ dnsNames: ["stranger.example.com"] });
const host = "shop.example.com";
const retry = { attempts: 2, codes: [503] };

type Line = Readonly<Record<string, unknown>>;

const layouts = {
  "the default line": {
    settings: {},
    read: (text: string): Line | undefined => {
      const [, path, status, client, pod, rest = ""] =
        /^\[\S+\] "\S+ (\S+) \S+" (\S+) [^"]+ "([^"]*)"(?: "[^"]*"){5} "([^"]*)"(.*)$/.exec(text) ?? [];
      const added = [...rest.matchAll(/ (\w+)="([^"]*)"/g)].map(([, name, value]) => [name, value]);
      return path === undefined ? undefined : { path, status, client, pod, ...Object.fromEntries(added) };
    },
  },
  "JSON with only errors": {
    settings: {
      json: {
        path: "%PATH%",
        method: "%REQ(:METHOD)%",
        host: "%REQ(:AUTHORITY)%",
        status: "%RESPONSE_CODE%",
        client: "%DOWNSTREAM_REMOTE_ADDRESS%",
        pod: "%UPSTREAM_HOST%",
      },
      only: { errors: true },
    },
    read: (text: string): Line | undefined => (text.startsWith("{") ? JSON.parse(text) : undefined),
  },
};

for (const [layout, { settings, read }] of Object.entries(layouts))
  describe(`an access log of failures, in ${layout}`, function () {
    this.timeout(120_000);
    let product: Standalone;
    let backend: Awaited<ReturnType<typeof startMoodyBackend>>;
    let [port, tlsPort, deadPort] = [0, 0, 0];

    before(async () => {
      [backend, port, tlsPort, deadPort] = await Promise.all([startMoodyBackend(), freePort(), freePort(), freePort()]);
      const tls = { ...https.tls, options: { "gatewright.dev/client-ca": "ConfigMap/ca" } };
      const listeners = [
        { name: "web", port, protocol: "HTTP" },
        { name: "tls", port: tlsPort, hostname: host, ...https, tls },
      ];
      const objects = asYaml([
        manifest("Gateway", "gw", {
          spec: { gatewayClassName: "gatewright", listeners },
        }),
        manifest("ConfigMap", "ca", { data: { "ca.crt": partner.certificate } }),
        tlsSecret,
        routeTo("shop", { name: "app", port: 80 }, { retry }),
        routeTo("health", { name: "app", port: 80 }, { retry }),
        routeTo("half", { name: "half", port: 80 }, { retry }),
      ]);
      const accessLog = {
        ...settings,
        ...settingOf("failedHandshakes"),
        ...settingOf("attempts"),
        exceptRoutes: [{ namespace: "team-a", name: "health" }],
      };
      const services = [service("app", [backend]), service("half", [backend, { port: deadPort }])];
      const all = joinDocuments(allowingClass([], { telemetry: { accessLog } }), ...services, objects);
      product = await startStandalone({ files: { "all.yaml": all } });
      await eventually({ port, host }, "/ready", ({ status }) => status === 200, { withinMs: 60_000 });
    });

    after(async () => {
      backend?.close();
      await product?.close();
    });

    let marks = 0;

    /** The lines that an action adds to the log. */
    async function linesOf(action: () => Promise<unknown>): Promise<readonly Line[]> {
      async function mark(): Promise<number> {
        const path = `/mark-${++marks}-`;
        await send({ port, host: "nowhere.example.com" }, path);
        await product.outputWhen((text) => text.includes(path));
        return product.output().length;
      }
      const start = await mark();
      await action();
      // The log is written in batches, so the second mark comes after the end of any connection.
      await mark();
      await mark();
      const lines = product.output().slice(start).split("\n");
      return lines
        .filter((line) => !line.includes("/mark-"))
        .map(read)
        .filter((line) => line !== undefined);
    }

    /** Opens a TLS connection, sends a request, and resolves when the connection has closed. */
    function shakeHands(options: object): Promise<unknown> {
      const socket = connectTls({ port: tlsPort, host: "127.0.0.1", servername: host, ...trust, ...options });
      socket.write(`GET / HTTP/1.1\r\nhost: ${host}\r\nconnection: close\r\n\r\n`);
      return new Promise((resolve) =>
        socket
          .on("error", () => undefined)
          .on("close", resolve)
          .resume(),
      );
    }

    const identity = ({ certificate, privateKey }: typeof partner) => ({ cert: certificate, key: privateKey });

    for (const [client, options, sni, reason] of [
      ["has no certificate", {}, host, /PEER_DID_NOT_RETURN_A_CERTIFICATE/],
      ["has a certificate of another CA", identity(stranger), host, /CERTIFICATE_VERIFY_FAILED/],
      [
        "has no cipher in common",
        { maxVersion: "TLSv1.2", ciphers: "ECDHE-ECDSA-AES256-SHA" },
        host,
        /NO_SHARED_CIPHER/,
      ],
      ["asks for an unknown name", { servername: "other.example.com" }, "other.example.com", /^no_matching_listener$/],
    ] as const)
      it(`has the address, SNI and reason of a client that ${client}`, async () => {
        const [line = {}, ...others] = await linesOf(() => shakeHands(options));
        assert.match(String(line["client"]), /^127\.0\.0\.1:\d+$/);
        assert.match(String(line["failed_handshake"]), reason);
        assert.deepEqual([line["sni"], others], [sni, []]);
      });

    for (const [version, reason] of [
      ["-tls1_2", /ALERT_UNKNOWN_CA/],
      ["-tls1_3", /ALERT_UNKNOWN_CA|BAD_RECORD_MAC/],
    ] as const)
      it(`has a client that does not trust the Gateway's certificate, with ${version}`, async () => {
        needProgram("openssl");
        const args = [
          "s_client",
          version,
          "-connect",
          `127.0.0.1:${tlsPort}`,
          "-servername",
          host,
          "-verify_return_error",
        ];
        const [line] = await linesOf(() => once(spawn("openssl", args, { stdio: "ignore" }), "exit"));
        assert.match(String(line?.["failed_handshake"]), reason);
      });

    it("lets no SNI forge a line", async () => {
      const lines = await linesOf(() => shakeHands({ servername: 'a" b="c\nforged' }));
      assert.deepEqual([lines.length, lines[0]?.["b"]], [1, undefined]);
      assert.doesNotMatch(product.output(), /^forged/m);
    });

    it("has no failed handshake for a valid client, even if that resets its connection, or for a TCP probe", async () => {
      const lines = await linesOf(async () => {
        await shakeHands(identity(partner));
        const raw = connect(tlsPort, "127.0.0.1");
        const secure = connectTls({ socket: raw, servername: host, ...trust, ...identity(partner) });
        secure.on("error", () => undefined).write(`GET / HTTP/1.1\r\nhost: ${host}\r\n\r\n`);
        await once(secure, "data");
        raw.resetAndDestroy();
        await once(connect(tlsPort, "127.0.0.1").end().resume(), "close");
      });
      assert.deepEqual(
        lines.filter((line) => "failed_handshake" in line),
        [],
      );
    });

    const summary = ({ attempted_pod: attempted, status, pod }: Line) =>
      [attempted ? "attempt" : "request", status, attempted ?? pod].map(String).join(" ");

    it("has the status and pod of each attempt that it selects", async () => {
      const lines = await linesOf(() => send({ port, host }, "/flaky"));
      const expected = ["attempt 503", ...("only" in settings ? [] : ["attempt 200", "request 200"])];
      assert.deepEqual(
        lines.map(summary),
        expected.map((each) => `${each} 127.0.0.1:${backend.port}`),
      );
    });

    it("names a pod that refused the connection, although the client got a response", async () => {
      const lines = await linesOf(async () => {
        for (let count = 0; count < 12; count++)
          assert.equal((await send({ port, host: "half.example.com" }, "/")).status, 200);
      });
      assert.ok(lines.map(summary).includes(`attempt 0 127.0.0.1:${deadPort}`), JSON.stringify(lines));
    });

    it("lets explain read a retried request once", async () => {
      await linesOf(() => send({ port, host }, "/503"));
      const logged = product.output().split("\n").map(parseAccessLogLine);
      assert.equal(logged.filter((line) => line?.path === "/503").length, 1);
    });

    it("has no attempt of an excepted route", async () => {
      assert.deepEqual(await linesOf(() => send({ port, host: "health.example.com" }, "/503")), []);
    });
  });
