import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { captureIo } from "../../../../test/support/capture-io.ts";
import { freePort } from "../../../../test/support/free-port.ts";
import { startHttpServer } from "../../../../test/support/http-server.ts";
import { needProgram } from "../../../../test/support/needs.ts";
import { temporaryFolder } from "../../../../test/support/temporary-folder.ts";
import { connectForCommand } from "./connect-command.ts";

describe("connectForCommand()", () => {
  const folder = temporaryFolder("connect");

  function kubeconfigFor(server: string, user: object = {}): string {
    const file = join(folder, "kubeconfig");
    const contexts = [{ name: "a", context: { cluster: "a", user: "a" } }];
    writeFileSync(
      file,
      JSON.stringify({ contexts, clusters: [{ name: "a", cluster: { server } }], users: [{ name: "a", user }] }),
    );
    return file;
  }

  it("lets a credential plugin ask at the terminal", async function () {
    this.timeout(60_000);
    const exec = {
      apiVersion: "client.authentication.k8s.io/v1",
      interactiveMode: "Always",
      command: "sh",
      args: ["-c", 'echo "Code?" >&2; read code; exit "$code"'],
    };
    const kubeconfig = kubeconfigFor(`https://127.0.0.1:${await freePort()}`, { exec });
    const command = [process.execPath, "--conditions=source", join(import.meta.dirname, "../../main.ts"), "import"];
    const inTerminal = ["-c", "import pty, sys; pty.spawn(sys.argv[1:])"];
    const child = spawn(needProgram("python3"), [
      ...inTerminal,
      ...command,
      "--context=a",
      `--kubeconfig=${kubeconfig}`,
    ]);
    child.stdin.write("42\n");
    assert.match(await text(child.stdout), /Code\?.*the plugin sh failed \(42\)/s);
  });

  for (const [title, status, retryAfter, failures, expected] of [
    ["repeats a request after 429", 429, "0", 2, { status: 200, requests: 3 }],
    ["repeats a request after 503 with Retry-After", 503, "0", 1, { status: 200, requests: 2 }],
    ["gives up after ten retries", 429, "0", Infinity, { status: 429, requests: 11 }],
    ["does not wait for an hour", 429, "3600", 1, { status: 429, requests: 1 }],
    ["does not repeat a forbidden request", 403, "0", 1, { status: 403, requests: 1 }],
  ] as const)
    it(title, async () => {
      let requests = 0;
      const server = await startHttpServer((_, response) =>
        response.writeHead(++requests > failures ? 200 : status, { "retry-after": retryAfter }).end(),
      );
      const kubeconfig = kubeconfigFor(`http://127.0.0.1:${server.port}`);
      const { api } = await connectForCommand({ context: "a", kubeconfig }, captureIo());
      const response = await api.request({ method: "GET", path: "/version" }).finally(api.close);
      server.close();
      assert.deepEqual({ status: response.status, requests }, expected);
    });
});
