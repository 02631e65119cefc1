// Bodies, upgrades and calls that must get through without delay, on a real Envoy.
import assert from "node:assert/strict";
import { EventEmitter, once } from "node:events";
import { createServer, get, type IncomingMessage, type ServerResponse } from "node:http";
import * as http2 from "node:http2";
import { connect, createServer as createTcpServer, type Socket } from "node:net";
import { PassThrough, type Transform } from "node:stream";
import { createBrotliDecompress, createGunzip, createZstdDecompress } from "node:zlib";
import { text } from "node:stream/consumers";
import { to, useCaseGateway } from "../support/case-gateway.ts";
import { guard, httpFilter } from "../support/filters.ts";
import { filterRef } from "../../support/manifest.ts";

const decoders: Readonly<Record<string, () => Transform>> = {
  br: createBrotliDecompress,
  gzip: createGunzip,
  zstd: createZstdDecompress,
  none: () => new PassThrough(),
};

function frame(type: number, flags: number, stream: number, payload: Uint8Array = Buffer.alloc(0)): Buffer {
  const head = Buffer.from([0, 0, 0, type, flags, 0, 0, 0, stream]);
  head.writeUIntBE(payload.length, 0, 3);
  return Buffer.concat([head, payload]);
}

/** Uploads over HTTP/2, and counts how often the client has to wait for the server's flow control. */
async function countRoundTrips(socket: Socket, host: string, bytes: number): Promise<number> {
  const events = new EventEmitter();
  // Of the connection, and of the stream.
  const windows: [number, number] = [65_535, 65_535];
  let unread = Buffer.alloc(0);
  socket.on("data", (chunk: Buffer) => {
    unread = Buffer.concat([unread, chunk]);
    while (unread.length >= 9 && unread.length >= 9 + unread.readUIntBE(0, 3)) {
      const payload = unread.subarray(9, 9 + unread.readUIntBE(0, 3));
      if (unread[3] === 8) windows[unread[8] === 0 ? 0 : 1] += payload.readUInt32BE();
      for (let at = 0; unread[3] === 4 && at < payload.length; at += 6)
        if (payload.readUInt16BE(at) === 4) windows[1] += payload.readUInt32BE(at + 2) - 65_535;
      if (unread[3] === 4 && unread[4] === 0) socket.write(frame(4, 1, 0));
      unread = unread.subarray(9 + payload.length);
    }
    events.emit("frames");
  });
  // POST, http, / and the authority, in HPACK.
  const headers = Buffer.from([0x83, 0x86, 0x84, 0x01, host.length, ...Buffer.from(host)]);
  socket.write(
    Buffer.concat([Buffer.from("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"), frame(4, 0, 0), frame(1, 4, 1, headers)]),
  );
  let roundTrips = 0;
  for (let left = bytes; left > 0;) {
    if (Math.min(...windows) === 0) roundTrips++;
    while (Math.min(...windows) === 0) await once(events, "frames");
    const size = Math.min(left, 16_384, ...windows);
    socket.write(frame(0, 0, 1, Buffer.alloc(size)));
    windows[0] -= size;
    windows[1] -= size;
    left -= size;
  }
  socket.destroy();
  return roundTrips;
}

/** Speaks HTTP/2 and HTTP/1.1 on one port, and takes upgrades only over HTTP/1.1. Responses name the version. */
function createServerOfBoth(name: string) {
  const second = http2.createServer((_, response) => response.end("2"));
  const first = createServer((_, response) => response.end("1")).on("upgrade", ({ headers }, socket) =>
    socket.end(
      `HTTP/1.1 101 Switching Protocols\r\nconnection: upgrade\r\nupgrade: ${headers.upgrade}\r\nx-backend: ${name}\r\n\r\n`,
    ),
  );
  return createTcpServer((socket) =>
    socket
      .on("error", () => {})
      .once("readable", () => {
        const start = (socket.read() ?? Buffer.alloc(0)) as Buffer;
        socket.unshift(start);
        (start.toString().startsWith("PRI") ? second : first).emit("connection", socket);
      }),
  );
}

