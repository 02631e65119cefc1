// Signatures in registries that depart from the usual one, and by signers that depart from cosign's defaults.
import assert from "node:assert/strict";
import { constants, generateKeyPairSync, type KeyObject, sign } from "node:crypto";
import { writeFile } from "node:fs/promises";
import type { IncomingMessage, ServerResponse } from "node:http";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { runCli } from "../../operator/src/commands/cli/index.ts";
import { Sensitive, silentLogger, systemClock } from "../../operator/src/core/lib/index.ts";
import { createModuleStore, type RunningModuleStore } from "../../operator/src/modules/index.ts";
import { sha256Digest } from "../../operator/src/modules/oci/index.ts";
import { temporaryFolder } from "../support/temporary-folder.ts";
import { until } from "../support/wait.ts";
import { captureIo } from "../support/capture-io.ts";
import { startHttpServer } from "../support/http-server.ts";

const makeKey = () => generateKeyPairSync("ec", { namedCurve: "P-256" });
const [ours, theirs] = [makeKey(), makeKey()];
const indexType = "application/vnd.oci.image.index.v1+json";
const basic = (login: string) => `Basic ${Buffer.from(login).toString("base64")}`;

type Habits = {
  /** The status for a tag that does not exist. */
  absent?: number;
  /** The status of the referrers API. With 200 it lists one referrer on each page. */
  referrers?: number;
  /** Whether it confirms a referrer with the header `OCI-Subject`. Default: if it has the referrers API. */
  confirms?: boolean;
  /** Whether it takes the index of referrers, and forgets it. */
  forgets?: boolean;
  login?: string;
};

