// Runs the command as a process: signals, exit codes, output, and what it leaves behind.
import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { statSync } from "node:fs";
import { mkdir, readdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { platform } from "node:process";
import { backends, demoHost, filter, gateway, routes } from "../../../test/support/demo-manifests.ts";
import { gatewrightMain } from "../../../test/support/commands.ts";
import { type EchoBackend, startEchoBackend } from "../../../test/support/echo-backend.ts";
import { envoyBinary } from "../../../test/support/envoy.ts";
import { freePort } from "../../../test/support/free-port.ts";
import { eventually, send } from "../../../test/support/http-client.ts";
import { temporaryFolder } from "../../../test/support/temporary-folder.ts";
import { patienceMs } from "../../../test/support/wait.ts";

describe("gatewright standalone", function () {
  this.timeout(3 * patienceMs);
  let base: string;
  let manifests: string;
  let port: number;
  let blue: EchoBackend;
  let green: EchoBackend;
  let child: ChildProcess | undefined;
  let output = "";
  let standardOutput = "";

  before(async () => {
    await envoyBinary();
    [blue, green] = [await startEchoBackend("blue"), await startEchoBackend("green")];
  });
  after(() => Promise.all([blue.close(), green.close()]));
  beforeEach(async () => {
    base = temporaryFolder("run");
    manifests = join(base, "manifests");
    // The parent of its folder for sockets.
    await mkdir(join(base, "run"));
    await mkdir(manifests);
    port = await freePort();
    await write("backends.yaml", backends({ blue: blue.port, green: green.port }));
    await write("gateway.yaml", gateway(port));
    await write("filter.yaml", filter);
    await write("routes.yaml", routes("blue"));
  });
  afterEach(async () => {
    if (child?.exitCode === null && child.signalCode === null) {
      const ended = once(child, "exit");
      child.kill("SIGTERM");
      await ended;
    }
    child = undefined;
  });

  async function write(name: string, yaml: string): Promise<void> {
    await writeFile(join(base, "draft"), yaml);
    await rename(join(base, "draft"), join(manifests, name));
  }

  let nodeOptions: readonly string[] = [];

  async function start(...args: string[]): Promise<ChildProcess> {
    output = standardOutput = "";
    const all = [...gatewrightMain, "standalone", manifests, "--envoy", await envoyBinary(), ...args];
    const started = spawn(process.execPath, [...nodeOptions, ...all], {
      stdio: ["ignore", "pipe", "pipe"],
      env: { ...process.env, XDG_RUNTIME_DIR: join(base, "run") },
    });
    for (const stream of [started.stdout, started.stderr]) {
      stream.setEncoding("utf8");
      stream.on("data", (text: string) => {
        output += text;
        if (stream === started.stdout) standardOutput += text;
        started.emit("output");
      });
    }
    started.once("close", () => started.emit("output"));
    child = started;
    return started;
  }

  const answers = (path = "/", backend = "blue") =>
    eventually({ port, host: demoHost }, path, ({ echo }) => echo?.backend === backend, { withinMs: patienceMs });

  /** Waits for output that matches. */
  async function printed(words: RegExp): Promise<RegExpExecArray> {
    for (;;) {
      const found = words.exec(output);
      if (found !== null) return found;
      assert(child?.stderr?.readable, `it exited without printing ${words}:\n${output}`);
      await once(child, "output");
    }
  }

  async function exitOf(process: ChildProcess): Promise<number | NodeJS.Signals | null> {
    if (process.exitCode === null && process.signalCode === null) await once(process, "exit");
    return process.exitCode ?? process.signalCode;
  }

  /** Waits until the backend has received another request. */
  async function arrival(seen: number): Promise<void> {
    while (blue.seen() === seen) await new Promise((resolve) => setTimeout(resolve, 5));
  }

  const isRefused = () => assert.rejects(send({ port, host: demoHost }, "/"), /ECONNREFUSED/);
  const leftovers = () => readdir(join(base, "run"));

  it("says that it has no Gateway, and serves one that is added", async () => {
    await rm(join(manifests, "gateway.yaml"));
    await start();
    await printed(/no Gateway of the class gatewright in \S+manifests yet; watching for changes/);
    await write("gateway.yaml", gateway(port));
    await answers();
  });

  for (const signal of ["SIGINT", "SIGTERM"] as const) {
    it(`finishes running requests at ${signal}, exits with 0, and leaves no files`, async () => {
      const process = await start();
      await answers();
      const seen = blue.seen();
      const slow = send({ port, host: demoHost }, "/?delay=700");
      await arrival(seen);
      process.kill(signal);
      assert.equal((await slow).status, 200);
      assert.equal(await exitOf(process), 0);
      await isRefused();
      assert.deepEqual(await leftovers(), []);
    });
  }

  it("restores its socket, and still drains, after its folder was deleted", async () => {
    const process = await start("--dashboard", "--drain-seconds", platform === "linux" ? "3600" : "2");
    await printed(/Envoy is ready/);
    await answers();
    const folder = join(base, "run", ...(await leftovers()));
    await rm(folder, { recursive: true, maxRetries: 3 });
    const stat = (name: string) => statSync(join(folder, name), { throwIfNoEntry: false });
    await eventually({ port, host: demoHost }, "/", () => stat("ads.sock")?.isSocket() === true, {
      withinMs: 20_000,
    });
    const seen = blue.seen();
    const slow = send({ port, host: demoHost }, "/?delay=700");
    await arrival(seen);
    process.kill("SIGTERM");
    assert.equal((await slow).status, 200);
    assert.equal(await exitOf(process), 0);
    assert.deepEqual(await leftovers(), []);
  });

  it("exits at once after a second signal", async () => {
    const process = await start("--drain-seconds", "3600");
    await answers();
    const seen = blue.seen();
    const endless = send({ port, host: demoHost }, "/?delay=50000", { timeoutMs: 60_000 }).then(
      () => "answered",
      () => "cut",
    );
    await arrival(seen);
    process.kill("SIGINT");
    // Draining has begun when new connections are refused.
    while (
      await send({ port, host: demoHost }, "/").then(
        () => true,
        () => false,
      )
    );
    process.kill("SIGINT");
    assert.equal(await exitOf(process), 0, output);
    assert.equal(await endless, "cut");
    assert.deepEqual(await leftovers(), []);
  });

  it("ends its Envoys when it is killed", async () => {
    const process = await start();
    await answers();
    process.kill("SIGKILL");
    await exitOf(process);
    while (
      await send({ port, host: demoHost }, "/").then(
        () => true,
        () => false,
      )
    );
    while ((await leftovers()).length > 0) await new Promise((resolve) => setTimeout(resolve, 10));
  });

  it("reports an invalid file with its line, keeps the last valid version, and reports the fix", async () => {
    await start();
    await answers();
    await write("routes.yaml", routes("green").replace("rules:", "rulez:"));
    await printed(/WARN .*routes\.yaml:7 HTTPRoute demo\/shop: unknown field "spec\.rulez"/);
    await answers();
    await write("routes.yaml", routes("green"));
    await answers("/", "green");
    await printed(/INFO .*solved: .*rulez/);
  });

  it("closes the targets of a new guard with a typo, and names it at its listener once it is valid", async () => {
    const login = (field: string) => `apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: {name: staff, namespace: demo}
spec: {targetRefs: [{kind: Gateway, name: web}], basicAuth: {${field}: {name: users}}}
---
apiVersion: v1
kind: Secret
metadata: {name: users, namespace: demo}
stringData: {.htpasswd: "admin:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ="}
`;
    const refuses = (status: number) =>
      eventually({ port, host: demoHost }, "/", (answer) => answer.status === status, { withinMs: patienceMs });
    const seenAtStart = blue.seen();
    await write("login.yaml", login("userFrom"));
    await start();
    await refuses(500);
    assert.equal(blue.seen(), seenAtStart);
    await write("login.yaml", login("usersFrom"));
    await refuses(401);
    await printed(/Gateway demo\/web serves http at \S+ .*behind staff \(basicAuth\)/);
    await write("login.yaml", login("userFrom"));
    await printed(/userFrom.*its last valid version stays in effect/);
    await refuses(401);
  });

  it("names the routes that another implementation's policy leaves open", async () => {
    await write(
      "policy.yaml",
      `apiVersion: gateway.envoyproxy.io/v1alpha1
kind: SecurityPolicy
metadata: {name: password, namespace: demo}
spec: {targetSelectors: [{kind: Gateway}]}`,
    );
    await start();
    await printed(/WARN .*SecurityPolicy demo\/password: .*HTTPRoute demo\/shop.* open, unless an HTTPFilter/);
    assert.doesNotMatch(output, /solved/);
  });

  it("reports what it cannot serve, and serves the rest", async () => {
    await write("routes.yaml", routes("nowhere"));
    await start();
    await answers("/plain", "green");
    assert.equal((await send({ port, host: demoHost }, "/")).status, 500);
    await printed(/WARN .*routes\.yaml:1 HTTPRoute demo\/shop: .*Service demo\/nowhere .*\(BackendNotFound\)/);
  });

  it("prints requests with --access-log, even if its output is not a file", async () => {
    await start("--access-log");
    await answers("/");
    await send({ port, host: demoHost }, "/logged");
    await printed(/"GET \/logged HTTP\/1\.1" 200/);
  });

  for (const place of ["a file", "its output"])
    it(`logs whole lines of several Envoys to ${place}, up to the last request`, async () => {
      const ports = [port, await freePort()];
      const gateways = ports.map((each, at) => gateway(each).replace("name: web", `name: web-${at}`));
      await write("gateway.yaml", gateways.join("---\n"));
      const file = place === "a file" ? join(base, "access.log") : undefined;
      const process = await start("--access-log", ...(file ? [file] : []));
      await printed(/Envoy is ready.*Envoy is ready/s);
      // While nothing reads, the pipes fill up, so that the Envoys write at the same time afterwards.
      process.kill("SIGSTOP");
      const paths = Array.from({ length: 200 }, (_, at) => `/${at}/${"x".repeat(3_000)}`);
      const sendAll = async (to: number) => {
        for (const path of paths) await send({ port: to, host: demoHost }, path);
      };
      await Promise.all(ports.map(sendAll)).finally(() => process.kill("SIGCONT"));
      process.kill("SIGTERM");
      await once(process, "close");
      const text = file ? await readFile(file, "utf8") : standardOutput;
      assert.equal(
        text.match(/^\[\S+\] "GET \/\d+\/x{3000} HTTP\/1\.1" 404 .*" attempts=\S+ before=- backend=- values=-$/gm)
          ?.length,
        400,
      );
    });

  it("can log in JSON", async () => {
    const process = await start("--log-format", "json");
    await printed(/Gateway demo\/web serves http/);
    process.kill("SIGTERM");
    await exitOf(process);
    const entries = output
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line));
    assert(entries.some(({ level, msg }) => level === "info" && msg.startsWith("Gateway demo/web serves http")));
  });

  it("writes statuses, and removes them with their objects", async () => {
    const statuses = join(base, "status");
    await start("--status-dir", statuses);
    await answers();
    const file = join(statuses, "HTTPRoute", "demo", "shop.yaml");
    const isAccepted = async () =>
      /type: Accepted\n +status: "True"/.test(await readFile(file, "utf8").catch(() => ""));
    while (!(await isAccepted())) await new Promise((resolve) => setTimeout(resolve, 10));
    await rm(join(manifests, "routes.yaml"));
    await eventually({ port, host: demoHost }, "/", ({ status }) => status === 404);
    while (
      await readFile(file).then(
        () => true,
        () => false,
      )
    )
      await new Promise((resolve) => setTimeout(resolve, 10));
  });

  it("rejects more objects than fit into memory, and says how much they need", async () => {
    const objects = Array.from(
      { length: 12_000 },
      (_, i) => `{kind: ConfigMap, apiVersion: v1, metadata: {name: c${i}}}`,
    );
    await write("many.yaml", objects.join("\n---\n"));
    nodeOptions = ["--max-old-space-size=100", "--max-semi-space-size=4"];
    try {
      const [code] = await once(await start(), "exit");
      assert.equal(code, 2);
      assert.match(
        output,
        /^error: 12\d+ objects take about \d+ MiB of memory .* NODE_OPTIONS=--max-old-space-size=\d+$/m,
      );
    } finally {
      nodeOptions = [];
    }
  });

  it("does not start with a guard that it cannot read", async () => {
    const spec = "spec: {targetRefs: [{name: blue}], basicAuth: [}";
    await write("login.yaml", `apiVersion: config.aether.io/v1\nkind: HTTPFilter\nmetadata: {name: login}\n${spec}\n`);
    assert.equal(await exitOf(await start()), 1);
    assert.match(output, /login\.yaml:4.* HTTPFilter login cannot be read, and its targets would be served without it/);
    assert.doesNotMatch(output, /Envoy is ready/);
  });

  it("exits with 1 for --strict if there are problems, and keeps running otherwise", async () => {
    await write("routes.yaml", routes("nowhere"));
    assert.equal(await exitOf(await start("--strict")), 1);
    assert.match(output, /BackendNotFound/);
    assert.deepEqual(await leftovers(), []);
    await write("routes.yaml", routes("blue"));
    const process = await start("--strict");
    await answers();
    process.kill("SIGTERM");
    assert.equal(await exitOf(process), 0);
  });

  for (const target of ["name: blue, sectionName: htpp", "name: bleu"])
    it(`exits with 1 for --strict if a policy has no effect: ${target}`, async () => {
      await write(
        "policy.yaml",
        `apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
metadata: {name: tls, namespace: demo}
spec:
  targetRefs: [{group: "", kind: Service, ${target}}]
  validation: {hostname: blue.example.com, wellKnownCACertificates: System}
`,
      );
      assert.equal(await exitOf(await start("--strict")), 1);
      assert.match(output, /policy\.yaml:1 BackendTLSPolicy demo\/tls/);
    });
});
