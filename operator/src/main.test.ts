import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";

/** The command as a Node of this version would run it. */
function runOn(version: string) {
  const pretend = `Object.defineProperty(process.versions, "node", { value: "${version}" })`;
  const options = ["--conditions=source", `--import=data:text/javascript,${encodeURIComponent(pretend)}`];
  const main = fileURLToPath(new URL("main.ts", import.meta.url));
  return spawnSync(process.execPath, [...options, main, "--help"], { encoding: "utf8" });
}

describe("the command", function () {
  this.timeout(20_000);

  for (const version of ["20.20.2", "24.22.3", "25.9.0"])
    it(`says in one sentence that Node ${version} is too old`, () => {
      const { status, stdout, stderr } = runOn(version);
      assert.equal(stderr, `gatewright needs Node.js 26 or newer, but this is ${version}\n`);
      assert.deepEqual([status, stdout], [1, ""]);
    });

  for (const version of ["26.0.0", "26.15.1", "27.0.0"])
    it(`runs on Node ${version}`, () => assert.equal(runOn(version).status, 0));

  it("exits with npx, which signals only the intermediate shell", async () => {
    const signals = new URL("commands/cli/end-signals.ts", import.meta.url).href;
    const server = `
      const { exitWithNpx } = await import("${signals}");
      exitWithNpx(process.env);
      process.on("SIGTERM", () => { console.log("shutting down"); process.exit(0); });
      setInterval(() => {}, 1000);
      console.log("serving");`;
    // With a command after it, every shell stays for as long as the server runs.
    const shell = spawn("sh", ["-c", '"$0" --input-type=module -e "$1"; true', process.execPath, server], {
      env: { ...process.env, npm_command: "exec" },
      stdio: ["ignore", "pipe", "inherit"],
    });
    let said = "";
    shell.stdout.on("data", (text: Buffer) => {
      said += text.toString();
      if (said === "serving\n") shell.kill("SIGTERM");
    });
    // The server has the other end of the pipe.
    await once(shell, "close");
    assert.equal(said, "serving\nshutting down\n");
  });
});
