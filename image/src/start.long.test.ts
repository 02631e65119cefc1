// The shipped code starts: compiled, with production dependencies only, without the parts that the image leaves out.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { generateKeyPairSync, hash, sign } from "node:crypto";
import { mkdtemp, readdir, readFile, realpath, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { isDeepStrictEqual, promisify } from "node:util";
import { defaultCache } from "./build-image.ts";
import { compileCacheEntries } from "./compile-cache.ts";
import { dependencyEntries } from "./dependencies.ts";
import { complete } from "./entry.ts";
import { buildOwnPackages, ownEntries } from "./own-packages.ts";
import { appFolder, environment, launcherPath } from "./places.ts";
import { readManifest } from "./project.ts";
import { writeEntries } from "./unpack.ts";

describe("Gatewright in the image", function () {
  // Everything is compiled, and npm installs into a folder of its own.
  this.timeout(180_000);
  let root: string;
  before(async () => {
    root = await realpath(await mkdtemp(path.join(tmpdir(), "image-start-")));
    await buildOwnPackages();
    const options = { cache: defaultCache(process.env), offline: false, report: () => undefined };
    await writeEntries(root, complete([...(await dependencyEntries(options)), ...(await ownEntries())]));
  });
  after(() => rm(root, { recursive: true }));

  /** Runs the command as the image does, in an environment as empty. */
  const gatewright = (...args: readonly string[]) =>
    promisify(execFile)(process.execPath, [path.join(root, appFolder, "operator/dist/main.js"), ...args], {
      cwd: root,
      env: { GATEWRIGHT_CACHE: path.join(root, "cache") },
    });

  it("starts", async () => {
    const { stdout } = await gatewright("--help");
    assert.match(stdout, /^Usage: gatewright /);
    const version = await gatewright("version", "--output=json");
    assert.equal((JSON.parse(version.stdout) as { gatewright: string }).gatewright, (await readManifest()).version);
  });

  it("uses its reproducible compile cache at the first start", async () => {
    const entries = await compileCacheEntries(root);
    assert.ok(isDeepStrictEqual(await compileCacheEntries(root), entries), "two builds differ");
    await writeEntries(root, complete(entries));
    const launcher = path.join(root, launcherPath);
    await writeFile(launcher, (await readFile(launcher, "utf8")).replaceAll('"/app/', `"${root}/app/`));
    const { stderr } = await promisify(execFile)(process.execPath, ["--use-system-ca", launcher, "--help"], {
      env: { ...environment, GATEWRIGHT_CACHE: path.join(root, "empty"), NODE_DEBUG_NATIVE: "COMPILE_CACHE" },
    });
    const verdicts = [...stderr.matchAll(/code cache for .*\/bundled\/\S+ was (.*?),/g)].map(([, verdict]) => verdict);
    assert.deepEqual(new Set(verdicts), new Set(["accepted"]));
  });

  it("translates, with all that is read from other packages", async () => {
    const file = path.join(root, "gateway.yaml");
    await writeFile(file, manifests);
    const { stdout } = await gatewright("translate", file);
    assert.match(stdout, /scheme_redirect: https/);
  });

  it("loads protovalidate for an HTTPFilter", async () => {
    const file = path.join(root, "filter.yaml");
    await writeFile(file, invalidFilter);
    await assert.rejects(gatewright("check", file), {
      stdout: /key: must be at least 1 characters \(string\.min_len\)/,
    });
  });

  it("verifies signatures with Sigstore's libraries", async () => {
    const { publicKey, privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
    const [module, file] = [path.join(root, "libsigned.so"), path.join(root, "signed.json")];
    const registered = [
      { name: "signed", url: `file://${module}`, sha256: hash("sha256", "no code"), filterName: "a" },
    ];
    const signatures = { publicKeys: [publicKey.export({ type: "spki", format: "pem" })] };
    const metadata = { name: "mesh", namespace: "gatewright-system" };
    const spec = { modules: { enabled: true, registered, signatures } };
    await writeFile(file, JSON.stringify({ apiVersion: "config.aether.io/v1", kind: "MeshConfig", metadata, spec }));
    await writeFile(module, "no code");
    for (const [signed, stdout] of [
      ["other code", /SignatureInvalid/],
      ["no code", /InvalidModule/],
    ] as const) {
      await writeFile(`${module}.sig`, sign("sha256", Buffer.from(signed), privateKey).toString("base64"));
      await assert.rejects(gatewright("analyze", "--envoy-version=1.40", "--output=json", file), { stdout });
    }
  });

  it("bundles client-node without its model of every kind", async () => {
    const folder = path.join(root, appFolder, "operator/dist/bundled");
    const code = await Promise.all((await readdir(folder)).map((name) => readFile(path.join(folder, name), "utf8")));
    assert.ok(code.some((text) => text.includes("loadFromClusterAndUser")));
    assert.ok(!code.some((text) => text.includes("V1PodSpec")));
  });

  it("loads client-node for a kubeconfig, and runs its plugin", async () => {
    const file = path.join(root, "kubeconfig");
    await writeFile(file, kubeconfig);
    await assert.rejects(gatewright("import", "--context=a", "--kubeconfig", file), {
      stderr: /the plugin \/bin\/sh failed \(3\)/,
    });
  });
});

const invalidFilter = `
apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: { name: nameless, namespace: default }
spec:
  filter: envoy.filters.http.header_mutation
  typedConfig:
    "@type": type.googleapis.com/envoy.extensions.filters.http.header_mutation.v3.HeaderMutationPerRoute
    mutations: { requestMutations: [{ append: { header: { key: "", value: a } } }] }
`;

const kubeconfig = `
current-context: a
contexts: [{ name: a, context: { cluster: a, user: a } }]
clusters: [{ name: a, cluster: { server: "https://127.0.0.1:1" } }]
users: [{ name: a, user: { exec: { apiVersion: client.authentication.k8s.io/v1, command: /bin/sh, args: [-c, exit 3] } } }]
`;

const manifests = `
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: web, namespace: default }
spec:
  gatewayClassName: gatewright
  listeners: [{ name: http, port: 8080, protocol: HTTP }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: moved, namespace: default }
spec:
  parentRefs: [{ name: web }]
  rules: [{ filters: [{ type: RequestRedirect, requestRedirect: { scheme: https } }] }]
`;
