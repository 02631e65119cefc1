import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync, readlinkSync, statSync } from "node:fs";
import { createServer } from "node:http";
import path from "node:path";
import { Agent, request } from "undici";
import { userCacheFolder } from "../../operator/src/core/lib/index.ts";
import { freePort } from "../support/free-port.ts";
import { patienceMs, until } from "../support/wait.ts";
import { createProject, type Dev, type Project, sources, startDev } from "./project.ts";
import { saveUnderTraffic } from "./saves.ts";

const ready = /ready; each save/;
const updated = /updated in/;
const authorityFile = () => path.join(userCacheFolder(), "dev/ca.pem");

/** The living processes, each with its parent. */
const processes = () =>
  execFileSync("ps", ["-A", "-o", "pid=,ppid=,stat=,command="], { encoding: "utf8" })
    .split("\n")
    .map((line) => line.trim().split(/ +/))
    .filter(([, , state = "Z"]) => !state.startsWith("Z"))
    .map(([pid, parent, , ...command]) => ({ pid: Number(pid), parent: Number(parent), command: command.join(" ") }));
const childrenOf = ({ pid }: Dev) => processes().filter(({ parent }) => parent === pid);

async function assertLeavesNothing(dev: Dev, signal: NodeJS.Signals) {
  const children = childrenOf(dev);
  const folder = children.map(({ command }) => /(\S+)\/pod-\w+\/main\.mjs/.exec(command)?.[1]).find(Boolean);
  assert.ok(folder !== undefined && existsSync(folder) && children.some(({ command }) => command.includes("envoy")));
  const end = await dev.stop(signal);
  const left = () => processes().filter((each) => children.some(({ pid }) => pid === each.pid));
  await until(
    () => left().length === 0 && !existsSync(folder),
    patienceMs,
    () => JSON.stringify(left()),
  );
  return end;
}

