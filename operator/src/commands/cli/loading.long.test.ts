import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { temporaryFolder } from "../../../../test/support/temporary-folder.ts";

const main = fileURLToPath(new URL("../../main.ts", import.meta.url));
/** Says at the end which modules were loaded, on standard error. */
const listing = `data:text/javascript,${encodeURIComponent(`
  import { registerHooks } from "node:module";
  const urls = [];
  registerHooks({ load: (url, context, next) => (urls.push(url), next(url, context)) });
  process.on("exit", () => process.stderr.write(urls.join("\\n")));
`)}`;

describe("what a command loads", function () {
  this.timeout(60_000);
  const folder = temporaryFolder("loading");
  before(() =>
    writeFile(
      join(folder, "class.yaml"),
      "{ apiVersion: gateway.networking.k8s.io/v1, kind: GatewayClass, metadata: { name: a }, spec: { controllerName: a.example/b } }\n",
    ),
  );

  it("check starts nothing, and so loads nothing that serves, writes or runs Envoys", async () => {
    const args = ["--conditions=source", `--import=${listing}`, main, "check", folder];
    const { stderr } = await promisify(execFile)(process.execPath, args, { maxBuffer: 1 << 24 });
    assert.match(stderr, /operator\/src\/gatewayapi\/index\.ts/);
    const needless = stderr
      .split("\n")
      .filter((url) =>
        /operator\/src\/(\w+\/)?(standalone|ads|reconcile|writer|operator)\/|@grpc\/grpc-js|client-node|protovalidate/.test(
          url,
        ),
      );
    assert.deepEqual(needless, []);
  });

  it("the store of modules loads Sigstore's libraries only for a policy that asks for signatures", async () => {
    const file = join(folder, "plugin.wasm");
    await writeFile(file, Buffer.from("0061736d01000000", "hex"));
    async function loadsSigstore(more: object): Promise<boolean> {
      const request = { kind: "wasm", use: "http", url: `file://${file}`, requester: "a test" };
      const policy = { maxBytes: 100, envoyVersion: "1.40", ...more };
      const script = `
        import { createModuleProbe } from ${JSON.stringify(new URL("../../modules/index.ts", import.meta.url))};
        await createModuleProbe(${JSON.stringify({ cacheFolder: join(folder, ".cache") })})(${JSON.stringify({ request, policy })});`;
      const args = ["--conditions=source", `--import=${listing}`, "--input-type=module", "--eval", script];
      const { stderr } = await promisify(execFile)(process.execPath, args, { maxBuffer: 1 << 24 });
      assert.match(stderr, /fetch-module\.ts/);
      return stderr.includes("@sigstore/");
    }
    assert.deepEqual([await loadsSigstore({}), await loadsSigstore({ signatures: {} })], [false, true]);
  });
});
