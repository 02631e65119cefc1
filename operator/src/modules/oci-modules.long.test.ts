import assert from "node:assert/strict";
import { readdir, readFile, rm, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { gunzipSync, gzipSync, zstdCompressSync } from "node:zlib";
import { buildModule, forArm64, type NativeModule, sha256Of } from "../../../test/support/native-module.ts";
import { packLayer, pushImage, pushIndex, type TestImage } from "../../../test/support/push-image.ts";
import { type Registry, startRegistry } from "../../../test/support/registry.ts";
import { temporaryFolder } from "../../../test/support/temporary-folder.ts";
import { Sensitive, silentLogger } from "../core/lib/index.ts";
import { createModuleStore, type RunningModuleStore } from "./create-store.ts";
import type { ModulePolicy, ModuleRequest, ModuleState } from "./types.ts";

const annotation = "io.envoyproxy.envoy.version";
const basePolicy: ModulePolicy = {
  delivery: "Mirror",
  enforceEnvoyVersion: true,
  maxBytes: 64 * 1024 * 1024,
  envoyVersion: "1.40",
};

describe("Modules in a registry with TLS and passwords", function () {
  let registry: Registry;
  let module: NativeModule;
  let policy: ModulePolicy;
  let folder: string;
  let store: RunningModuleStore;
  let repositories = 0;

  before(async () => {
    module = await buildModule();
    registry = await startRegistry();
    policy = { ...basePolicy, fetch: { caCertificates: registry.authority } };
  });
  after(() => registry?.remove());
  beforeEach(async () => {
    folder = temporaryFolder("modules");
    store = open();
  });
  afterEach(() => store.close());

  const open = (architecture = "amd64"): RunningModuleStore =>
    createModuleStore({
      logger: silentLogger,
      cacheFolder: join(folder, "cache"),
      architecture,
      allowsLoopback: true,
    });

  /** A new process without a cache. */
  async function forget(architecture?: string): Promise<void> {
    await store.close();
    await rm(join(folder, "cache"), { recursive: true });
    store = open(architecture);
  }

  const request = (url: string, more: Partial<ModuleRequest> = {}): ModuleRequest => ({
    kind: "native",
    use: "http",
    url,
    sha256: module.sha256,
    pullSecret: new Sensitive(registry.dockerConfig),
    requester: "TrafficExtension gatewright-system/test",
    ...more,
  });

  /** Waits for the result of a request. */
  async function outcome(wanted: ModuleRequest, rules: Partial<ModulePolicy> = {}): Promise<ModuleState> {
    const settled = new Promise<ModuleState>((resolve) => {
      store.onChange(() => {
        const state = store.state("test");
        if (state !== undefined && state.kind !== "pending") resolve(state);
      });
    });
    store.want(new Map([["test", { request: wanted, policy: { ...policy, ...rules } }]]));
    const now = store.state("test");
    return now?.kind === "ready" ? now : settled;
  }

  /** `reason: message`, or the file's hash. */
  async function summary(...args: Parameters<typeof outcome>): Promise<string> {
    const state = await outcome(...args);
    if (state.kind === "failed") return `${state.reason}: ${state.message}`;
    assert.ok(state.kind === "ready" && state.source.kind === "file");
    assert.equal(sha256Of(await readFile(state.source.path)), state.sha256);
    return state.sha256;
  }

  const newRepository = (): string => `team/module-${repositories++}`;

  async function push(image: TestImage): Promise<string> {
    const repository = newRepository();
    await pushImage(registry, repository, "v1", image);
    return `oci://${registry.host}/${repository}:v1`;
  }

  const lib = (): TestImage["layers"] => [{ files: { "lib/libhello.so": module.bytes } }];
  const annotated = { annotations: { [annotation]: "1.40" } };

  describe("are found", () => {
    const images: Readonly<Record<string, () => TestImage | Promise<TestImage>>> = {
      "with the version as an annotation": () => ({ layers: lib(), ...annotated }),
      "with the version as a label": () => ({ layers: lib(), labels: { [annotation]: "1.39" } }),
      "with Docker's media types": () => ({ layers: lib(), isDocker: true, labels: { [annotation]: "1.40" } }),
      "in the first of several layers, with a manifest as Built on Envoy has it": async () => ({
        layers: [
          { files: { "./libhello.so": (await buildModule("http", { ABI: "v0.9.0" })).bytes } },
          { files: { "./libhello.so": module.bytes } },
          { files: { "manifest.yaml": "name: hello\nminEnvoyVersion: 1.38.0\ntype: rust\n" } },
        ],
      }),
      "with nothing but the ABI's version in the file": () => ({ layers: lib() }),
      "in a layer with zstd": async () => ({
        layers: [
          {
            files: {},
            mediaType: "application/vnd.oci.image.layer.v1.tar+zstd",
            bytes: zstdCompressSync(await packLayer({ "a.so": module.bytes })),
          },
        ],
      }),
      "as a layer of its own, without an archive": () => ({
        layers: [{ files: {}, mediaType: "application/vnd.oci.image.layer.v1.tar", bytes: module.bytes }],
      }),
      "in a layer with several zstd frames, as zstd:chunked has them": async () => {
        const archive = gunzipSync(await packLayer({ "a.so": module.bytes }));
        const skippable = Buffer.from("502a4d1802000000abcd", "hex");
        const frames = [archive.subarray(0, 512), archive.subarray(512)].map((part) => zstdCompressSync(part));
        return { layers: [{ files: {}, bytes: Buffer.concat([skippable, ...frames, skippable]) }] };
      },
      "in a layer with several gzip members, as eStargz has them": async () => {
        const archive = gunzipSync(await packLayer({ "a.so": module.bytes }));
        const members = [archive.subarray(0, 512), archive.subarray(512)].map((part) => gzipSync(part));
        return { layers: [{ files: {}, bytes: Buffer.concat(members) }] };
      },
      "before other files of an artifact": () => ({
        layers: [module.bytes, forArm64(module.bytes), Buffer.from("# README")].map((bytes) => ({ files: {}, bytes })),
      }),
      "among others, by its hash": () => ({
        layers: [{ files: { "lib/a.so": "a", "lib/b.so": module.bytes, "lib/libc.so": "->/lib/libc.so.6" } }],
      }),
    };
    for (const [how, image] of Object.entries(images))
      it(how, async () => {
        assert.equal(await summary(request(await push(await image()))), module.sha256);
      });

    it("as the only module among empty layers, whiteouts and configuration", async () => {
      const plugin = Buffer.from("0061736d01000000", "hex");
      const rest = [
        { files: {} },
        { files: { ".wh.old.wasm": "", "._a.wasm": "x" } },
        { files: {}, bytes: Buffer.from("{}") },
      ];
      for (const layer of [{ files: { "a.wasm": plugin } }, { files: {}, bytes: plugin }]) {
        const { sha256: _, ...unpinned } = request(await push({ layers: [layer, ...rest] }), { kind: "wasm" });
        assert.equal(await summary(unpinned), sha256Of(plugin));
      }
    });

    it("by the digest of the image or of the index, down to the file", async () => {
      const repository = newRepository();
      const arm = await pushImage(registry, repository, "arm", {
        layers: [{ files: { "x.so": "arm" } }],
        architecture: "arm64",
      });
      const amd = await pushImage(registry, repository, "amd", { layers: lib() });
      const attestation = await pushImage(registry, repository, "proof", {
        layers: [{ files: { "in-toto.json": "{}" } }],
      });
      const index = await pushIndex(registry, repository, "v1.40", [
        {
          ...attestation,
          platform: { os: "unknown", architecture: "unknown" },
          annotations: { "vnd.docker.reference.type": "attestation-manifest" },
        },
        { ...arm, platform: { os: "linux", architecture: "arm64", variant: "v8" } },
        { ...amd, platform: { os: "linux", architecture: "amd64" }, annotations: { [annotation]: "1.40" } },
      ]);
      const url = `${registry.host}/${repository}:v{ENVOY_VERSION}`;
      for (const digest of [index.digest, amd.digest])
        assert.equal(await summary(request(url, { sha256: digest.slice(7) })), module.sha256);
      assert.match(
        await summary(request(url, { sha256: arm.digest.slice(7) })),
        /^ChecksumMismatch: the module has the sha256/,
      );
      await forget("riscv64");
      assert.match(
        await summary(request(url, { sha256: index.digest.slice(7) })),
        /^IncompatiblePlatform: .* has no build for linux\/riscv64, only for linux\/arm64, linux\/amd64$/,
      );
    });
  });

  describe("are refused", () => {
    const refusals: Readonly<Record<string, readonly [RegExp, () => Promise<TestImage>, Partial<ModulePolicy>?]>> = {
      "with another hash": [
        /^ChecksumMismatch: the module has the sha256 [a-f0-9]{64}, not /,
        async () => ({ layers: [{ files: { "a.so": "other" } }] }),
      ],
      "for an older Envoy": [
        /^IncompatibleVersion: the module requires Envoy 1.38 to 1.39, but the proxy runs 1.40$/,
        async () => ({ layers: lib(), annotations: { [annotation]: "1.38" } }),
      ],
      "for a newer Envoy, as the label says": [
        /^IncompatibleVersion: .* 1.41 to 1.42/,
        async () => ({ layers: lib(), labels: { [annotation]: "1.41" } }),
      ],
      "on a later Envoy, although the manifest states only a minimum": [
        /^IncompatibleVersion: the module requires Envoy 1.38 to 1.41, but the proxy runs 1.42$/,
        async () => ({ layers: [...lib(), { files: { "manifest.yaml": "minEnvoyVersion: 1.38.0" } }] }),
        { envoyVersion: "1.42" },
      ],
      "for another processor": [
        /^IncompatiblePlatform: .* is for linux\/arm64, not linux\/amd64$/,
        async () => ({ layers: lib(), architecture: "arm64" }),
      ],
      "without a module": [
        /^InvalidModule: it has no .so file$/,
        async () => ({ layers: [{ files: { "README.md": "hello" } }] }),
      ],
      "that are links": [
        /^InvalidModule: it has no .so file$/,
        async () => ({ layers: [{ files: { "a.so": "->/etc/passwd" } }] }),
      ],
      "that unpack to more than is allowed": [
        /^TooLarge: the module has more than 1000000 bytes when it is unpacked$/,
        async () => ({
          layers: [
            {
              files: {},
              bytes: gzipSync(Buffer.alloc(50_000_000)),
              mediaType: "application/vnd.oci.image.layer.v1.tar+gzip",
            },
          ],
        }),
        { maxBytes: 1_000_000 },
      ],
      "that are larger than is allowed": [
        /^TooLarge: .* has more than 1000 bytes$/,
        async () => ({ layers: lib() }),
        { maxBytes: 1_000 },
      ],
    };
    for (const [what, [expected, image, rules]] of Object.entries(refusals))
      it(what, async () => {
        assert.match(await summary(request(await push(await image())), rules), expected);
      });

    it("before a large download, if the image's metadata suffices", async () => {
      const url = await push({ layers: lib(), annotations: { [annotation]: "1.20" } });
      await summary(request(url));
      const repository = url.slice(url.indexOf("/team/") + 1, -3);
      assert.deepEqual(
        registry.requests().filter((path) => path.includes(`${repository}/blobs`)),
        [],
      );
    });

    it("except for a version mismatch, if versions are not enforced", async () => {
      const url = await push({ layers: lib(), annotations: { [annotation]: "1.20" } });
      const state = await outcome(request(url), { enforceEnvoyVersion: false });
      assert.ok(state.kind === "ready");
      assert.match(state.warning ?? "", /requires Envoy 1.20 to 1.21.*not enforced/);
    });
  });

  it("are the file that the request means, whichever file of the image others have asked for", async () => {
    const [plugin, other] = [Buffer.from("\0asm\x01\0\0\0plugin"), Buffer.from("\0asm\x01\0\0\0other")];
    const layers = [{ files: { "plugin.wasm": plugin, "other.wasm": other, "a.so": module.bytes } }];
    const repository = newRepository();
    const { digest } = await pushImage(registry, repository, "v1", { layers });
    const url = `${registry.host}/${repository}:v1`;
    const { sha256: _, ...unpinned } = request(url, { kind: "wasm", pullPolicy: "Always" });
    assert.equal(await summary({ ...unpinned, sha256: sha256Of(other) }), sha256Of(other));
    assert.equal(await summary(unpinned), sha256Of(plugin));
    assert.equal(await summary(request(url, { sha256: digest.slice(7) })), module.sha256);
    const { ino } = await stat(join(folder, "cache", `${sha256Of(plugin)}.wasm`));
    assert.equal(await summary({ ...unpinned, revision: "2" }), sha256Of(plugin));
    assert.equal((await stat(join(folder, "cache", `${sha256Of(plugin)}.wasm`))).ino, ino, "it is unpacked once");
  });

  it("need the right password", async () => {
    const url = await push({ layers: lib() });
    const auth = (password: string) =>
      new Sensitive(
        JSON.stringify({ auths: { [registry.host]: { auth: Buffer.from(`puller:${password}`).toString("base64") } } }),
      );
    assert.equal(await summary(request(url, { pullSecret: auth("open-sesame") })), module.sha256);
    await forget();
    assert.match(
      await summary(request(url, { pullSecret: auth("wrong") })),
      /^Unauthorized: .*HTTP 401\): authentication required$/,
    );
    assert.match(
      await summary(request(url, { pullSecret: new Sensitive(`{"auths": {}}`) })),
      /^Unauthorized: .*there are none for it$/,
    );
    assert.match(
      await summary(request(url, { pullSecret: new Sensitive("null") })),
      /^Unauthorized: the pull secret cannot be used/,
    );
  });

  it("survive a registry outage and a restart, and are hashed again", async () => {
    const url = await push({ layers: lib() });
    assert.equal(await summary(request(url)), module.sha256);
    await store.close();
    await registry.stop();
    try {
      store = open();
      assert.equal(await summary(request(url)), module.sha256);
      assert.deepEqual(store.counters, { hits: 1, fetches: 0, fetchSeconds: 0, results: new Map() });
      await store.close();
      await writeFile(join(folder, "cache", `${module.sha256}.so`), "something else");
      store = open();
    } finally {
      await registry.start();
    }
    assert.equal(await summary(request(url)), module.sha256);
    assert.equal(store.counters.fetches, 1);
    await store.cache.purge(new Set([module.sha256]), -1_000);
    assert.ok((await readdir(join(folder, "cache"))).includes(`${module.sha256}.so`));
    await store.cache.purge(new Set(), -1_000);
    assert.deepEqual(await readdir(join(folder, "cache")), []);
  });

  it("keep the previous build until the next is ready", async () => {
    const next = await buildModule("http", { GREETING: "good day" });
    const [first, second] = [
      await push({ layers: lib() }),
      await push({ layers: [{ files: { "a.so": next.bytes } }] }),
    ];
    const want = (wanted: ModuleRequest, settings: string) =>
      store.want(new Map([["test", { request: wanted, policy, settings }]]));
    await outcome(request(first));
    want(request(first), "one");
    const before = store.state("test");
    assert.ok(before?.kind === "ready" && before.settings === "one");
    want(request(second, { sha256: "0".repeat(64) }), "two");
    assert.deepEqual(store.state("test"), { kind: "pending", previous: before });
    assert.match(await summary(request(second, { sha256: "0".repeat(64) })), /^ChecksumMismatch/);
    const failed = store.state("test");
    assert.ok(failed?.kind === "failed");
    assert.deepEqual(failed.previous, before);
    assert.equal(await summary(request(second, { sha256: next.sha256 })), next.sha256);
  });
});
