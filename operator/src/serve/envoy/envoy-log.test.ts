import assert from "node:assert/strict";
import { Readable } from "node:stream";
import { once } from "node:events";
import { createLogger } from "../../core/lib/index.ts";
import { forwardLog } from "./envoy-log.ts";

describe("forwardLog()", () => {
  let readTail: () => string;

  async function said(...lines: readonly string[]): Promise<readonly string[]> {
    const written: string[] = [];
    const logger = createLogger({
      level: "info",
      format: "text",
      write: (line) => written.push(line.slice(9).trimEnd()),
    });
    const stream = Readable.from(lines.map((line) => `${line}\n`));
    readTail = forwardLog(stream, logger);
    await once(stream, "close");
    return written;
  }

  it("forwards warnings and errors", async () => {
    assert.deepEqual(await said("[info][main] starting", "[warning][main] hm", "[error][main] no"), [
      "WARN  envoy: hm  (component=main)",
      "ERROR envoy: no  (component=main)",
    ]);
  });

  it("hides warnings that users cannot do anything about", async () => {
    const field = String.raw`field \'envoy.extensions.filters.udp.udp_proxy.v3.UdpProxyConfig.matcher\'`;
    assert.deepEqual(await said(`[warning][misc] ${field} is marked as work-in-progress. Do not use it.`), []);
    for (const text of [
      String.raw`field \'envoy.extensions.tracers.opentelemetry.samplers.v3.CELSamplerConfig.expression\' is`,
      String.raw`message \'xds.type.v3.CelExpression\' is contained in proto file \'xds/type/v3/cel.proto\'`,
    ])
      assert.deepEqual(await said(`[warning][misc] ${text} marked as work-in-progress.`), []);
    for (const name of ["api_key_auth/v3/api_key_auth", "cache_v2/v3/cache", "maxmind/v3/maxmind"]) {
      const file = String.raw`proto file \'envoy/extensions/filters/http/${name}.proto\'`;
      assert.deepEqual(await said(`[warning][misc] message is contained in ${file} marked as work-in-progress.`), []);
    }
  });

  it("hides the error by which Envoy tells its processor", async () => {
    const linker = "/lib/ld-linux-aarch64.so.1";
    const error = `Unable to load dynamic module ${linker}: ${linker}: cannot open shared object file`;
    assert.deepEqual(await said(`[error][dynamic_modules] ${error}`), []);
  });

  it("hides the errors that any client can cause with a large body", async () => {
    const lines = await said(
      "[error][http] content length exceeds maximum (20 > 16), client: 127.0.0.1:40454, target: /body",
      "[error][http] request size exceeds maximum (17 > 16), client: 127.0.0.1:40490, target: /body",
    );
    assert.deepEqual(lines, []);
  });

  it("keeps the backtrace of a crash, and nothing of the request that Envoy dumps after it", async () => {
    const crash = [
      "panic: from the module",
      "[critical][backtrace] Caught Segmentation fault, suspect faulting address 0x0",
      "[critical][backtrace] #1: envoy_dynamic_module_on_http_filter_response_headers [0x1]",
    ];
    const dump = ["ActiveStream 0x1, stream_id_: 1", "  ':path', '/pay?token=SECRET'", "[error][http] SECRET"];
    const lines = await said(...crash, ...dump, `  'cookie', '${"Caught SECRET ".repeat(5_000)}'`);
    assert.equal(lines.length, crash.length);
    assert.doesNotMatch(lines.join(), /SECRET/);
    assert.equal(readTail(), `${crash.join("\n")}\n`);
  });
});