describe("Signatures in other registries and by other signers", function () {
  this.timeout(120_000);
  let folder: string;
  let server: Awaited<ReturnType<typeof startHttpServer>>;
  let store: RunningModuleStore;
  let habits: Habits;
  /** By tag or digest. */
  let content: Map<string, Buffer>;
  let requests: string[];
  /** Ends the pause after a refusal. */
  let retry: () => void;
  const image = () => `127.0.0.1:${server.port}/hello:1`;
  const imageDigest = () => sha256Digest(content.get("1") ?? assert.fail("nothing was pushed"));

  /** The distribution API for one repository, over plain HTTP. */
  function answer({ method, url = "", headers }: IncomingMessage, body: Buffer, response: ServerResponse): unknown {
    const { pathname, searchParams } = new URL(url, "http://registry");
    const [kind, name = ""] = pathname.split("/").slice(3);
    const { absent = 404, referrers = 404, confirms = referrers === 200, forgets, login } = habits;
    if (login !== undefined && headers.authorization !== basic(login))
      return response.writeHead(401, { "www-authenticate": 'Basic realm="test"' }).end();
    requests.push(`${method} ${kind}/${name}`);
    if (method === "POST") return response.writeHead(202, { location: "/v2/hello/blobs/upload" }).end();
    if (method === "PUT") {
      if (!(forgets && name.startsWith("sha256-"))) content.set(name, body).set(sha256Digest(body), body);
      return response.writeHead(201, confirms && body.includes('"subject"') ? { "oci-subject": "yes" } : {}).end();
    }
    if (kind !== "referrers") return response.writeHead(content.has(name) ? 200 : absent).end(content.get(name));
    if (referrers !== 200) return response.writeHead(referrers).end();
    const page = Number(searchParams.get("page"));
    const all = [...content].flatMap(([digest, bytes]) =>
      digest.startsWith("sha256:") && bytes.includes('"subject":{') && bytes.includes(name)
        ? [{ digest, size: bytes.length, artifactType: JSON.parse(bytes.toString()).artifactType }]
        : [],
    );
    if (page + 1 < all.length) response.setHeader("link", `<${pathname}?page=${page + 1}>; rel="next"`);
    return response.end(JSON.stringify({ mediaType: indexType, manifests: all.slice(page, page + 1) }));
  }

  beforeEach(async () => {
    [habits, content, requests] = [{}, new Map(), []];
    folder = temporaryFolder("registries");
    server = await startHttpServer(
      (request, response) => void buffer(request).then((body) => answer(request, body, response)),
    );
    const after: typeof systemClock.after = (ms, action) => {
      if (ms > 10_000 && ms < 600_000) retry = action;
      return systemClock.after(ms < 10_000 ? 0 : 3_600_000, action);
    };
    const clock = { ...systemClock, after };
    store = createModuleStore({
      logger: silentLogger,
      cacheFolder: join(folder, "cache"),
      allowsLoopback: true,
      clock,
    });
  });
  afterEach(async () => {
    await store.close();
    server.close();
  });

  async function push(key?: KeyObject): Promise<void> {
    await writeFile(join(folder, "hello.wasm"), Buffer.from("0061736d01000000", "hex"));
    const io = captureIo("", { DOCKER_CONFIG: folder, KEY: key?.export({ type: "pkcs8", format: "pem" }) });
    const code = await runCli(
      ["module", "push", image(), join(folder, "hello.wasm"), ...(key ? ["--key=env://KEY"] : [])],
      io,
    );
    assert.equal(code, 0, io.complaints());
  }

  async function verdict(keys: readonly KeyObject[] = [ours.publicKey], pullSecret?: Sensitive): Promise<string> {
    const publicKeys = keys.map((key) => key.export({ type: "spki", format: "pem" }));
    const request = {
      kind: "wasm",
      use: "http",
      requester: "a test",
      url: image(),
      ...(pullSecret && { pullSecret }),
    } as const;
    const limits = { delivery: "Mirror", enforceEnvoyVersion: true, maxBytes: 2 ** 20, envoyVersion: "1.40" } as const;
    store.want(new Map([["key", { request, policy: { ...limits, signatures: { publicKeys } } }]]));
    await until(() => store.state("key")?.kind !== "pending", 60_000);
    const state = store.state("key");
    return state?.kind === "failed" ? state.reason : "ready";
  }

  function put(value: object, tag?: string) {
    const bytes = Buffer.from(JSON.stringify(value));
    content.set(sha256Digest(bytes), bytes).set(tag ?? sha256Digest(bytes), bytes);
    return { digest: sha256Digest(bytes), size: bytes.length };
  }

  /** A layer of cosign's older layout. */
  function signedLayer(signer: (payload: Buffer) => Buffer) {
    const payload = {
      critical: { type: "cosign container image signature", image: { "docker-manifest-digest": imageDigest() } },
    };
    const annotations = {
      "dev.cosignproject.cosign/signature": signer(Buffer.from(JSON.stringify(payload))).toString("base64"),
    };
    return { ...put(payload), mediaType: "application/vnd.dev.cosign.simplesigning.v1+json", annotations };
  }
  const layerBy = ({ privateKey }: typeof ours) => signedLayer((payload) => sign("sha256", payload, privateKey));
  const attach = (...layers: readonly object[]) =>
    put({ config: put({}), layers }, `${imageDigest().replace(":", "-")}.sig`);

  for (const [name, stated] of Object.entries<Habits>({
    "answers 403 for a tag that does not exist": { absent: 403, referrers: 403 },
    "answers 406 for referrers": { referrers: 406 },
    "lists referrers in pages": { referrers: 200 },
    "confirms referrers, and lists none": { confirms: true },
    "lists referrers without confirming them": { referrers: 200, confirms: false },
  }))
    it(`signs and verifies in a registry that ${name}`, async () => {
      habits = stated;
      for (const { privateKey } of [theirs, ours]) await push(privateKey);
      assert.equal(await verdict(), "ready");
      assert.equal(content.has(imageDigest().replace(":", "-")), stated.referrers !== 200);
      assert.equal(
        requests.findLast((each) => each.startsWith("PUT")),
        "PUT manifests/1",
        "the tag moves last",
      );
    });

  it("fails, and sets no tag, if it cannot find its own signature", async () => {
    habits = { forgets: true };
    await assert.rejects(push(ours.privateKey), /has accepted the signature, but does not return it/);
    assert.ok(!content.has("1"));
  });

  it("finds a referrer without a type among those of other tools, and reads none of them", async () => {
    habits = { referrers: 200 };
    await push();
    const subject = { digest: imageDigest() };
    const foreign = put({ artifactType: "application/vnd.cncf.notary.signature", subject });
    assert.equal(await verdict([theirs.publicKey]), "SignatureMissing");
    put({ config: put({}), layers: [layerBy(ours)], subject });
    assert.equal(await verdict(), "ready");
    assert.ok(!requests.includes(`GET manifests/${foreign.digest}`));
  });

  it("reads each signature once however many keys there are, and looks past a broken one", async () => {
    await push();
    attach(
      layerBy(ours),
      { ...layerBy(theirs), digest: sha256Digest(Buffer.from("deleted")) },
      { ...layerBy(theirs), annotations: {} },
    );
    requests = [];
    const others = Array.from({ length: 15 }, () => makeKey().publicKey);
    assert.equal(await verdict([...others, ours.publicKey]), "ready");
    // The image has a manifest, a configuration and a layer; its signatures have a manifest and three layers.
    assert.equal(requests.length, 7);
  });

  it("accepts a signature that arrives after the refusal, without an edit", async () => {
    await push();
    assert.equal(await verdict(), "SignatureMissing");
    await push(ours.privateKey);
    retry();
    await until(() => store.state("key")?.kind === "ready", 60_000);
  });

  it("stays with the login that works, although some tags do not exist", async () => {
    await push(ours.privateKey);
    habits = { login: "right:secret" };
    const host = `127.0.0.1:${server.port}`;
    const auths = {
      [`${host}/hello`]: { username: "right", password: "secret" },
      [host]: { username: "wrong", password: "secret" },
    };
    assert.equal(await verdict(undefined, new Sensitive(JSON.stringify({ auths }))), "ready");
  });

  describe("by a key in a KMS", () => {
    const rsa = generateKeyPairSync("rsa", { modulusLength: 2048 });
    const pss = {
      key: rsa.privateKey,
      padding: constants.RSA_PKCS1_PSS_PADDING,
      saltLength: constants.RSA_PSS_SALTLEN_DIGEST,
    };
    for (const [name, hash, key, expected] of [
      ["SHA-512", "sha512", rsa.privateKey, "ready"],
      ["PSS", "sha256", pss, "ready"],
      ["SHA-1", "sha1", rsa.privateKey, "SignatureInvalid"],
    ] as const)
      it(`gives ${expected} for RSA with ${name}`, async () => {
        await push();
        attach(signedLayer((payload) => sign(hash, payload, key)));
        assert.equal(await verdict([rsa.publicKey]), expected);
      });
  });
});
