// The fast path moves filters into other entries of the chain, and large tables are split. The commands must still say the same of a request.
import assert from "node:assert/strict";
import { cp, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { runCli } from "../../operator/src/commands/cli/program.ts";
import { captureIo } from "../support/capture-io.ts";
import { classWith } from "../e2e/support/manifests.ts";
import { temporaryFolder } from "../support/temporary-folder.ts";

const example = fileURLToPath(new URL("../../examples/production", import.meta.url));

describe("the commands on examples/production with whole and with split tables", function () {
  this.timeout(300_000);
  const base = temporaryFolder("fast");
  const folderOf = (chain: string) => join(base, chain);
  before(async () => {
    const split = { proxy: { splitRouteTables: { minHosts: 0 } } };
    for (const [chain, settings] of Object.entries({ split, whole: {} })) {
      await cp(example, folderOf(chain), { recursive: true });
      await writeFile(join(folderOf(chain), "standalone/class.yaml"), classWith(settings));
      const gateway = join(folderOf(chain), "gateway.yaml");
      await writeFile(gateway, (await readFile(gateway, "utf8")).replace("    hostname: localhost\n", ""));
    }
  });

  async function run(...args: readonly string[]): Promise<string> {
    const io = captureIo("");
    const code = await runCli([...args], io);
    return `${io.written()}${io.complaints()}exit ${code}`.replaceAll(
      /gatewright-fast-\w+\/(split|whole)|^.*split into 16 parts.*\n/gm,
      "",
    );
  }

  const url = "https://localhost:8443";
  const password = (scheme: string) => ["-H", `authorization: ${scheme} YWRtaW46c2VjcmV0`];

  it("translate prints the same whole tables, on the fast path", async () => {
    const whole = await run("translate", folderOf("whole"));
    assert.match(whole, /chain-limit\//);
    assert.equal(await run("translate", folderOf("split")), whole);
  });

  for (const [args, expected] of [
    [["explain", url], /^401[^]*HTTPFilter default\/limit/],
    [["explain", url, ...password("Basic"), "-H", "x_user: forged"], /HTTPFilter default\/gzip/],
    [["explain", url, ...password("basic"), "-H", 'if-match: W/"a-gwz"', "-X", "POST"], /3 retries/],
    [["explain", `${url}/a/..%2Fb`], /400/],
    [["exposure"], /exit 0$/],
  ] as const)
    it(`${args.join(" ")} says the same`, async () => {
      const [before, now] = [await run(...args, folderOf("split")), await run(...args, folderOf("whole"))];
      assert.equal(now, before);
      assert.match(now, expected);
    });

  it("diff finds no request that changes", async () =>
    assert.match(await run("diff", folderOf("split"), folderOf("whole")), /No request changes[^]*exit 0$/i));
});
