// Users' text only ever says something: it starts no line, moves no cursor and gives a CI system no command.
import assert from "node:assert/strict";
import { EventEmitter, once } from "node:events";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { parse } from "yaml";
import { captureIo } from "../../../../test/support/capture-io.ts";
import { envoyBinary } from "../../../../test/support/envoy.ts";
import { temporaryFolder } from "../../../../test/support/temporary-folder.ts";
import { runCli } from "./program.ts";

const hostile = "\u001B[31m\u009B5m\u0007\u007F\u202E\u2066\u2028\nFORGED\r\n::error::x\n##[error]x";
const text = JSON.stringify(`x${hostile}`);

/** With such text wherever there is room for text. */
const manifests = `apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: demo}
spec:
  gatewayClassName: gatewright
  listeners: [{name: http, port: 25084, protocol: HTTP}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: keys, namespace: demo, annotations: {${text}: ${text}}, labels: {a: ${text}}}
spec:
  gatewayClassName: gatewright
  ${text}: 1
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: ${text}, namespace: ${text}}
spec: {gatewayClassName: ${text}, listeners: [{name: ${text}, port: 80, protocol: ${text}, hostname: ${text}}]}
---
{apiVersion: gateway.networking.k8s.io/v1, kind: ${text}, metadata: {name: ${text}}}
---
{apiVersion: ${text}, kind: Gateway, metadata: {name: ${text}}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: demo}
spec:
  parentRefs: [{name: web}, {name: ${text}}]
  rules:
  - name: ${text}
    matches: [{path: {type: RegularExpression, value: ${JSON.stringify(`/(${hostile}`)}}}]
    filters: [{type: ExtensionRef, extensionRef: {group: config.aether.io, kind: HTTPFilter, name: ${text}}}]
    backendRefs: [{name: ${text}, port: 80}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: sound, namespace: demo}
spec:
  parentRefs: [{name: web}]
  rules:
  - matches: [{path: {type: RegularExpression, value: "/x\u202E\u009B ##[error]x"}}]
    filters: [{type: RequestRedirect, requestRedirect: {hostname: example.com}}]
`;
const broken = `a: ${text}\n? [b\n`;

function assertHarmless(output: string): void {
  assert.doesNotMatch(output, /^\s*(?:FORGED|::)|##\[/m);
  assert.doesNotMatch(output, /[^\P{Cc}\n]|[\p{Zl}\p{Zp}\p{Bidi_Control}]/u);
}

describe("users' text", function () {
  this.timeout(60_000);
  let folder: string;
  let file: string;
  beforeEach(async () => {
    folder = temporaryFolder("text");
    file = join(folder, `::error::${hostile.replaceAll("/", "")}.yaml`);
    await writeFile(file, manifests);
    await writeFile(join(folder, "broken.yaml"), broken);
  });

  for (const args of [
    ...["text", "json", "sarif", "junit"].map((format) => ["check", "-o", format]),
    ...["text", "json", "markdown"].flatMap((format) => [
      ["diff", "-o", format, "/dev/null"],
      ["exposure", "-o", format],
    ]),
    ...["yaml", "json"].map((format) => ["translate", "-g", "demo/web", "-o", format]),
  ])
    it(`is escaped by gatewright ${args.join(" ")}`, async () => {
      const io = captureIo();
      await runCli([...args, folder], io);
      assert.match(io.written(), /\\u001b|\\u009b/);
      assertHarmless(io.written() + io.complaints());
    });

  it("is escaped by gatewright to-typescript, in the app and in the problems", async () => {
    const io = captureIo();
    assert.equal(await runCli(["to-typescript", folder], io), 1);
    assert.match(io.written(), /\\u001b/);
    assertHarmless(io.written() + io.complaints());
  });

  for (const command of ["check", "translate", "to-typescript", "standalone"])
    it(`is escaped where gatewright ${command} cannot run`, async () => {
      const io = captureIo();
      assert.equal(await runCli([command, `${file}.none`], io), 2);
      assertHarmless(io.written() + io.complaints());
    });

  it("means the same to whoever reads the configuration of Envoy", async () => {
    const io = captureIo();
    await runCli(["translate", "-g", "demo/web", "--kind", "virtualHost", file], io);
    assert.match(JSON.stringify(parse(io.written())), /\/x\u202E\u009B ##\[error\]x/);
  });

  for (const [where, mode] of [
    ["the table", []],
    ["the log", ["--plain"]],
    ["the log as JSON", ["--log-format", "json"]],
  ] as const)
    it(`is escaped in ${where} of gatewright standalone`, async () => {
      const events = new EventEmitter();
      const io = captureIo("", { ...process.env, NO_COLOR: "1" });
      let shown = "";
      const show = (part: string) => {
        shown += part;
        events.emit("output");
      };
      const screen = { columns: 1000, rows: 1000, write: show, on: () => undefined, off: () => undefined };
      let end = () => undefined as void;
      const onEndRequest = (listener: () => void) => {
        end = listener;
        return () => undefined;
      };
      const args = ["standalone", folder, "--envoy", await envoyBinary(), "--log-level", "debug", ...mode];
      const ended = runCli(args, { ...io, out: show, err: show, terminal: screen, onEndRequest });
      while (!/demo\/sound[^\n]* attached/.test(shown)) await once(events, "output");
      end();
      await ended;
      // What draws the table.
      // oxlint-disable-next-line no-control-regex
      assertHarmless(shown.replaceAll(/(?:\u001B\[\d+A)?\r\u001B\[0J/g, ""));
    });
});
