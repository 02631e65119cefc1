// Each command runs with the real curl against a real Envoy, and `explain` must name the same status and path.
import assert from "node:assert/strict";
import { exec } from "node:child_process";
import { once } from "node:events";
import { createServer, type Server } from "node:net";
import type { TranslationTables } from "../../operator/src/inspect/explain/index.ts";
import { joinDocuments, service } from "../e2e/support/manifests.ts";
import { hasCondition, type Standalone, startStandalone } from "../e2e/support/standalone.ts";
import { makeCertificate } from "../support/certificates.ts";
import { freePort } from "../support/free-port.ts";
import { filterRef } from "../support/manifest.ts";
import { needProgram } from "../support/needs.ts";
import { ask, askAbout, manifest, tablesOf } from "./support/tables.ts";

/** `URL` stands for the scheme, host and port. Over HTTP/2, curl can miss an answer that comes before it has sent its body. */
const commands = [
  "'URL/?x=é'",
  "'URL/?x=é' --http1.1",
  "URL/ -G -d x=é",
  "'URL/a%2F/../b'",
  "'URL/a%2F/../b' --path-as-is",
  "'URL/a/b/..?c=/../d'",
  String.raw`'URL/?a\[0\]=1'`,
  "-g 'URL/?a[1-2]={b}'",
  "URL/up/ -T /dev/null --http1.1",
  "URL/ --compressed",
  "URL/ -d abc --http1.1",
  "URL/ -d a -d b --http1.1",
  "URL/ --json 123 --http1.1",
  "URL/ -e 'http://a/;auto'",
  "URL/ -H 'content-length: x'",
  "URL/ -H 'content-length: 0' -H 'content-length: 0'",
  "URL/ -H 'transfer-encoding: gzip'",
  "URL/ -H 'transfer-encoding: chunked' -d abc --http1.1",
  "URL/ -H 'transfer-encoding: chunked' -H 'content-length: 1' -d a --http1.1",
];

const moved = { type: "RequestRedirect", requestRedirect: { hostname: "b.io" } };
const rules = [
  { backendRefs: [{ name: "app", port: 80 }] },
  {
    matches: [
      { path: { type: "Exact", value: "/up/null" } },
      { headers: [{ name: "accept-encoding", type: "RegularExpression", value: ".*gzip.*" }] },
      { headers: [{ name: "content-length", value: "3" }] },
      { headers: [{ name: "referer", value: "http://a/" }] },
    ],
    filters: [moved],
  },
  {
    matches: [{ path: { value: "/denied" } }],
    filters: [filterRef("deny")],
  },
];

const shell = (line: string) => new Promise<string>((resolve) => exec(line, (_, out) => resolve(out)));

describe("explain beside the real curl", function () {
  this.timeout(60_000);
  before(() => needProgram("curl"));
  let backend: Server;
  let product: Standalone;
  let tables: TranslationTables;
  let origins: readonly string[];

  before(async () => {
    const [http, https, port] = [await freePort(), await freePort(), await freePort()];
    // Node's own server rejects some of these requests.
    backend = createServer((socket) =>
      socket
        .on("error", () => socket.destroy())
        .once("data", (head) => {
          const path = head.toString().split(" ")[1] ?? "";
          socket.end(
            `HTTP/1.1 200 OK\r\nconnection: close\r\ncontent-length: ${Buffer.byteLength(path)}\r\n\r\n${path}`,
          );
        }),
    );
    await once(backend.listen(port, "127.0.0.1"), "listening");
    const { certificate, privateKey } = makeCertificate({ dnsNames: ["localhost"] });
    const listeners = [
      { name: "http", port: http, protocol: "HTTP" },
      { name: "https", port: https, protocol: "HTTPS", tls: { certificateRefs: [{ name: "tls" }] } },
    ];
    const manifests = joinDocuments(
      manifest("Gateway", "shop/web", { gatewayClassName: "gatewright", listeners }),
      manifest("Secret", "shop/tls", {
        type: "kubernetes.io/tls",
        stringData: { "tls.crt": certificate, "tls.key": privateKey },
      }),
      manifest("HTTPFilter", "shop/deny", { rbac: { action: "DENY", policies: [{ name: "everybody" }] } }),
      manifest("HTTPRoute", "shop/app", { parentRefs: [{ name: "web" }], rules }),
      service("app", [{ port }], "shop"),
    );
    origins = [`http://127.0.0.1:${http}`, `https://127.0.0.1:${https}`];
    tables = await tablesOf(manifests);
    product = await startStandalone({ files: { "shop.yaml": manifests }, args: ["--drain-seconds=0"] });
    await product.statusWhen("Gateway", "shop", "web", ({ status }) =>
      hasCondition(status.conditions, "Programmed", "True"),
    );
  });
  after(async () => {
    await product.close();
    backend.close();
  });

  for (const command of commands)
    it(`names Envoy's answer to curl ${command}`, async () => {
      for (const origin of origins) {
        const args = command.replace("URL", origin);
        const [, body, status] =
          /^(.*)(\d{3})$/s.exec(await shell(`curl -q --noproxy '*' -sk -w '%{http_code}' ${args}`)) ?? [];
        const { certainty, response, path, backends } = ask(tables, `curl ${args}`);
        assert.deepEqual(
          [
            origin,
            certainty,
            response?.status ?? (backends.length > 0 ? 200 : 0),
            backends.length > 0 ? path : undefined,
          ],
          [origin, "certain", Number(status), status === "200" ? body : undefined],
        );
      }
    });

  it("does not guess at commands with several URLs or no Host", () => {
    for (const rest of ["/a[1-2]", "/{a,b}", "/ -H Host:"])
      assert.throws(() => ask(tables, `curl ${origins[0]}${rest}`), /several URLs|no Host/);
  });

  it("says that filters come before the answer of a rule", () =>
    assert.match(
      askAbout(tables, "httproute/app").served.find(({ text }) => text.includes("/denied"))?.text ?? "",
      /answers 500, unless a filter answers first/,
    ));
});
