// Over HTTP/2, a backend may end a response without a body in a later frame than its headers. Envoy 1.40 then
// compresses nothing into some bytes: https://github.com/envoyproxy/envoy/pull/48604
import assert from "node:assert/strict";
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { text } from "node:stream/consumers";
import { httpFilter } from "../../support/backend-objects.ts";
import { filterRef } from "../../support/manifest.ts";
import { type BackendGateway, route, startBackendGateway } from "../support/backend-gateway.ts";
import { service } from "../support/manifests.ts";

const frameTypes = { data: 0, headers: 1, settings: 4 };
const [endStream, ack, endHeaders] = [1, 1, 4];

function frame(type: number, flags: number, stream: number, payload = ""): Buffer {
  const head = Buffer.from([0, 0, payload.length, type, flags, 0, 0, 0, 0]);
  head.writeUInt32BE(stream, 5);
  return Buffer.concat([head, Buffer.from(payload)]);
}

const literal = (name: string, value: string) =>
  `\0${[name, value].map((each) => String.fromCodePoint(each.length) + each).join("")}`;

describe("compression of a response that may have no body", function () {
  this.timeout(120_000);
  let gateway: BackendGateway;
  let [status, body] = ["200", ""];
  const sockets: Socket[] = [];

  // Node's server would end such a response with its headers.
  const backend = createServer((socket) => {
    let [pending, start] = [Buffer.alloc(0), "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".length];
    sockets.push(socket.on("error", () => undefined));
    socket.write(Buffer.concat([frame(frameTypes.settings, 0, 0), frame(frameTypes.settings, ack, 0)]));
    socket.on("data", (chunk: Buffer) => {
      pending = Buffer.concat([pending, chunk]);
      for (; start + 9 <= pending.length; start += 9 + pending.readUIntBE(start, 3)) {
        if (pending[start + 3] !== frameTypes.headers) continue;
        const stream = pending.readUInt32BE(start + 5);
        const headers = literal(":status", status) + literal("content-type", "text/html");
        socket.write(frame(frameTypes.headers, endHeaders, stream, headers));
        socket.write(frame(frameTypes.data, endStream, stream, body));
      }
    });
  });

  before(async () => {
    await once(backend.listen(0, "127.0.0.1"), "listening");
    gateway = await startBackendGateway();
    await gateway.apply(
      service("app", [backend.address() as AddressInfo]).replace("port: 80", "$&, appProtocol: kubernetes.io/h2c"),
      httpFilter("gzip", { compression: {} }),
      route("app", { filters: [filterRef("gzip")] }),
    );
    await gateway.says("app", 200);
  });
  after(async () => {
    await gateway?.close();
    backend.close();
    for (const socket of sockets) socket.destroy();
  });

  /** All that Envoy sends. A client would take further bytes for the start of the next response. */
  async function ask(method: string) {
    const { port, host } = gateway.at("app");
    const socket = connect(port, "127.0.0.1");
    socket.write(`${method} / HTTP/1.1\r\nhost: ${host}\r\naccept-encoding: gzip\r\nconnection: close\r\n\r\n`);
    const [head = "", ...rest] = (await text(socket)).split("\r\n\r\n");
    return { head, rest: rest.join("") };
  }

  for (const [method, code] of [
    ["GET", "204"],
    ["GET", "304"],
    ["HEAD", "200"],
  ] as const)
    it(`adds none to ${code} for ${method}`, async () => {
      [status, body] = [code, ""];
      const { head, rest } = await ask(method);
      assert.deepEqual([head.split(" ")[1], rest], [code, ""]);
      if (code !== "204") assert.match(head, /^vary: Accept-Encoding/m);
    });

  it("still compresses a body of unknown length", async () => {
    [status, body] = ["200", "some text"];
    const { head, rest } = await ask("GET");
    assert.match(head, /^content-encoding: gzip/m);
    assert.ok(rest.length > 20);
  });
});