describe("gatewright dev", function () {
  this.timeout(600_000);
  let project: Project;
  let dev: Dev;
  const edit = (file: keyof typeof sources, from: string | RegExp, to: string) => () =>
    project.save(file, sources[file].replace(from, to));
  const restore = (file: keyof typeof sources) => dev.after(() => project.save(file, sources[file]), updated);

  /** Opens a page as a browser that trusts only the command's CA. */
  async function browse(url: string, cookies: readonly string[] = []) {
    const { host, hostname, port, pathname, search } = new URL(url);
    const dispatcher = new Agent({ connect: { ca: readFileSync(authorityFile()), servername: hostname } });
    const cookie = cookies.map((line) => line.split(";")[0]).join("; ");
    const sent = { host, accept: "text/html", "sec-fetch-mode": "navigate", cookie };
    const {
      statusCode: status,
      headers,
      body,
    } = await request(`https://127.0.0.1:${port}${pathname}${search}`, { dispatcher, reset: true, headers: sent });
    return {
      status,
      text: await body.text(),
      location: String(headers["location"]),
      cookies: [headers["set-cookie"] ?? []].flat(),
    };
  }
  const admin = () => `https://admin.localhost:${dev.ports.https}/`;

  before(async () => {
    project = createProject();
    dev = await startDev(project);
    await dev.after(() => undefined, ready);
  });
  after(() => dev.stop());

  it("serves an echo behind a handler as soon as it says so, and writes nothing into the project", async () => {
    const { status, version, text } = await dev.get("/x?y");
    assert.deepEqual(
      [status, version, JSON.parse(text).service, JSON.parse(text).url],
      [200, "v0", "shop/shop-app", "/x?y"],
    );
    assert.deepEqual(readdirSync(project.folder).toSorted(), [
      "handlers",
      "main.ts",
      "node_modules",
      "package.json",
      "shop.ts",
      "target.txt",
    ]);
    assert.ok(dev.lines.some((line) => line.endsWith(`try: curl http://localhost:${dev.ports.http}/`)));
  });

  it("has one log of requests and handlers, with the lines of their sources", async () => {
    const output = await dev.after(() => dev.get("/log"), /^(?=.*hello from the handler)(?=.*"GET \/log )/s);
    const [, id = "none"] = /hello from the handler.*requestId=([\w-]+)/.exec(output) ?? [];
    assert.match(output, new RegExp(`"GET /log .*${id}`));
    await dev.after(() => dev.get("/throw"), /ERROR .*on purpose.*handlers\/stamp\.ts:6:/);
  });

  it("logs only failures as errors, also those of waitUntil", async () => {
    const handler = `export default (request, next, context) => {
      console.log("plain");
      context.log("usual");
      context.log("odd", { level: "warn" });
      context.waitUntil(Promise.reject(new Error("lost")));
      return next();
    };`;
    await dev.after(() => project.save("handlers/stamp.ts", handler), updated);
    await dev.after(() => dev.get("/"), /^(?=.*INFO +plain).*INFO +usual.*WARN +odd.*ERROR in waitUntil/s);
    await restore("handlers/stamp.ts");
  });

  it("offers a token only while a filter takes one", async () => {
    const start = dev.lines.join("\n");
    assert.match(start, /a browser logs in at a local page/);
    assert.doesNotMatch(start, /for a token|has no effect/);
    await dev.after(
      edit("shop.ts", "...oidc,", '...oidc, bearerTokens: { audiences: ["api"] },'),
      /for a token.*updated in/s,
    );
    await restore("shop.ts");
  });

  it("listens only on loopback", function () {
    if (process.platform !== "linux") this.skip();
    const inodes = [dev.pid, ...childrenOf(dev).map(({ pid }) => pid)].flatMap((pid) =>
      readdirSync(`/proc/${pid}/fd`).flatMap((fd) =>
        existsSync(`/proc/${pid}/fd/${fd}`) ? readlinkSync(`/proc/${pid}/fd/${fd}`) : [],
      ),
    );
    const rows = ["tcp", "tcp6", "udp", "udp6"]
      .filter((name) => existsSync(`/proc/net/${name}`))
      .flatMap((name) => readFileSync(`/proc/net/${name}`, "utf8").split("\n"));
    const own = rows
      .map((row) => row.trim().split(/ +/))
      .filter((row) => ["0A", "07"].includes(row[3] ?? "") && inodes.includes(`socket:[${row[9]}]`));
    assert.ok(own.length >= 7, "two listeners, two echoes, the issuer, the relay and a handler");
    assert.deepEqual(new Set(own.map((row) => row[1]?.split(":")[0])), new Set(["0100007F"]));
  });

  it("lets a browser log in at its page, and out again", async () => {
    const start = await browse(admin());
    assert.match(
      await (await fetch(start.location)).text(),
      /stands in for https:\/\/id\.example\.com.*<form method="post">/s,
    );
    const submit = (claims: string) =>
      fetch(start.location, { method: "POST", body: new URLSearchParams({ claims }), redirect: "manual" });
    const refused = await submit("<b>");
    assert.equal(refused.status, 400);
    assert.match(await refused.text(), /must be an object in JSON.*&#60;b&#62;/s);
    const callback = (await submit('{"email": "bo@example.com"}')).headers.get("location") ?? "";
    const { cookies } = await browse(callback, start.cookies);
    assert.equal(JSON.parse((await browse(admin(), cookies)).text).headers["x-email"], "bo@example.com");
    const logout = await browse(`${admin()}oauth2/shop-sso/logout`, cookies);
    assert.equal((await fetch(logout.location, { redirect: "manual" })).headers.get("location"), admin());
  });

  for (const url of ["/crash", "/crash-late"])
    it(`refuses the request for ${url}, and starts the handler again for the next`, async () => {
      await dev.after(async () => assert.equal((await dev.get(url)).status, 503), /shop\.ts:10: .* ended with code 3/);
      assert.equal((await dev.get("/")).version, "v0");
    });

  it("finishes a request on the code with which it began", async () => {
    let begun: ReturnType<Dev["get"]> | undefined;
    await dev.after(
      () => void (begun = dev.get("/", { "x-await-file": project.pathOf(".finish") })),
      /waiting for a file/,
    );
    await dev.after(edit("handlers/version.ts", "v0", "next"), updated);
    assert.equal((await dev.get("/")).version, "next");
    project.save(".finish", "");
    assert.equal((await begun)?.version, "v0");
    await restore("handlers/version.ts");
  });

  it("fails no request while a rule gains and loses a handler, and its handler a body", async () => {
    project.save(
      "handlers/second.ts",
      'export default (request, next) => (request.headers.set("x-second", "yes"), next(request));',
    );
    const more = sources["shop.ts"]
      .replace("{ stamp: {", '{ second: { entry: "handlers/second.ts" }, stamp: { requestBody: true,')
      .replace("[filters.stamp]", "[filters.stamp, filters.second]");
    const statuses = new Set<number>();
    const over = new AbortController();
    const traffic = [1, 2].map(async () => {
      while (!over.signal.aborted) statuses.add((await dev.get("/")).status);
    });
    try {
      await dev.after(() => project.save("shop.ts", more), updated);
      assert.match((await dev.get("/")).text, /x-second/);
      await restore("shop.ts");
      assert.doesNotMatch((await dev.get("/")).text, /x-second/);
    } finally {
      over.abort();
      await Promise.all(traffic);
    }
    assert.deepEqual([...statuses], [200]);
  });

  it("follows a file that the app reads", async () => {
    await dev.after(() => project.save("target.txt", "/second", "rename"), updated);
    assert.equal(JSON.parse((await dev.get("/file")).text).url, "/second");
  });

  it("follows a new file in a new folder, which a save has named before it existed", async () => {
    await dev.after(
      edit("handlers/version.ts", /.*/, 'export * from "../new/deep/version.ts";'),
      /handlers\/version\.ts:1:.*last good/s,
    );
    await dev.after(() => project.save("new/deep/version.ts", 'export const version = "new";'), updated);
    assert.equal((await dev.get("/")).version, "new");
    await restore("handlers/version.ts");
  });

  it("makes a request wait for the code that was just saved", async () => {
    // The new code says when it has begun to load, and listens only once a file exists.
    const [loading, go] = [project.pathOf(".loading"), project.pathOf(".go")];
    const slow = `import fs from "node:fs"; fs.writeFileSync("${loading}", "");
      while (!fs.existsSync("${go}")) await new Promise((done) => setTimeout(done, 10));
      export const version = "slow";`;
    project.save("handlers/version.ts", slow);
    await until(() => existsSync(loading), patienceMs);
    const waiting = dev.get("/");
    assert.equal((await dev.get("/route")).status, 200);
    await dev.after(() => project.save(".go", ""), updated);
    assert.equal((await waiting).version, "slow");
    await restore("handlers/version.ts");
  });

  it("survives an app that exits", async () => {
    await dev.after(edit("main.ts", "\n\n", "\nprocess.exit(4);\n"), /exited with code 4.*last good/s);
    assert.equal((await dev.get("/")).version, "v0");
    await restore("main.ts");
  });

  it("gives up on an app that never ends, once it is mended", async () => {
    const hang = `import fs from "node:fs"; fs.writeFileSync(".hangs", ""); for (;;);`;
    project.save("main.ts", hang);
    await until(() => existsSync(project.pathOf(".hangs")), patienceMs);
    project.save("target.txt", "/mended");
    await restore("main.ts");
    assert.equal(JSON.parse((await dev.get("/file")).text).url, "/mended");
  });

  it("closes what a deleted guard has guarded, and says how to open it", async () => {
    const output = await dev.after(edit("shop.ts", /.*new gw\.HttpFilter.*/, ""), updated);
    assert.match(output, /ERROR shop\.ts:21: \[shop\/admin\].*guard HTTPFilter shop\/shop-sso was deleted/);
    assert.match(output, /restart `gatewright dev`/);
    assert.equal((await browse(admin())).status, 500);
    await restore("shop.ts");
    assert.equal((await browse(admin())).status, 302);
  });

  it("fails no request during saves with each kind of mistake, and names their lines", async () => {
    const { requests, failures } = await saveUnderTraffic(project, dev, 24);
    assert.deepEqual(failures, []);
    assert.ok(requests > 24);
    await until(() => childrenOf(dev).filter(({ command }) => command.includes("main.mjs")).length === 1);
  });

  it("leaves nothing behind after Ctrl-C", async () => {
    assert.deepEqual(await assertLeavesNothing(dev, "SIGINT"), [0, null]);
  });

  describe("in a CommonJS project that starts with a mistake", () => {
    const server = createServer((_, response) => response.end("mine"));
    let authority: string;
    const main = `import { createShop } from "./shop";
      const { App } = require("cdk8s");
      enum Stage { Local }
      require("node:assert").equal(__filename, require("node:path").resolve("main.ts"), Stage.Local);
      createShop(new App()).synth();`;

    before(async () => {
      await dev.stop();
      authority = readFileSync(authorityFile(), "utf8");
      const port = await freePort();
      server.listen(port, "127.0.0.1");
      project = createProject({
        ...sources,
        "package.json": "{}",
        "main.ts": `${main})`,
        "shop.ts": sources["shop.ts"].replace("allowFrom:", 'envFrom: [gw.Secret.fromName("keys")], allowFrom:'),
        "handlers/version.ts": 'export const version = process.env["VERSION"] + String(process.env["PATH"]);',
      });
      dev = await startDev(project, ["--backend", `shop-app=${port}`, "--secret", "keys/VERSION=a=b"]);
    });
    after(() => server.close().closeAllConnections());

    it("waits for the fix, and then uses the given backend and Secret, but not our variables", async () => {
      await until(
        () => /main\.ts:5: .*nothing is served/s.test(dev.lines.join("\n")),
        patienceMs,
        () => dev.lines.join("\n"),
      );
      await dev.after(() => project.save("main.ts", main), ready);
      assert.deepEqual(await dev.get("/"), { status: 200, version: "a=bundefined", text: "mine" });
    });

    it("names each option that has no effect, and what to do about a port in use", async () => {
      assert.doesNotMatch(dev.lines.join("\n"), /has no effect|until your server listens/);
      const flags = ["--port", `80=${dev.ports.http}`, "--port", "81=8081", "--backend", "a=1", "--backend", "b=1"];
      const secrets = ["keys", "kys", "other/keys"].flatMap((name) => ["--secret", `${name}/VERSION=1`]);
      const second = await startDev(project, [...flags, ...secrets, "--backend", `shop-app=${await freePort()}`]);
      try {
        const output = await second.after(() => undefined, /each save is served/);
        assert.deepEqual(output.match(/(?<=WARN +)\S.*(?= has no effect)/g), [
          "the backend a",
          "the backend b",
          "the Secret kys",
          "the Secret other/keys",
          "--port 81=8081",
        ]);
        assert.match(output, /shop-app returns 503 until your server listens on 127.0.0.1:\d+/);
        assert.match(output, /in use by another process.*--port 80=PORT.*started with errors/s);
      } finally {
        await second.stop();
      }
    });

    it("has kept its CA, whose key only the user can read", async () => {
      assert.equal(readFileSync(authorityFile(), "utf8"), authority);
      assert.equal((await browse(admin())).status, 302);
      assert.equal(statSync(authorityFile().replace("ca.pem", "ca-key.pem")).mode & 0o077, 0);
    });

    it("leaves nothing behind if it is killed", () => assertLeavesNothing(dev, "SIGKILL"));
  });
});
