// Bodies that must keep flowing, on a real Envoy.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer, get, type IncomingMessage, type ServerResponse } from "node:http";
import { PassThrough, type Transform } from "node:stream";
import { createBrotliDecompress, createGunzip, createZstdDecompress } from "node:zlib";
import { to, useCaseGateway } from "./support/case-gateway.ts";
import { filterRef, httpFilter } from "./support/filters.ts";

const decoders: Readonly<Record<string, () => Transform>> = {
  br: createBrotliDecompress,
  gzip: createGunzip,
  zstd: createZstdDecompress,
  none: () => new PassThrough(),
};

describe("streams", function () {
  this.timeout(120_000);
  const { add, backend, filter, ports, route } = useCaseGateway(["compressor"]);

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
