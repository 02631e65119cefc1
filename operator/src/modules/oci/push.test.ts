import assert from "node:assert/strict";
import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { startHttpServer } from "../../../../test/support/http-server.ts";
import { type Registry, startRegistry } from "../../../../test/support/registry.ts";
import { temporaryFolder } from "../../../../test/support/temporary-folder.ts";
import { type LocalImage, pushImage, requirePushAccess } from "./push.ts";
import { sha256Digest } from "./registry.ts";

function imageOf(content: string): LocalImage {
  const parts = new Map<string, Buffer>();
  function put(type: string, value: object) {
    const mediaType = `application/vnd.oci.image.${type}.v1+json`;
    const bytes = Buffer.from(JSON.stringify({ schemaVersion: 2, mediaType, ...value }));
    parts.set(sha256Digest(bytes), bytes);
    return { mediaType, digest: sha256Digest(bytes), size: bytes.length };
  }
  const manifest = put("manifest", { config: put("config", {}), layers: [put("layer", { content })] });
  return { root: put("index", { manifests: [manifest] }), read: (digest) => parts.get(digest) ?? assert.fail(digest) };
}

describe("pushImage", function () {
  this.timeout(60_000);
  let registry: Registry;
  const folder = temporaryFolder("push");
  before(async () => {
    registry = await startRegistry();
    const known = `[ "$1 $(cat)" = "get ${registry.host}" ] && echo '{"Username": "puller", "Secret": "open-sesame"}'`;
    const helpers = {
      right: known,
      empty: "echo credentials not found in native keychain; exit 1",
      locked: "echo the keychain is locked >&2; exit 1",
      token: `echo '{"Username": "<token>", "Secret": "refresh"}'`,
    };
    for (const [name, script] of Object.entries(helpers))
      await writeFile(join(folder, `docker-credential-${name}`), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  });
  after(async () => {
    await registry?.remove();
    if (folder) await rm(folder, { recursive: true });
  });

  async function push(image: LocalImage, config: object | string, target = `${registry.host}/team/app:1`) {
    await writeFile(join(folder, "config.json"), typeof config === "string" ? config : JSON.stringify(config));
    const env = { DOCKER_CONFIG: folder, PATH: `${folder}:${process.env["PATH"]}` };
    await pushImage(target, image, { env, authorities: [registry.authority] });
  }

  const logins: Readonly<Record<string, () => object>> = {
    "in the file": () => JSON.parse(registry.dockerConfig),
    "of the default helper": () => ({ credsStore: "right", auths: { [registry.host]: {} } }),
    "of the registry's own helper": () => ({ credsStore: "locked", credHelpers: { [registry.host]: "right" } }),
    "in the file, if the helper has none": () => ({ ...JSON.parse(registry.dockerConfig), credsStore: "empty" }),
  };
  for (const [where, config] of Object.entries(logins))
    it(`pushes an index with the credentials ${where}`, async () => {
      const image = imageOf(where);
      await push(image, config());
      assert.equal((await registry.send("DELETE", `/v2/team/app/manifests/${image.root.digest}`)).status, 202);
    });

  it("uploads only the parts that the registry lacks", async () => {
    const image = imageOf("twice");
    await push(image, registry.dockerConfig);
    const read: string[] = [];
    await push({ ...image, read: (digest) => (read.push(digest), image.read(digest)) }, registry.dockerConfig);
    assert.equal(read.length, 2, "the index and the manifest");
  });

  it("exchanges a helper's identity token at the token server, and does without TLS on loopback", async () => {
    const forms: string[] = [];
    const tokens = await startHttpServer((request, response) =>
      request.on("data", (form) => forms.push(String(form))).on("end", () => response.end('{"access_token": "a"}')),
    );
    try {
      const silly = { realm: `http://127.0.0.1:${tokens.port}/token`, service: "tests" };
      const port = await registry.serveOpenly({ auth: { silly } });
      await push(imageOf("token"), { credsStore: "token" }, `127.0.0.1:${port}/team/app:1`);
      assert.match(forms.join(), /refresh_token=refresh/);
    } finally {
      tokens.close();
    }
  });

  it("tests the right to push without an image", async () => {
    const test = async (config: string, host = registry.host) => {
      await writeFile(join(folder, "config.json"), config);
      await requirePushAccess(`${host}/team/new`, {
        env: { DOCKER_CONFIG: folder },
        authorities: [registry.authority],
      });
    };
    await test(registry.dockerConfig);
    await assert.rejects(test("{}"), /asks for credentials, and there are none/);
    const storage = {
      filesystem: { rootdirectory: registry.dataFolder },
      maintenance: { readonly: { enabled: true } },
    };
    await assert.rejects(test("{}", `127.0.0.1:${await registry.serveOpenly({ storage })}`), /team\/new: .*HTTP 405/);
  });

  it("says why it cannot push", async () => {
    const wrong = { auths: { [registry.host]: { username: "puller", password: "wrong" } } };
    for (const [config, message] of [
      [{}, /asks for credentials, and there are none/],
      [wrong, /does not allow it \(HTTP 401\)/],
      ["{", /config\.json is not a JSON object/],
      [{ credsStore: "absent" }, /docker-credential-absent, which fails: it is not in PATH/],
      [{ credsStore: "locked" }, /the keychain is locked/],
    ] as const)
      await assert.rejects(push(imageOf("a"), config), message);
    await assert.rejects(push(imageOf("a"), {}, `${registry.host}/app@sha256:${"0".repeat(64)}`), /push to a tag/);
  });
});
