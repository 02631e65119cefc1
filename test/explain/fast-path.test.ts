// The fast path moves filters into other entries of the chain. The commands must still say the same of a request.
import assert from "node:assert/strict";
import { cp, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { runCli } from "../../operator/src/commands/cli/program.ts";
import { captureIo } from "../support/capture-io.ts";
import { classWith } from "../e2e/support/manifests.ts";
import { temporaryFolder } from "../support/temporary-folder.ts";

const example = fileURLToPath(new URL("../../examples/production", import.meta.url));

describe("the commands on examples/production with and without the fast path", function () {
  this.timeout(300_000);
  const base = temporaryFolder("fast");
  const folderOf = (chain: string) => join(base, chain);
  before(async () => {
    // Tables that may be split get the plain filter chain. That of a listener for one host may not.
    const plain = { proxy: { splitRouteTables: { minHosts: 1_000 } } };
    for (const [chain, settings] of Object.entries({ plain, quick: {} })) {
      await cp(example, folderOf(chain), { recursive: true });
      await writeFile(join(folderOf(chain), "standalone/class.yaml"), classWith(settings));
      const gateway = join(folderOf(chain), "gateway.yaml");
      await writeFile(gateway, (await readFile(gateway, "utf8")).replace("    hostname: localhost\n", ""));
    }
  });

  async function run(...args: readonly string[]): Promise<string> {
    const io = captureIo("");
    const code = await runCli([...args], io);
    return `${io.written()}${io.complaints()}exit ${code}`.replaceAll(/gatewright-fast-\w+\/(plain|quick)/g, "");
  }

  const url = "https://localhost:8443";
  const password = (scheme: string) => ["-H", `authorization: ${scheme} YWRtaW46c2VjcmV0`];

  it("translate gives only the fast path the entries", async () => {
    assert.doesNotMatch(await run("translate", folderOf("plain")), /chain-limit\//);
    assert.match(await run("translate", folderOf("quick")), /chain-limit\//);
  });

  for (const [args, expected] of [
    [["explain", url], /^401[^]*HTTPFilter default\/limit/],
    [["explain", url, ...password("Basic"), "-H", "x_user: forged"], /HTTPFilter default\/gzip/],
    [["explain", url, ...password("basic"), "-H", 'if-match: W/"a-gwz"', "-X", "POST"], /3 retries/],
    [["explain", `${url}/a/..%2Fb`], /400/],
    [["exposure"], /exit 0$/],
  ] as const)
    it(`${args.join(" ")} says the same`, async () => {
      const [before, now] = [await run(...args, folderOf("plain")), await run(...args, folderOf("quick"))];
      assert.equal(now, before);
      assert.match(now, expected);
    });

  it("diff finds no request that changes", async () =>
    assert.match(await run("diff", folderOf("plain"), folderOf("quick")), /No request changes[^]*exit 0$/i));
});
