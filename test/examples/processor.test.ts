// The filter in TypeScript, with the commands of its guide and a real Envoy.
import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import { once } from "node:events";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { connect } from "node:http2";
import path from "node:path";
import { runCommand } from "../lab/run-command.ts";
import { gatewrightMain } from "../support/commands.ts";
import { needProgram } from "../support/needs.ts";
import { blocksIn, openReaderOnFreePorts, type Reader } from "./reader.ts";

describe("docs/guides/typescript-filter.md", function () {
  this.timeout(180_000);
  let reader: Reader | undefined;
  let origin: string;
  after(() => reader?.close());

  before(async () => {
    needProgram("openssl");
    const start = 'cd examples/processor; export NODE_OPTIONS=--conditions=source PATH="$PWD/bin:$PATH"';
    const inside = (command: readonly string[]) => command.map((word) => word.replace("\n", `\n${start}\n`));
    reader = await openReaderOnFreePorts({ inside });
    const project = path.join(reader.folder, "examples/processor");
    await mkdir(path.join(project, "bin"));
    const script = `#!/bin/sh\nNODE_OPTIONS= exec ${[process.execPath, ...gatewrightMain].join(" ")} "$@" --drain-seconds=0\n`;
    await writeFile(path.join(project, "bin/gatewright"), script, { mode: 0o755 });
    const app = await readFile(path.join(project, "webhooks.ts"), "utf8");
    origin = `http://localhost:${/Listener\.http\(\{ port: (\d+)/.exec(app)?.[1]}`;
  });

  it("runs the example and its test, word for word", async () => {
    const blocks = await blocksIn("docs/guides/typescript-filter.md");
    await reader?.follow(...blocks.filter(({ marks }) => !marks.includes("setup") && !marks.includes("cluster")));
  });

  const signed = (body: string, secret = "secret") => ({
    "x-hub-signature-256": `sha256=${createHmac("sha256", secret).update(body).digest("hex")}`,
  });

  it("checks bodies up to its limit, and replaces a forged header", async () => {
    const send = async (body: string, secret?: string) => {
      const headers = { ...signed(body, secret), "x-verified-sender": "nobody" };
      const response = await fetch(`${origin}/hook`, { method: "POST", headers, body });
      return [response.status, (await response.text()) === `from github: ${body}\n`];
    };
    for (const body of ["", "x".repeat(1_000_000)]) {
      assert.deepEqual(await send(body), [200, true]);
      assert.deepEqual(await send(body, "guess"), [401, false]);
    }
    assert.deepEqual(await send("x".repeat(1_100_000)), [413, false]);
  });

  it("checks a request with trailers, also one without a body", async () => {
    const session = connect(origin);
    const send = async (body: string, secret?: string) => {
      const headers = { ":method": "POST", ":path": "/hook", ...signed(body, secret) };
      const stream = session.request(headers, { waitForTrailers: true }).resume();
      stream.on("wantTrailers", () => stream.sendTrailers({ last: "1" })).end(body || undefined);
      return (await once(stream, "response"))[0][":status"];
    };
    try {
      for (const body of ["", "push"]) assert.deepEqual([await send(body), await send(body, "guess")], [200, 401]);
    } finally {
      session.destroy();
    }
  });

  it("ends a request for which the processor has no answer", async () => {
    const session = connect(origin);
    try {
      // The processor waits for the end of the body, which never comes.
      const stream = session.request({ ":method": "POST", ":path": "/hook", ...signed("") }).resume();
      assert.equal((await once(stream, "response"))[0][":status"], 408);
    } finally {
      session.destroy();
    }
  });

  it("refuses an upgrade", async () => {
    const options = ["-X", "POST", "-H", "connection: upgrade", "-H", "upgrade: websocket"];
    const { stdout } = await runCommand(["curl", "-s", "-w", "%{http_code}", ...options, `${origin}/hook`]);
    assert.match(stdout, /400$/);
  });
});
