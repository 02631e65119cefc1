import assert from "node:assert/strict";
import crypto from "node:crypto";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { readdir, writeFile } from "node:fs/promises";
import { createServer, type Server, type ServerResponse } from "node:http";
import { syncBuiltinESMExports } from "node:module";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { mock } from "node:test";
import { gunzipSync, gzipSync } from "node:zlib";
import { buildModule, type NativeModule, sha256Of } from "../../../test/support/native-module.ts";
import { packLayer } from "../../../test/support/push-image.ts";
import { temporaryFolder } from "../../../test/support/temporary-folder.ts";
import { type Clock, Sensitive, silentLogger, systemClock } from "../core/lib/index.ts";
import { createModuleStore, type RunningModuleStore } from "./create-store.ts";
import type { ModulePolicy, ModuleRequest, WantedModule } from "./types.ts";

const wasm = (name: string): Buffer => Buffer.concat([Buffer.from("0061736d01000000", "hex"), Buffer.from(name)]);

/** Skips the pauses between retries. */
const clock: Clock = { after: (delayMs, action) => systemClock.after(delayMs < 10_000 ? 0 : delayMs, action) };

describe("Modules from HTTP servers and files", () => {
  let module: NativeModule;
  let server: Server;
  let url: string;
  let folder: string;
  let store: RunningModuleStore;
  let requests: number;
  let respond: (response: ServerResponse) => unknown;

  before(async () => {
    module = await buildModule();
  });
  beforeEach(async () => {
    requests = 0;
    serve(module.bytes);
    server = createServer((_, response) => {
      requests++;
      respond(response);
    }).listen(0, "127.0.0.1");
    await once(server, "listening");
    url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/module`;
    folder = temporaryFolder("modules");
    store = createModuleStore({ logger: silentLogger, cacheFolder: folder, allowsLoopback: true, clock });
  });
  afterEach(async () => {
    await store.close();
    server.close().closeAllConnections();
  });

  function serve(bytes: Buffer): void {
    respond = (response) => response.end(bytes);
  }

  const wanted = (request: Partial<ModuleRequest>, policy: Partial<ModulePolicy> = {}): WantedModule => ({
    request: {
      kind: "native",
      use: "http",
      url,
      requester: "test",
      ...(request.kind !== "wasm" && { sha256: module.sha256 }),
      ...request,
    },
    policy: { delivery: "Mirror", enforceEnvoyVersion: true, maxBytes: 2 ** 20, envoyVersion: "1.40", ...policy },
  });

  /** The file's hash, or the reason of the failure. */
  function outcome(
    request: Partial<ModuleRequest> = {},
    policy: Partial<ModulePolicy> = {},
    others: readonly (readonly [string, WantedModule])[] = [],
  ): Promise<string> {
    return new Promise((resolve) => {
      const stop = store.onChange(() => {
        const state = store.state("test");
        if (state === undefined || state.kind === "pending") return;
        stop();
        resolve(state.kind === "ready" ? state.sha256 : state.reason);
      });
      store.want(new Map([...others, ["test", wanted(request, policy)]]));
    }).then((result) => {
      store.want(new Map());
      return String(result);
    });
  }

  it("unpacks gzip, tar and both", async () => {
    const archive = await packLayer({ "libmodule.so": module.bytes });
    for (const [index, bytes] of [module.bytes, gzipSync(module.bytes), gunzipSync(archive), archive].entries()) {
      serve(bytes);
      assert.equal(await outcome({ url: `${url}${index}` }), module.sha256);
    }
    assert.equal(requests, 4);
  });

  it("finds the module after other files of any size", async function () {
    this.timeout(120_000);
    const plugin = wasm("a".repeat(100_000));
    for (const size of [0, 14, 20_000]) {
      const archive = await packLayer({ LICENSE: "a".repeat(size), README: "b".repeat(size), "plugin.wasm": plugin });
      for (const bytes of [archive, gunzipSync(archive)]) {
        await writeFile(join(folder, "own"), bytes);
        assert.equal(await outcome({ kind: "wasm", url: `file://${folder}/own` }), sha256Of(plugin));
      }
    }
  });

  for (const [status, reason, attempts] of [
    [500, "FetchFailed", 5],
    [408, "FetchFailed", 5],
    [429, "FetchFailed", 1],
    [501, "FetchFailed", 1],
    [404, "NotFound", 1],
    [403, "Unauthorized", 1],
  ] as const)
    it(`reports ${reason} after ${attempts} × HTTP ${status}`, async () => {
      respond = (response) => response.writeHead(status).end();
      assert.deepEqual([await outcome(), requests], [reason, attempts]);
    });

  it("retries a download that breaks off in the middle", async () => {
    respond = (response) => {
      serve(module.bytes);
      response.write(module.bytes.subarray(0, 100), () => response.destroy());
    };
    assert.deepEqual([await outcome(), requests], [module.sha256, 2]);
  });

  it("sends no request to a blocked address", async () => {
    assert.deepEqual([await outcome({}, { fetch: { blockedCIDRs: ["127.0.0.0/8"] } }), requests], ["Forbidden", 0]);
  });

  it("rejects an HTML page as wasm and caches nothing", async () => {
    serve(Buffer.from("<html>Please log in</html>"));
    assert.equal(await outcome({ kind: "wasm" }), "InvalidModule");
    assert.deepEqual(await readdir(folder), []);
  });

  it("fetches new content under the pull policy Always only", async () => {
    serve(wasm("one"));
    await outcome({ kind: "wasm" });
    serve(wasm("two"));
    assert.equal(await outcome({ kind: "wasm", revision: "2" }), sha256Of(wasm("one")));
    assert.equal(await outcome({ kind: "wasm", revision: "3", pullPolicy: "Always" }), sha256Of(wasm("two")));
  });

  it("does not give a cached module to someone who knows only its URL", async () => {
    serve(wasm("private"));
    await outcome({ kind: "wasm", pullSecret: new Sensitive('{"auths":{}}') });
    respond = (response) => response.writeHead(401).end();
    assert.equal(await outcome({ kind: "wasm" }), "Unauthorized");
  });

  it("applies the current version annotation and size limit to a cached module", async () => {
    assert.equal(await outcome({ builtForEnvoy: "1.39" }), module.sha256);
    assert.equal(await outcome({ builtForEnvoy: "1.38" }), "IncompatibleVersion");
    assert.equal(await outcome({}, { maxBytes: 1024 }), "TooLarge");
  });

  it("hashes a file again although it has a cached copy", async () => {
    const file = join(folder, "own");
    await writeFile(file, module.bytes);
    assert.equal(await outcome({ url: `file://${file}` }), module.sha256);
    await writeFile(file, "!", { flag: "a" });
    assert.equal(await outcome({ url: `file://${file}` }), "ChecksumMismatch");
  });

  it("gets a module while another host hangs", async () => {
    respond = () => undefined;
    await writeFile(join(folder, "own"), module.bytes);
    const hanging = Array.from({ length: 8 }, (_, index) => [`${index}`, wanted({ url: `${url}${index}` })] as const);
    assert.equal(await outcome({ url: `file://${folder}/own` }, {}, hanging), module.sha256);
  });

  it("gets a module while another namespace's downloads from the same host hang", async () => {
    respond = (response) => response.req.url === "/module" && response.end(module.bytes);
    const requester = "TrafficExtension tenant/slow";
    const hanging = [1, 2, 3, 4].map((index) => [`${index}`, wanted({ url: `${url}${index}`, requester })] as const);
    store.want(new Map(hanging));
    while (requests < hanging.length) await once(server, "request");
    assert.equal(await outcome({ requester: "TrafficExtension platform/guard" }, {}, hanging), module.sha256);
  });

  it("gives a download a time limit, and a local file none", async () => {
    await store.close();
    const impatient: Clock = {
      after: (delayMs, action) =>
        delayMs === 10_000 ? (queueMicrotask(action), () => {}) : clock.after(delayMs, action),
    };
    store = createModuleStore({ logger: silentLogger, cacheFolder: folder, allowsLoopback: true, clock: impatient });
    await writeFile(join(folder, "own"), module.bytes);
    assert.deepEqual([await outcome(), await outcome({ url: `file://${folder}/own` })], ["FetchFailed", module.sha256]);
  });

  describe("with a signature", function () {
    this.timeout(120_000);
    const makeKey = () => crypto.generateKeyPairSync("ec", { namedCurve: "P-256" });
    const [ours, theirs] = [makeKey(), makeKey()];
    const signatures = { publicKeys: [ours.publicKey.export({ type: "spki", format: "pem" })] };
    const signatureOf = (bytes: Buffer, { privateKey } = ours) => crypto.sign("sha256", bytes, privateKey);

    async function verdict(bytes: Buffer, signature: string | Buffer): Promise<string> {
      await writeFile(join(folder, "own"), bytes);
      await writeFile(join(folder, "own.sig"), signature);
      return outcome({ kind: "wasm", url: `file://${folder}/own` }, { signatures, maxBytes: 2 ** 22 });
    }

    it("reads it as bytes, and as base64 in lines", async () => {
      const signature = signatureOf(wasm("a"));
      for (const form of [signature, `${signature.toString("base64").replace(/.{64}/, "$&\r\n")}\n`])
        assert.equal(await verdict(wasm("a"), form), sha256Of(wasm("a")));
      assert.equal(await verdict(wasm("b"), signature), "SignatureInvalid");
    });

    it("never hashes a large file in one piece on the main thread", async () => {
      const large = wasm("a".repeat(2 ** 21));
      const expected = [sha256Of(large), "SignatureInvalid"];
      const forms = [ours, theirs].map((pair) => signatureOf(large, pair).toString("base64"));
      const spies = [
        mock.method(crypto, "hash"),
        mock.method(crypto, "verify"),
        mock.method(crypto.Hash.prototype, "update"),
      ];
      syncBuiltinESMExports();
      try {
        for (const [at, form] of forms.entries()) assert.equal(await verdict(large, form), expected[at]);
        const inputs = spies.flatMap((spy) => spy.mock.calls.flatMap((call): unknown[] => call.arguments));
        const longest = Math.max(...inputs.filter((input) => Buffer.isBuffer(input)).map(({ length }) => length));
        assert.ok(longest > 0 && longest < 2 ** 20, `${longest} bytes`);
      } finally {
        for (const spy of spies) spy.mock.restore();
        syncBuiltinESMExports();
      }
    });
  });

  it("purges only modules that are both old and unused", async () => {
    await writeFile(join(folder, "notes.json"), "{}");
    await outcome();
    await store.cache.purge(new Set(), 3_600_000);
    await store.cache.purge(new Set([module.sha256]), -60_000);
    assert.ok(existsSync(join(folder, `${module.sha256}.so`)));
    await store.cache.purge(new Set(), -60_000);
    assert.deepEqual(await readdir(folder), ["notes.json"]);
  });

  it("uses an earlier download after a restart while the source hangs", async () => {
    const request = { kind: "wasm", pullPolicy: "Always" } as const;
    serve(wasm("earlier"));
    await outcome(request);
    await store.close();
    const impatient: Clock = { after: (delayMs, action) => clock.after(delayMs === 10_000 ? 0 : delayMs, action) };
    store = createModuleStore({ logger: silentLogger, cacheFolder: folder, allowsLoopback: true, clock: impatient });
    respond = () => undefined;
    assert.equal(await outcome(request), sha256Of(wasm("earlier")));
  });
});
