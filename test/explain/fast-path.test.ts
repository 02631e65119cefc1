// The fast path moves filters into other entries of the chain. The commands must still say the same of a request.
import assert from "node:assert/strict";
import { cp, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { runCli } from "../../operator/src/commands/cli/program.ts";
import { captureIo } from "../support/capture-io.ts";
import { temporaryFolder } from "../support/temporary-folder.ts";

const example = fileURLToPath(new URL("../../examples/production", import.meta.url));

describe("the commands on examples/production under the defaults 0.7 and 0.8", function () {
  this.timeout(300_000);
  const base = temporaryFolder("fast");
  const folderOf = (defaults: string) => join(base, defaults);
  before(async () => {
    for (const defaults of ["0.7", "0.8"]) {
      await cp(example, folderOf(defaults), { recursive: true });
      const file = join(folderOf(defaults), "standalone/class.yaml");
      await writeFile(file, (await readFile(file, "utf8")).replace(/defaults: "[^"]*"/, `defaults: "${defaults}"`));
    }
  });

  async function run(...args: readonly string[]): Promise<string> {
    const io = captureIo("");
    const code = await runCli([...args], io);
    return `${io.written()}${io.complaints()}exit ${code}`.replaceAll(/gatewright-fast-\w+\/0\.\d/g, "");
  }

  const url = "https://localhost:8443";
  const password = (scheme: string) => ["-H", `authorization: ${scheme} YWRtaW46c2VjcmV0`];

  it("translate gives only 0.8 the entries", async () => {
    assert.doesNotMatch(await run("translate", folderOf("0.7")), /chain-limit/);
    assert.match(await run("translate", folderOf("0.8")), /chain-limit/);
  });

  for (const [args, expected] of [
    [["explain", url], /^401[^]*HTTPFilter default\/limit/],
    [["explain", url, ...password("Basic"), "-H", "x_user: forged"], /HTTPFilter default\/gzip/],
    [["explain", url, ...password("basic"), "-H", 'if-match: W/"a-gwz"', "-X", "POST"], /3 retries/],
    [["explain", `${url}/a/..%2Fb`], /400/],
    [["exposure"], /exit 0$/],
  ] as const)
    it(`${args.join(" ")} says the same`, async () => {
      const [before, now] = [await run(...args, folderOf("0.7")), await run(...args, folderOf("0.8"))];
      assert.equal(now, before);
      assert.match(now, expected);
    });

  it("diff finds no request that changes", async () =>
    assert.match(await run("diff", folderOf("0.7"), folderOf("0.8")), /No request changes[^]*exit 0$/i));
});
