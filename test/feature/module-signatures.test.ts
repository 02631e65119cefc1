// What the real cosign signs, against the store of modules; and what we sign, against cosign.
import assert from "node:assert/strict";
import { generateKeyPairSync, type KeyObject } from "node:crypto";
import { existsSync } from "node:fs";
import { copyFile, mkdtemp, open, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { gzipSync } from "node:zlib";
import { runCli } from "../../operator/src/commands/cli/index.ts";
import { Sensitive, silentLogger, systemClock } from "../../operator/src/core/lib/index.ts";
import { createModuleStore, type ModuleState, type RunningModuleStore } from "../../operator/src/modules/index.ts";
import type { ModuleRequest, SignaturePolicy } from "../../operator/src/modules/types.ts";
import { temporaryFolder } from "../support/temporary-folder.ts";
import { until } from "../support/wait.ts";
import { captureIo } from "../support/capture-io.ts";
import { type Cosign, findCosign, type KeyPair, type Layout, layouts } from "../support/cosign.ts";
import { startHttpServer } from "../support/http-server.ts";
import { sha256Of } from "../support/native-module.ts";
import { needProgram } from "../support/needs.ts";
import { type PrivateSigstore, startPrivateSigstore } from "../support/private-sigstore.ts";
import { pushImage, pushIndex } from "../support/push-image.ts";
import { type Registry, startRegistry } from "../support/registry.ts";

/** The store reads no more of a plugin than its first bytes. */
const plugin = (name: string) => Buffer.concat([Buffer.from("0061736d01000000", "hex"), Buffer.from(name)]);
const privatePem = (key: KeyObject) => key.export({ type: "pkcs8", format: "pem" });
const trusting = (...keys: readonly KeyPair[]) => ({ publicKeys: keys.map(({ publicKey }) => publicKey) });

describe("Signatures of modules", function () {
  this.timeout(180_000);
  const folder = temporaryFolder("signatures");
  let registry: Registry;
  let cosign: Cosign;
  let ours: KeyPair;
  let theirs: KeyPair;
  let store: RunningModuleStore;
  let caches = 0;
  const at = (name: string) => join(folder, name);

  before(async function () {
    needProgram("cc");
    needProgram("docker-registry");
    this.timeout(900_000);
    registry = await startRegistry();
    cosign = await findCosign(folder, registry);
    [ours, theirs] = [await cosign.makeKey("ours"), await cosign.makeKey("theirs")];
  });
  beforeEach(() => openStore(++caches));
  afterEach(() => store.close());
  after(async () => {
    await registry?.remove();
    if (folder) await rm(folder, { recursive: true });
  });

  /** Retries come at once, and no download is late however slow the machine is. */
  function openStore(cache: number): void {
    const after: typeof systemClock.after = (ms, action) => systemClock.after(ms < 10_000 ? 0 : 3_600_000, action);
    const clock = { ...systemClock, after };
    store = createModuleStore({ logger: silentLogger, cacheFolder: at(`cache-${cache}`), allowsLoopback: true, clock });
  }

  async function restart(): Promise<void> {
    await store.close();
    openStore(caches);
  }

  async function load(url: string, signatures: SignaturePolicy | undefined, more: Partial<ModuleRequest> = {}) {
    const pullSecret = new Sensitive(registry.dockerConfig);
    const request = { kind: "wasm", use: "http", requester: "a test", url, pullSecret, ...more } as const;
    const limits = { delivery: "Mirror", enforceEnvoyVersion: true, maxBytes: 2 ** 20, envoyVersion: "1.40" } as const;
    const policy = { ...limits, fetch: { caCertificates: registry.authority }, signatures };
    store.want(new Map([[url, { request, policy }]]));
    await until(() => store.state(url)?.kind !== "pending", 60_000);
    return store.state(url) ?? assert.fail("it is not wanted");
  }

  const summaryOf = (state: ModuleState) =>
    state.kind === "failed" ? `${state.reason}: ${state.message}` : state.kind;
  const verdict = async (...args: Parameters<typeof load>) => summaryOf(await load(...args));
  const servedBy = (state: ModuleState) => (state.kind === "ready" ? state : state.previous)?.sha256;

  async function push(repository: string, content = repository, tag = "1") {
    const pushed = await pushImage(registry, repository, tag, {
      layers: [{ files: { "plugin.wasm": plugin(content) } }],
    });
    const name = `${registry.host}/${repository}`;
    return { pushed, url: `${name}:${tag}`, pinned: `${name}@${pushed.digest}`, sha256: sha256Of(plugin(content)) };
  }

  const sign = (image: string, key: KeyPair, layout?: Layout) =>
    cosign.run("sign", ...cosign.withKey(key, layout), image);

  /** Gives the second tag what the first one has. */
  async function copyTag(repository: string, from: string, to: string): Promise<void> {
    const tags = join(registry.dataFolder, "docker/registry/v2/repositories", repository, "_manifests/tags");
    const hex = (await readFile(join(tags, from, "current/link"), "utf8")).slice("sha256:".length);
    const body = await readFile(
      join(registry.dataFolder, "docker/registry/v2/blobs/sha256", hex.slice(0, 2), hex, "data"),
    );
    const { mediaType: type } = JSON.parse(body.toString());
    assert.equal((await registry.send("PUT", `/v2/${repository}/manifests/${to}`, { type, body })).status, 201);
  }

  it("asks for no signature without a policy, and downloads no layer of an unsigned image with one", async () => {
    const { url } = await push("unsigned");
    const requests = () => registry.requests().filter((path) => path.startsWith("/v2/unsigned/"));
    assert.match(await verdict(url, trusting(ours)), /^SignatureMissing: .*unsigned:1 \(sha256:\w+\) has no signature/);
    const plain = await push("plain");
    assert.equal(await verdict(plain.url, undefined), "ready");
    await until(() => registry.requests().some((path) => path.startsWith("/v2/plain/blobs/")), 60_000);
    assert.deepEqual(
      requests().filter((path) => path.includes("/blobs/")),
      [],
    );
    assert.deepEqual(
      registry.requests().filter((path) => /^\/v2\/plain\/.*(sha256-|referrers)/.test(path)),
      [],
    );
  });

  for (const layout of layouts)
    describe(`in cosign's layout "${layout}"`, () => {
      const tagOf = ({ digest }: { digest: string }) => `${digest.replace(":", "-")}${layout === "tag" ? ".sig" : ""}`;
      const repository = `team/${layout}`;
      let signed: Awaited<ReturnType<typeof push>>;
      before(async () => {
        signed = await push(repository);
        await sign(signed.pinned, ours, layout);
      });

      it("accepts the key, by tag and by digest, and refuses another", async () => {
        assert.equal(servedBy(await load(signed.url, trusting(theirs, ours))), signed.sha256);
        assert.equal(await verdict(signed.pinned, trusting(ours), { sha256: signed.sha256 }), "ready");
        assert.match(await verdict(signed.url, trusting(theirs)), /^SignatureInvalid: .* by one of publicKeys$/);
      });

      it("refuses the signature of another image", async () => {
        const other = await push(repository, "other", "other");
        await copyTag(repository, tagOf(signed.pushed), tagOf(other.pushed));
        assert.match(await verdict(other.url, trusting(ours)), /^SignatureInvalid: .*a signature is for other content/);
      });

      it("refuses a moved tag and keeps the signed build, also after a restart and with one more key", async () => {
        const url = `${registry.host}/${repository}:latest`;
        await copyTag(repository, "1", "latest");
        assert.equal(await verdict(url, trusting(ours), { revision: "1" }), "ready");
        await push(repository, "moved", "latest");
        for (const step of [() => undefined, restart])
          for (const policy of [trusting(ours), trusting(theirs, ours)]) {
            await step();
            const state = await load(url, policy, { revision: "2" });
            assert.deepEqual([summaryOf(state).split(":")[0], servedBy(state)], ["SignatureMissing", signed.sha256]);
          }
        assert.equal(servedBy(await load(url, trusting(theirs), { revision: "2" })), undefined);
      });

      it("finds each of two signatures", async () => {
        const twice = await push(repository, "twice", "twice");
        for (const key of [ours, theirs]) await sign(twice.pinned, key, layout);
        for (const key of [ours, theirs]) assert.equal(await verdict(twice.url, trusting(key)), "ready");
      });

      it("accepts a signature of the index, or of the image in it", async () => {
        const unsigned = await push(repository, "in an index", "part");
        const whole = await pushIndex(registry, repository, "index", [unsigned.pushed]);
        await sign(`${registry.host}/${repository}@${whole.digest}`, ours, layout);
        await pushIndex(registry, repository, "of-signed", [signed.pushed]);
        for (const tag of ["index", "of-signed"])
          assert.equal(await verdict(`${registry.host}/${repository}:${tag}`, trusting(ours)), "ready");
        assert.match(await verdict(unsigned.url, trusting(ours)), /^SignatureMissing/);
      });
    });

  it("does not take an attestation for a signature", async () => {
    const { url, pinned } = await push("attested");
    await writeFile(at("scan.json"), '{"critical": 12}');
    await cosign.run("attest", ...cosign.withKey(ours), `--predicate=${at("scan.json")}`, "--type=custom", pinned);
    assert.match(await verdict(url, trusting(ours)), /^SignatureInvalid: .*an attestation does not count/);
    await sign(pinned, ours, "tag");
    await restart();
    assert.equal(await verdict(url, trusting(ours)), "ready");
  });

  it("lets a cached module pass only a policy that names its signer, without asking the registry", async () => {
    const [signed, unsigned] = [await push("cached", "signed"), await push("cached", "unsigned", "2")];
    await sign(signed.pinned, ours);
    assert.equal(await verdict(unsigned.url, undefined), "ready");
    assert.equal(servedBy(await load(unsigned.url, trusting(ours))), undefined, "it has served before the policy");
    assert.equal(await verdict(signed.url, trusting(ours)), "ready");
    await registry.stop();
    try {
      await restart();
      assert.equal(await verdict(signed.url, trusting(theirs, ours)), "ready");
      assert.equal(servedBy(await load(signed.url, trusting(theirs))), undefined, "its key was removed");
      assert.equal(await verdict(unsigned.url, undefined), "ready");
      assert.equal(servedBy(await load(unsigned.url, trusting(ours))), undefined);
    } finally {
      await registry.start();
    }
  });

  it("refuses everything if the policy has no usable key", async () => {
    const { url, pinned } = await push("no-key");
    await sign(pinned, ours);
    for (const policy of [{}, { publicKeys: ["nonsense"] }])
      assert.match(await verdict(url, policy), /^SignatureInvalid/);
  });

  describe("of files", () => {
    const signFile = (file: string, key: KeyPair, layout: Layout = "bundle") =>
      cosign.run("sign-blob", ...cosign.withKey(key, layout), `--bundle=${file}.sigstore.json`, file);

    it("reads a bundle of either age, or a bare signature, beside the file", async () => {
      for (const form of ["bundle", "tag", "bare"] as const) {
        const file = at(`${form}.wasm`);
        const url = pathToFileURL(file).href;
        await writeFile(file, plugin(form));
        assert.match(
          await verdict(url, trusting(ours)),
          /^SignatureMissing: .*\.wasm\.sigstore\.json with cosign sign-blob/,
        );
        if (form !== "bare") await signFile(file, ours, form);
        else await cosign.run("sign-blob", ...cosign.withKey(ours, "tag"), `--output-signature=${file}.sig`, file);
        assert.match(await verdict(url, trusting(theirs)), /^SignatureInvalid/);
        assert.equal(await verdict(url, trusting(ours)), "ready");
        await writeFile(file, plugin("replaced"));
        const state = await load(url, trusting(ours), { revision: "2" });
        assert.deepEqual(
          [summaryOf(state).split(":")[0], servedBy(state)],
          ["SignatureInvalid", sha256Of(plugin(form))],
        );
      }
    });

    it("verifies a download as it is stored, and tells a failing server from a missing signature", async () => {
      await writeFile(at("packed.gz"), gzipSync(plugin("packed")));
      await signFile(at("packed.gz"), ours);
      for (const name of ["alone.gz", "garbled.gz"]) await copyFile(at("packed.gz"), at(name));
      await writeFile(at("garbled.gz.sigstore.json"), "<html>Not here</html>");
      let absent = 404;
      const server = await startHttpServer(({ url = "" }, response) => {
        const [path = "", query] = url.split("?");
        if (query !== "token=1" || !existsSync(at(path))) response.writeHead(absent).end();
        else void readFile(at(path)).then((bytes) => response.end(bytes));
      });
      const download = (name: string) =>
        verdict(`http://127.0.0.1:${server.port}/${name}?token=1`, trusting(ours), {
          sha256: sha256Of(plugin("packed")),
        });
      try {
        assert.equal(await download("packed.gz"), "ready");
        assert.match(await download("garbled.gz"), /^SignatureInvalid: .*a signature cannot be read/);
        for (const [status, expected] of [
          [404, /^SignatureMissing: [^?]*$/],
          [403, /^SignatureMissing: .*HTTP 403/],
          [503, /^FetchFailed: its signatures cannot be read: .*HTTP 503/],
        ] as const) {
          absent = status;
          await restart();
          assert.match(await download("alone.gz"), expected);
        }
      } finally {
        server.close();
      }
    });
  });

  describe("without a key", () => {
    const issuer = "https://ci.example";
    const subject = "https://git.example/team/hello/release.yaml@refs/tags/v1";
    let sigstore: PrivateSigstore;
    let stranger: PrivateSigstore;
    before(async () => ([sigstore, stranger] = [await startPrivateSigstore(), await startPrivateSigstore()]));
    afterEach(() => Object.assign(sigstore.offsetsMs, { certificate: 0, log: 0 }));
    after(() => [sigstore, stranger].map((each) => each?.close()));

    const of = (identity: object = { subject }, trustRoot = sigstore.trustRoot) => ({
      identities: [{ issuer, ...identity }],
      trustRoot,
    });
    const edited = (edit: object) => JSON.stringify({ ...JSON.parse(sigstore.trustRoot), ...edit });

    async function pushSigned(name: string, layout: Layout, who = subject, ...options: readonly string[]) {
      const { url, pinned } = await push(`keyless/${name}-${layout}`);
      await cosign.run(
        "sign",
        ...sigstore.as(issuer, who),
        `--new-bundle-format=${layout === "bundle"}`,
        ...options,
        pinned,
      );
      return url;
    }

    it("tells apart the repositories that call one reusable workflow", async () => {
      const [own, other] = ["https://git.example/team/hello", "https://git.example/stranger/hello"];
      const { url, pinned } = await push("keyless/reusable");
      const policy = of({ subject, sourceRepository: own });
      await cosign.run("sign", ...sigstore.as(issuer, subject, other), pinned);
      assert.equal(await verdict(url, of()), "ready");
      assert.match(
        await verdict(url, policy),
        /^SignatureInvalid: .*running in the repository https:..git.example.stranger/,
      );
      await cosign.run("sign", ...sigstore.as(issuer, subject, own), pinned);
      assert.equal(await verdict(url, of({ subjectRegex: ".*", sourceRepository: own })), "ready");
    });

    for (const layout of layouts) {
      it(`accepts only the identity, under its trust root, in the layout "${layout}"`, async () => {
        // The certificate has long expired, as in real life.
        Object.assign(sigstore.offsetsMs, { certificate: -86_400_000, log: -86_400_000 });
        const url = await pushSigned("good", layout);
        assert.equal(await verdict(url, of()), "ready");
        assert.equal(
          await verdict(url, of({ subjectRegex: "https://git\\.example/team/.*@refs/tags/v\\d+" })),
          "ready",
        );
        for (const identity of [
          { subject: subject.slice(0, -1) },
          { subject: subject.replace("git.", "git\\.") },
          { subjectRegex: "https://git\\.example/team/" },
          { subjectRegex: "(" },
          { subject, issuer: "https://ci.example.org" },
        ])
          assert.match(
            await verdict(url, of(identity)),
            /by https:.*v1 of the issuer https:..ci.example, who is not in identities$/,
          );
        const { tlogs } = JSON.parse(stranger.trustRoot);
        for (const root of [stranger.trustRoot, edited({ tlogs }), edited({ ctlogs: tlogs }), "{"])
          assert.match(
            await verdict(url, of(undefined, root)),
            /^SignatureInvalid: .*cannot be verified with trustRoot/,
          );
        assert.match(await verdict(url, { identities: [{ issuer, subject }] }), /with Sigstore's public trust root/);
        assert.match(await verdict(url, trusting(ours)), /a signature is keyless, and the policy lists no identities$/);
      });

      it(`refuses a signature that was logged too late, or not at all, in the layout "${layout}"`, async () => {
        const unlogged = await pushSigned("unlogged", layout, subject, "--tlog-upload=false");
        assert.match(await verdict(unlogged, of()), /^SignatureInvalid: .*expected 1 timestamps/);
        sigstore.offsetsMs.certificate = -3_600_000;
        assert.match(await verdict(await pushSigned("late", layout), of()), /^SignatureInvalid: .*certificate/);
      });

      it(`accepts a file that an email address has signed, in the layout "${layout}"`, async () => {
        const file = at(`keyless-${layout}.wasm`);
        await writeFile(file, plugin(layout));
        const options = [`--new-bundle-format=${layout === "bundle"}`, `--bundle=${file}.sigstore.json`];
        await cosign.run("sign-blob", ...sigstore.as(issuer, "ada@example.com"), ...options, file);
        assert.equal(await verdict(pathToFileURL(file).href, of({ subject: "ada@example.com" })), "ready");
        await writeFile(file, plugin("replaced"));
        await restart();
        assert.match(await verdict(pathToFileURL(file).href, of({ subject: "ada@example.com" })), /^SignatureInvalid/);
      });
    }
  });

  describe("by gatewright module push", () => {
    async function run(repository: string, flags: readonly string[], env: NodeJS.ProcessEnv = {}) {
      await writeFile(at("pushed.wasm"), plugin("pushed"));
      const io = captureIo("", { ...cosign.env, ...env });
      const image = `${registry.host}/${repository}:1`;
      const code = await runCli(["module", "push", image, at("pushed.wasm"), "--ca-file", cosign.caFile, ...flags], io);
      return { code, image, out: io.written(), err: io.complaints() };
    }

    it("signs with cosign's encrypted keys, once with each, and cosign verifies it", async () => {
      for (const key of [ours, theirs, ours])
        assert.match((await run("pushed", ["--key", key.file])).err, /^pushed and signed/);
      const image = `${registry.host}/pushed:1`;
      for (const key of [ours, theirs]) {
        assert.equal(JSON.parse(await cosign.verify(image, key)).length, 1);
        assert.equal(await verdict(image, trusting(key)), "ready");
      }
    });

    for (const [name, generate] of Object.entries({
      "p-384": () => generateKeyPairSync("ec", { namedCurve: "P-384" }),
      rsa: () => generateKeyPairSync("rsa", { modulusLength: 2048 }),
      ed25519: () => generateKeyPairSync("ed25519"),
    }))
      it(`agrees with cosign on a key of the type ${name}`, async () => {
        const pem = privatePem(generate().privateKey);
        const key = await cosign.makeKey(name, pem);
        const { image } = await run(name, ["--key", "env://KEY"], { KEY: pem });
        assert.equal(await verdict(image, trusting(key)), "ready");
        await cosign.verify(image, key);
        // cosign 3 signs with the variant Ed25519ph, which Node cannot verify.
        for (const layout of name === "ed25519" ? [] : layouts) {
          const { url, pinned } = await push(`${name}/${layout}`);
          await sign(pinned, key, layout);
          assert.equal(await verdict(url, trusting(key)), "ready", layout);
        }
      });

    it("pushes nothing with a key that it cannot use, and prints no secret", async () => {
      const pem = await readFile(ours.file, "utf8");
      for (const [key, env, expected] of [
        [ours.file, { COSIGN_PASSWORD: "wrong" }, /ours\.key cannot be decrypted with the password in COSIGN_PASSWORD/],
        [ours.publicFile, {}, /ours\.pub is not a private key/],
        [pem, {}, /^error: --key takes a file or env:..NAME, not the key itself\n$/],
        ["env://ABSENT", {}, /the variable ABSENT is not set/],
        ["awskms:///alias/a", {}, /for awskms:.., push without it and run cosign sign/],
      ] as const) {
        const { code, err } = await run("never", [`--key=${key}`], env);
        assert.deepEqual([code, expected.test(err)], [2, true], err);
      }
      assert.equal((await registry.send("GET", "/v2/never/tags/list")).status, 404);
    });

    it("replaces the file of --out only after a push has succeeded, and in one step", async () => {
      const out = join(await mkdtemp(at("gateway-")), "hello.yaml");
      await writeFile(out, "before");
      await using reader = await open(out);
      assert.equal((await run("out", ["--out", out], { DOCKER_CONFIG: at("nowhere") })).code, 2);
      assert.equal(await readFile(out, "utf8"), "before");
      assert.equal((await run("out", ["--out", out])).out, "");
      assert.equal(await readFile(out, "utf8"), (await run("out", [])).out);
      assert.equal(await reader.readFile("utf8"), "before", "the old file was never emptied");
      assert.deepEqual(await readdir(join(out, "..")), ["hello.yaml"]);
    });
  });
});
