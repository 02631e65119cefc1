// A client's text stays within its field of a text log, on a real Envoy.
import assert from "node:assert/strict";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { connect } from "node:net";
import { join } from "node:path";
import { readAccessLogFields } from "../../../operator/src/inspect/explain/access-log.ts";
import { asYaml, routeTo } from "../../support/backend-objects.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually } from "../../support/http-client.ts";
import { manifest } from "../../support/manifest.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { poll } from "../../support/wait.ts";
import { startMoodyBackend } from "../support/endings.ts";
import { allowingClass } from "../support/filters.ts";
import { joinDocuments, service } from "../support/manifests.ts";
import { type Standalone, startStandalone } from "../support/standalone.ts";

const host = "shop.example.com";
const forged = 'a" "b\\\tc';
const encoded = "a%22 %22b%5C%09c";
const ownFormat = '%REQ(x-mark)% "%REQ(X-A?X-B):8%" "%QUERY_PARAM(q)%" 100%% %PATH%';

const setUps = {
  "the default format": { telemetry: { accessLog: { attempts: true } } },
  "the default format, behind proxies": {
    telemetry: { accessLog: { attempts: true } },
    clients: { trustedProxies: { addresses: ["127.0.0.0/8"] } },
  },
  "a user's format": { telemetry: { accessLog: { format: ownFormat } } },
};

for (const [name, settings] of Object.entries(setUps))
  describe(`a client's text in ${name}`, function () {
    this.timeout(120_000);
    let product: Standalone;
    let backend: Awaited<ReturnType<typeof startMoodyBackend>>;
    let [port, file, sent] = [0, "", 0];

    before(async () => {
      [backend, port, file] = [await startMoodyBackend(), await freePort(), join(temporaryFolder("log"), "access.log")];
      const listeners = [{ name: "web", port, protocol: "HTTP" }];
      const gateway = manifest("Gateway", "gw", { spec: { gatewayClassName: "gatewright", listeners } });
      const objects = asYaml([gateway, routeTo("shop", { name: "app", port: 80 })]);
      const all = joinDocuments(allowingClass([], settings), service("app", [backend]), objects);
      product = await startStandalone({ files: { "all.yaml": all }, args: ["--access-log", file] });
      await eventually({ port, host }, "/ready", ({ status }) => status === 200, { withinMs: 60_000 });
    });

    after(async () => {
      backend?.close();
      await product?.close();
    });

    type Sent = readonly [path: string, headers?: Readonly<Record<string, string>>];

    async function sendRaw(...[path, headers]: Sent): Promise<void> {
      const lines = Object.entries({ host, connection: "close", ...headers }).map((header) => header.join(": "));
      const socket = connect(port, "127.0.0.1").resume();
      socket.write([`GET ${path} HTTP/1.1`, ...lines, "", ""].join("\r\n"));
      await once(socket, "data");
      socket.destroy();
    }

    /** The lines that `send` causes. */
    async function linesOf(send: () => Promise<unknown>): Promise<string[]> {
      const [begin, end] = [`/mark-${sent++}-`, `/mark-${sent++}-`];
      await sendRaw(begin);
      await send();
      await sendRaw(end);
      let lines: string[] = [];
      await poll("the last line", async () => {
        lines = (await readFile(file, "utf8")).split("\n");
        return lines.find((line) => line.includes(end));
      });
      return lines.slice(
        lines.findLastIndex((line) => line.includes(begin)) + 1,
        lines.findIndex((line) => line.includes(end)),
      );
    }

    if ("format" in settings.telemetry.accessLog) {
      it("is encoded only where it needs that, also if it is cut, or decoded from the query", async () => {
        const lines = await linesOf(async () => {
          await sendRaw("/?q=a%20b", { "x-mark": "plain", "x-b": "c d" });
          await sendRaw("/?aq=1&q=a%0A%22", { "x-mark": "query" });
          await sendRaw("/", { "x-mark": "cut", "x-b": 'abcdefg"' });
        });
        assert.deepEqual(lines, [
          'plain "c d" "a b" 100% /?q=a%20b',
          'query "-" "a%0A%22" 100% /?aq=1&q=a%0A%22',
          'cut "abcdefg%" "-" 100% /',
        ]);
      });
      return;
    }

    it("is in one line for each request and attempt, which `explain` reads", async () => {
      const agents = [
        ["curl/8 (x; y)", "curl/8 (x; y)"],
        [forged, encoded],
        ['Läden 商店 "1"', "Läden 商店 %221%22"],
        ["a\u009b2J", "hex:61c29b324a"],
      ] as const;
      const lines = await linesOf(async () => {
        for (const [agent] of agents) await sendRaw("/cart?secret", { "user-agent": agent });
      });
      const fields = lines.map((line) => readAccessLogFields(line.replace(/ attempted_pod="[^"]*"$/, "")));
      assert.deepEqual(
        fields.map(({ userAgent, path, status, route }) => [userAgent, path, status, route]),
        agents.flatMap(([, logged]) => [0, 1].map(() => [logged, "/cart", "200", "team-a/shop/0/0"])),
      );
    });

    it("forges no field from any other part of the request", async () => {
      const names = ["host", "x-request-id", "x-forwarded-for", "x-envoy-original-path", "x-envoy-original-host"];
      const lines = await linesOf(async () => {
        for (const header of names) await sendRaw("/cart", { [header]: forged });
        for (const path of ['/cart"\\', "/cart\t1", "/cart\f", "/cart\u009b"]) await sendRaw(path);
      });
      assert.ok(lines.length >= 9, lines.join("\n"));
      for (const line of lines) {
        assert.match(
          line,
          /^\S+ "[^" ]+ (?:-|\/cart[^" ]*|hex:2f63617274\w+) [^" ]+"(?: [^" ]+){6}(?: "[^"]*"){7}[^"]*(?:"[^"]*")?$/,
        );
        assert.match(line, /^[ -[\]-~]*$/);
      }
    });
  });