describe("streams", function () {
  this.timeout(120_000);
  const { add, ask, backend, filter, ports, route } = useCaseGateway(["compressor", "rbac"]);

  it("uploads 5 MB over HTTP/2 in at most 4 round trips", async () => {
    const roundTrips = await countRoundTrips(connect(ports.http, "127.0.0.1"), "app.example", 5_000_000);
    assert.ok(roundTrips > 0 && roundTrips <= 4, `${roundTrips} round trips`);
  });

  for (const name of ["both", "twin", "guarded"]) backend(name, createServerOfBoth(name), "kubernetes.io/h2c");
  describe("an upgrade to a port with h2c", () => {
    const shake = async (name: string, upgrade: string, more = {}) => {
      const headers = { host: `${name}.example`, connection: "upgrade", upgrade, ...more };
      const sent = get({ host: "127.0.0.1", port: ports.http, headers, agent: false });
      const [response] = (await Promise.race([once(sent, "upgrade"), once(sent, "response")])) as [IncomingMessage];
      response.socket.destroy();
      return response;
    };
    const backendRefs = ["both", "guarded"].map((name) => ({ name, port: 80 }));
    add(httpFilter("key", guard("x-key"), { targets: ["guarded"] }));
    route("both", [to("both")]);
    route("guarded", [to("guarded")]);
    route("weighted", [{ backendRefs }]);
    route("retried", [{ retry: { codes: [503] }, ...to("both") }]);
    route("session", [{ sessionPersistence: { type: "Cookie", cookie: {} }, ...to("both") }]);
    for (const name of ["both", "guarded", "weighted", "retried", "session"])
      it(`uses HTTP/1.1, while other requests use HTTP/2: ${name}`, async () => {
        const headers = { "x-key": "1" };
        for (const upgrade of ["websocket", "SPDY/3.1"])
          assert.equal((await shake(name, upgrade, headers)).statusCode, 101);
        assert.equal((await ask(name, "/", { headers })).body, "2");
      });

    route("sticky", [
      {
        sessionPersistence: { type: "Cookie", cookie: {} },
        backendRefs: ["both", "twin"].map((name) => ({ name, port: 80 })),
      },
    ]);
    it("stays in its session", async () => {
      const { headers } = await shake("sticky", "websocket");
      const cookie = headers["set-cookie"]?.[0]?.split(";")[0] ?? assert.fail("no cookie");
      for (let count = 0; count < 10; count++)
        assert.equal((await shake("sticky", "websocket", { cookie })).headers["x-backend"], headers["x-backend"]);
    });

    const onlyHttp2 = ["second", "third"].map((name) => {
      const server = http2
        .createServer({ settings: { enableConnectProtocol: true } })
        .on("stream", (stream: http2.ServerHttp2Stream) => {
          stream.on("error", () => {}).respond({ "x-backend": name });
          stream.end();
        });
      backend(name, server, "kubernetes.io/h2c");
      return { name, port: 80 };
    });
    const changed = onlyHttp2.map((ref) => ({ ...ref, filters: [filterRef("own-key")] }));
    add(httpFilter("own-key", guard("x-key")));
    const byCookie = { type: "Cookie", cookie: { name: "s" } };
    route("only-one", [{ sessionPersistence: byCookie, ...to("second") }]);
    route("only-cookie", [{ sessionPersistence: byCookie, backendRefs: onlyHttp2 }]);
    route("only-filtered", [{ sessionPersistence: byCookie, backendRefs: changed }]);
    route("only-header", [{ sessionPersistence: { type: "Header", header: { name: "x-s" } }, backendRefs: onlyHttp2 }]);
    for (const name of ["only-one", "only-cookie", "only-filtered", "only-header"])
      it(`reaches a backend that speaks only HTTP/2, in its session: ${name}`, async () => {
        const key = { "x-key": "1" };
        // A session begins with an ordinary request, or with the upgrade.
        for (const { headers } of [await ask(name, "/", { headers: key }), await shake(name, "websocket", key)]) {
          const cookie = `other=1; ${String(headers["set-cookie"]).split(";")[0]}`;
          for (let count = 0; count < 6; count++) {
            const answer = await shake(name, "websocket", { ...key, cookie, "x-s": String(headers["x-s"]) });
            assert.deepEqual([answer.statusCode, answer.headers["x-backend"]], [101, headers["x-backend"]]);
          }
        }
        for (const garbage of ["", "?", "AA==", btoa("127.0.0.1:1"), btoa("\n\v127.0.0.1:1")])
          assert.equal(
            (await shake(name, "websocket", { ...key, cookie: `s=${garbage}`, "x-s": garbage })).statusCode,
            101,
          );
      });

    it("must pass the guards of the Service", async () =>
      assert.equal((await shake("guarded", "websocket")).statusCode, 403));
  });

  describe("an HTTPRoute and a GRPCRoute without matches", () => {
    // Names decide between routes of the same age.
    for (const [host, http, grpc] of [
      ["http-first", "a", "b"],
      ["grpc-first", "d", "c"],
      ["same-name", "e", "e"],
    ] as const) {
      const spec = { hostnames: [`${host}.example`] };
      route(http, [to("app")], spec);
      route(grpc, [to("both")], spec, "GRPCRoute");
      it(`share a host by the content type: ${host}`, async () => {
        const session = http2.connect(`http://127.0.0.1:${ports.http}`);
        const isCall = async (type: string) => {
          const headers = {
            ":method": "POST",
            ":authority": `${host}.example`,
            ":path": "/a.B/C",
            "content-type": type,
          };
          return (await text(session.request(headers).end())) === "2";
        };
        const types = ["application/grpc", "application/grpc+proto", "application/grpc-web", "application/json"];
        assert.deepEqual(await Promise.all(types.map(isCall)).finally(() => session.destroy()), [
          true,
          true,
          false,
          false,
        ]);
        assert.equal((await ask(host)).echo?.backend, "app");
      });
    }

    route("alone", [to("both")], {}, "GRPCRoute");
    it("leave all requests to a GRPCRoute that is alone", async () => assert.equal((await ask("alone")).body, "2"));
  });

  describe("a response of unknown length", () => {
    let open: ServerResponse;
    backend(
      "pieces",
      createServer((_, response) => void (open = response.writeHead(200, { "content-type": "text/html" })).write("1")),
    );
    for (const algorithm of ["Gzip", "Brotli", "Zstd"]) filter(algorithm.toLowerCase(), { compression: { algorithm } });
    const typedConfig = { "@type": "type.googleapis.com/envoy.extensions.compression.zstd.compressor.v3.Zstd" };
    const opaque = {
      compressorLibrary: { name: "zstd", typedConfig },
      responseDirectionConfig: { commonConfig: { minContentLength: 0 } },
    };
    add(httpFilter("opaque", ["compressor", "Compressor", opaque]));

    for (const [expected, ...names] of [
      ["none", "zstd"],
      ["none", "opaque"],
      ["gzip", "gzip", "zstd"],
      ["br", "brotli", "zstd"],
      ["br", "zstd", "gzip", "brotli"],
    ] as const) {
      const name = names.join("-");
      route(name, [{ filters: names.map(filterRef), ...to("pieces") }]);
      it(`arrives piece by piece through ${names.join(", ")}`, async function () {
        this.timeout(10_000);
        const headers = { host: `${name}.example`, "accept-encoding": "gzip, deflate, br, zstd" };
        const sent = get({ host: "127.0.0.1", port: ports.http, headers, agent: false });
        const [response] = (await once(sent, "response")) as [IncomingMessage];
        assert.equal(response.headers["content-encoding"] ?? "none", expected);
        const pieces = response.pipe(decoders[expected]?.() ?? assert.fail())[Symbol.asyncIterator]();
        assert.equal(String((await pieces.next()).value), "1");
        open.end("2");
        assert.equal(String((await pieces.next()).value), "2");
        assert.equal((await pieces.next()).done, true);
      });
    }
  });
});
