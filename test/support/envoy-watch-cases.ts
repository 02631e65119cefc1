// The tests that envoy-watch.long.test.ts runs. Each passes by itself, so only the watch can fail it.
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { gatewayClass, httpGateway, joinDocuments } from "../e2e/support/manifests.ts";
import { startStandalone } from "../e2e/support/standalone.ts";
import { expectEnvoyDeaths, killEnvoy } from "./envoy-watch.ts";
import { envoyBinary } from "./envoy.ts";
import { freePort } from "./free-port.ts";
import { eventually } from "./http-client.ts";

async function start(): Promise<ChildProcess> {
  const port = await freePort();
  const config = JSON.stringify({ admin: { address: { socket_address: { address: "127.0.0.1", port_value: port } } } });
  const flags = ["--config-yaml", config, "--concurrency", "1", "--disable-hot-restart"];
  const envoy = spawn(await envoyBinary(), flags, { stdio: "ignore" });
  await eventually({ port, host: "admin" }, "/ready", ({ status }) => status === 200);
  return envoy;
}

async function end(how: (envoy: ChildProcess) => unknown): Promise<void> {
  const envoy = await start();
  how(envoy);
  await once(envoy, "close");
}

const signal = (name: NodeJS.Signals) => (envoy: ChildProcess) => process.kill(Number(envoy.pid), name);

async function endInStandalone(how: (pid: number) => unknown): Promise<void> {
  const files = { "all.yaml": joinDocuments(gatewayClass, httpGateway(await freePort())) };
  const gateway = await startStandalone({ files });
  try {
    await gateway.outputWhen((text) => /envoyPid=\d+ /.test(text));
    how(Number(/envoyPid=(\d+)/.exec(gateway.output())?.[1]));
    await gateway.outputWhen((text) => text.includes("exited unexpectedly"));
  } finally {
    await gateway.close();
  }
}

describe("an Envoy", () => {
  it("crashes with its log discarded", () => end(signal("SIGSEGV")));
  it("is ended by its parent", async () => {
    await end((envoy) => envoy.kill("SIGKILL"));
    await end((envoy) => envoy.kill("SIGTERM"));
  });
  it("is killed by somebody else", () => end(signal("SIGKILL")));
  it("is killed on purpose", () => end(({ pid }) => killEnvoy(Number(pid))));
  it("cannot start", async () => {
    await once(spawn(await envoyBinary(), ["--config-yaml", "{nonsense: 1}", "--disable-hot-restart"]), "close");
  });
  it("only validates", async () => {
    await once(spawn(await envoyBinary(), ["--config-yaml", "{nonsense: 1}", "--mode", "validate"]), "close");
  });
  it("survives a bug", async () => {
    // No known input makes the real one log this.
    const script = "echo '[error][envoy_bug] envoy bug failure: false. Details: a test' >&2";
    await once(spawn("sh", ["-c", script, "--disable-hot-restart"]), "close");
  });
  it("crashes in standalone mode", () => endInStandalone((pid) => process.kill(pid, "SIGSEGV")));
  it("is killed on purpose in standalone mode", () => endInStandalone(killEnvoy));
  it("crashes as expected", async () => {
    expectEnvoyDeaths();
    await end(signal("SIGSEGV"));
  });
  it("crashes after a test that expected that", () => end(signal("SIGABRT")));
  after(() => end(signal("SIGBUS")));
});
