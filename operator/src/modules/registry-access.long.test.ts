// Real registries on loopback. The client resolves names under `.example` to it, so that they do not count as loopback.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createReadStream } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { sha256Of } from "../../../test/support/native-module.ts";
import { needProgram } from "../../../test/support/needs.ts";
import { pushImage } from "../../../test/support/push-image.ts";
import { type Registry, startRegistry } from "../../../test/support/registry.ts";
import { temporaryFolder } from "../../../test/support/temporary-folder.ts";
import { Sensitive, systemClock } from "../core/lib/index.ts";
import { ModuleFault } from "./fault.ts";
import { fetchFromSource } from "./fetch-module.ts";
import { createHttpClient } from "./http/index.ts";
import type { ModuleRequest } from "./types.ts";

const plugin = Buffer.from("0061736d01000000", "hex");
const policy = { delivery: "Mirror", enforceEnvoyVersion: true, maxBytes: 1_000_000, envoyVersion: "1.40" } as const;
const secretOf = (auths: object) => ({ pullSecret: new Sensitive(JSON.stringify({ auths })) });
const advice = (host: string) => new RegExp(`^Forbidden: .*add ${host} to spec.modules.fetch.insecureHosts`);

describe("A pull of a module", function () {
  this.timeout(60_000);
  let registry: Registry;
  /** The same images: without TLS, with anonymous tokens, and with a blob store on plain HTTP. */
  let ports: Record<"plain" | "tokens" | "store", number>;
  let helperPort: number;
  /** The hosts and `Authorization` headers of the requests to `helper`. */
  const seen: string[] = [];
  /** A token server, a blob store, a file server, and a registry that redirects to another. */
  const helper = createServer(({ url = "", headers }, response) => {
    seen.push(`${headers.host?.split(":")[0]} ${headers.authorization}`);
    const redirect = (location: string) => response.writeHead(307, { location }).end();
    if (url.startsWith("/token")) response.end('{"token": "anonymous"}');
    else if (url.startsWith("/docker/")) createReadStream(join(registry.dataFolder, url)).pipe(response);
    else if (url.startsWith("/v2/")) redirect(`http://other.example:${ports.tokens}${url}`);
    else if (url === "/moved.wasm") redirect(`http://other.example:${helperPort}/a.wasm`);
    else response.end(plugin);
  });

  before(async () => {
    needProgram("docker-registry");
    await once(helper.listen(0, "127.0.0.1"), "listening");
    helperPort = (helper.address() as AddressInfo).port;
    registry = await startRegistry();
    await pushImage(registry, "team/plugin", "1", { layers: [{ files: { "plugin.wasm": plugin } }] });
    const silly = { realm: `http://tokens.example:${helperPort}/token`, service: "tests" };
    const storage = [{ name: "redirect", options: { baseurl: `http://store.example:${helperPort}` } }];
    const [plain, tokens, store] = await Promise.all([
      registry.serveOpenly({}),
      registry.serveOpenly({ auth: { silly } }),
      registry.serveOpenly({ middleware: { storage } }, "TLS"),
    ]);
    ports = { plain, tokens, store };
  });
  after(async () => {
    helper.close();
    await registry?.remove();
  });

  /** `pulled`, or the failure. */
  async function pull(url: string, insecureHosts: readonly string[] = [], more: Partial<ModuleRequest> = {}) {
    const folder = temporaryFolder("pull");
    const client = createHttpClient({
      insecureHosts,
      authorities: [registry.authority],
      addresses: { allowsLoopback: true },
      resolve: async () => ["127.0.0.1"],
    });
    const request = { kind: "wasm", use: "http", url, requester: "test", ...more } as const;
    const { signal } = new AbortController();
    const fetching = { client, clock: systemClock, signal, architecture: "amd64", folder, isKnown: async () => false };
    seen.length = 0;
    try {
      assert.partialDeepStrictEqual(await fetchFromSource(request, policy, fetching), { sha256: sha256Of(plugin) });
      return "pulled";
    } catch (error) {
      if (!(error instanceof ModuleFault)) throw error;
      return `${error.reason}: ${error.message}`;
    } finally {
    }
  }

  const image = (host: string, port: number) => `oci://${host}:${port}/team/plugin:1`;

  it("uses a registry without TLS only on loopback or in insecureHosts", async () => {
    const [host, url] = [`registry.example:${ports.plain}`, image("registry.example", ports.plain)];
    for (const more of [{}, { sha256: sha256Of(plugin) }, secretOf({ [host]: { auth: btoa("a:b") } })])
      assert.match(await pull(url, ["other.example", "registry.example:1"], more), advice(host));
    for (const entry of [host, "Registry.example", "*"]) assert.equal(await pull(url, [entry]), "pulled");
    for (const own of ["localhost", "127.0.0.1"]) assert.equal(await pull(image(own, ports.plain)), "pulled");
  });

  it("takes a file over plain HTTP only with its hash, or from insecureHosts", async () => {
    const host = `files.example:${helperPort}`;
    assert.match(await pull(`http://${host}/a.wasm`), advice(host));
    assert.deepEqual(seen, []);
    assert.equal(await pull(`http://${host}/a.wasm`, [host]), "pulled");
    assert.match(await pull(`http://${host}/moved.wasm`, [host]), advice(`other.example:${helperPort}`));
    assert.equal(await pull(`http://${host}/moved.wasm`, [], { sha256: sha256Of(plugin) }), "pulled");
  });

  it("sends credentials to a token server without TLS only if insecureHosts has it too", async () => {
    const secret = secretOf({ [`registry.example:${ports.tokens}`]: { auth: btoa("a:b") } });
    const url = image("registry.example", ports.tokens);
    assert.match(await pull(url, ["registry.example"], secret), advice(`tokens.example:${helperPort}`));
    assert.deepEqual(seen, []);
    assert.equal(await pull(url, ["registry.example", "tokens.example"], secret), "pulled");
  });

  it("follows a redirect to a registry that asks for a token, which gets no credentials", async () => {
    const secret = secretOf({ [`registry.example:${helperPort}`]: { auth: btoa("a:b") } });
    assert.equal(await pull(image("registry.example", helperPort), ["*"], secret), "pulled");
    assert.deepEqual(
      seen.filter((request) => request.startsWith("tokens.")),
      ["tokens.example undefined"],
    );
  });

  it("takes blobs from a store without TLS if insecureHosts has the store or the registry", async () => {
    const url = image("localhost", ports.store);
    assert.match(await pull(url), advice(`store.example:${helperPort}`));
    for (const host of ["store.example", "localhost"]) assert.equal(await pull(url, [host]), "pulled");
  });

  it("tries each entry of the pull secret that matches", async () => {
    const url = `oci://${registry.host}/team/plugin:1`;
    const [wrong, right] = ["puller:wrong", "puller:open-sesame"].map((login) => ({ auth: btoa(login) }));
    for (const first of [wrong, {}, { registrytoken: "expired" }]) {
      const auths = { [`${registry.host}/team/plugin`]: first, [`https://${registry.host}/team`]: wrong };
      assert.equal(await pull(url, [], secretOf({ ...auths, [registry.host]: right })), "pulled");
      assert.match(await pull(url, [], secretOf(auths)), /^Unauthorized: /);
    }
  });
});
