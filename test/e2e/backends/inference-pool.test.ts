// InferencePools with one Envoy for all cases. Each case has a host of its own.
import assert from "node:assert/strict";
import { createHash, randomBytes } from "node:crypto";
import { once } from "node:events";
import { createServer, get, type IncomingMessage, type ServerResponse } from "node:http";
import { connect, createServer as createH2cServer } from "node:http2";
import { createServer as createTlsServer } from "node:https";
import type { AddressInfo, Server } from "node:net";
import type { Duplex } from "node:stream";
import {
  asYaml,
  guard,
  httpFilter,
  inferencePool,
  pickerService,
  pod,
  routeTo,
  toPool,
  toService,
} from "../../support/backend-objects.ts";
import { makeCertificate } from "../../support/certificates.ts";
import { type EchoBackend, startEchoBackend } from "../../support/echo-backend.ts";
import { type EndpointPicker, startEndpointPicker } from "../../support/endpoint-picker.ts";
import { freePort } from "../../support/free-port.ts";
import { type Answer, eventually, send, type SendOptions } from "../../support/http-client.ts";
import { filterRef, manifest } from "../../support/manifest.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { type ControlPlane, type DataPlane, startControlPlane, startDataPlane } from "../support/control-plane.ts";
import { gatewayClass, httpGateway, joinDocuments } from "../support/manifests.ts";

const authority = makeCertificate({ dnsNames: ["ca.test"], authority: true });
const destination = "x-gateway-destination-endpoint";
const h2c = "kubernetes.io/h2c";
const patience = { withinMs: 60_000, timeoutMs: 60_000 };
const member = (name: string) => pod(name, { app: name }, "127.0.0.1");
const using = (name: string) => ({
  filters: [filterRef(name)],
});
const trusting = (name: string, hostname: string, target = toService(name)) =>
  manifest("BackendTLSPolicy", name, {
    spec: {
      targetRefs: [target],
      validation: { hostname, caCertificateRefs: [{ group: "", kind: "ConfigMap", name: "ca" }] },
    },
  });

describe("an InferencePool", function () {
  this.timeout(180_000);
  const folder = temporaryFolder("inference");
  let port: number;
  let control: ControlPlane;
  let data: DataPlane;
  let picker: EndpointPicker;
  /** The pool `app` has the first three: two ports of one pod, and one port of another. */
  let one: EchoBackend;
  let two: EchoBackend;
  let three: EchoBackend;
  let outsider: EchoBackend;
  const closers: (() => unknown)[] = [];

  const apply = (...objects: readonly object[]) => control.apply(asYaml(objects));
  const at = (name: string) => ({ port, host: `${name}.example.com` });
  const ask = (name: string, headers: SendOptions["headers"] = {}, more: SendOptions = {}) =>
    send(at(name), "/", { ...patience, headers, ...more });
  const says = (name: string, status: number, options: SendOptions = {}, path = "/") =>
    eventually(at(name), path, (answer) => answer.status === status, { ...patience, ...options });
  const seen = () => one.seen() + two.seen() + three.seen();
  const post = { method: "POST", body: "prompt" };

  async function listen(server: Server): Promise<number> {
    await once(server.listen(0, "127.0.0.1"), "listening");
    closers.push(() => server.close());
    return (server.address() as AddressInfo).port;
  }

  /** A pool of its own with one member, and a route to it. */
  const poolAt = (name: string, number: number, ref: object = {}, more: object = {}) => [
    inferencePool(name, [number], ref, more),
    member(name),
    routeTo(name, toPool(name)),
  ];

  before(async () => {
    port = await freePort();
    picker = await startEndpointPicker("main", makeCertificate({ dnsNames: ["picker.test"], issuer: authority }));
    [one, two, outsider] = await Promise.all([
      startEchoBackend("one"),
      startEchoBackend("two"),
      startEchoBackend("outsider"),
    ]);
    three = await startEchoBackend("three", one.port, "127.0.0.2");
    closers.push(picker.close, one.close, two.close, three.close, outsider.close);
    data = await startDataPlane(folder);
    control = await startControlPlane(folder);
    await control.apply(joinDocuments(gatewayClass, httpGateway(port)));
    await apply(
      ...pickerService("picker", picker.port),
      inferencePool("app", [one.port, two.port]),
      member("app"),
      pod("app-2", { app: "app" }, "127.0.0.2"),
      routeTo("app", { ...toPool("app"), port: 1 }),
    );
    await says("app", 200);
  });

  after(async () => {
    await data?.kill();
    await control?.close();
    await Promise.all(closers.map((close) => close()));
  });

  it("sends a request to the pod and port that the picker names, and tells it who has answered", async () => {
    const members = { one: `127.0.0.1:${one.port}`, two: `127.0.0.1:${two.port}`, three: `127.0.0.2:${one.port}` };
    for (const [name, address] of Object.entries(members))
      for (let round = 0; round < 4; round++) {
        const { echo, headers } = await ask("app", { "x-pick": address }, post);
        assert.deepEqual([echo?.backend, headers["x-served"]], [name, address]);
      }
  });

  it("follows the picker's list if a member refuses the connection", async () => {
    // The second pod does not listen on the second port.
    const list = `127.0.0.2:${two.port},127.0.0.2:${one.port},127.0.0.1:${one.port}`;
    for (let round = 0; round < 6; round++) {
      const { echo, headers } = await ask("app", { "x-pick": list }, post);
      assert.deepEqual([echo?.backend, headers["x-served"]], ["three", `127.0.0.2:${one.port}`]);
    }
  });

  it("balances among its members if the picker names none of them, whatever the client's header says", async () => {
    const wish = `127.0.0.1:${one.port}`;
    const cases = [
      { "x-pick": `127.0.0.1:${outsider.port}` },
      { [destination]: wish, x_gateway_destination_endpoint: wish },
    ];
    for (const headers of cases) {
      const answers: Answer[] = [];
      while (answers.length < 200 && new Set(answers.map(({ echo }) => echo?.backend)).size < 3)
        answers.push(await ask("app", headers));
      assert.deepEqual(new Set(answers.map(({ echo }) => echo?.backend)), new Set(["one", "two", "three"]));
      assert.doesNotMatch(JSON.stringify([answers.map(({ echo }) => echo), picker.calls]), /gateway.destination/);
    }
    assert.equal(outsider.seen(), 0);
  });

  it("gives the client the picker's own answer", async () => {
    const earlier = seen();
    for (const status of [429, 503]) assert.equal((await ask("app", { "x-answer": String(status) })).status, status);
    assert.equal(seen(), earlier);
  });

  it("lets the picker set headers, but not the host, path or method", async () => {
    const set = { ":path": "/admin", ":authority": "other.example.com", ":method": "DELETE", "x-model": "small" };
    const { echo } = await ask("app", { "x-set": JSON.stringify(set) });
    assert.deepEqual(
      [echo?.path, echo?.host, echo?.method, echo?.headers["x-model"]],
      ["/", "app.example.com", "GET", "small"],
    );
  });

  it("passes 8 MiB intact, and server-sent events one by one", async () => {
    const streaming = Promise.withResolvers<ServerResponse>();
    const server = createServer((request, response) => {
      if (request.url === "/events") return streaming.resolve(response);
      const hash = createHash("sha256");
      request.on("data", (chunk: Buffer) => hash.update(chunk)).on("end", () => response.end(hash.digest("hex")));
    });
    await apply(...poolAt("streams", await listen(server)));
    await says("streams", 200);
    const body = randomBytes(8 * 2 ** 20);
    assert.equal(
      (await ask("streams", {}, { method: "POST", body })).body,
      createHash("sha256").update(body).digest("hex"),
    );

    const request = get({
      host: "127.0.0.1",
      port,
      path: "/events",
      headers: { host: "streams.example.com" },
      agent: false,
    });
    const source = await streaming.promise;
    source.writeHead(200, { "content-type": "text/event-stream" }).flushHeaders();
    const [events] = (await once(request, "response")) as [IncomingMessage];
    for (const event of ["data: 1\n\n", "data: 2\n\n"]) {
      source.write(event);
      assert.equal(String(await once(events, "data")), event);
    }
    source.end();
    await once(events, "end");
  });

  it("speaks HTTP/2 with members that ask for it, and passes the trailers of both directions", async () => {
    const server = createH2cServer((request, response) => {
      request.resume().on("end", () => {
        response.addTrailers({ "x-got": String(request.trailers["x-sent"]) });
        response.end(request.httpVersion);
      });
    });
    await apply(...poolAt("h2c", await listen(server), {}, { appProtocol: h2c }));
    assert.equal((await says("h2c", 200)).body, "2.0");
    const session = connect(`http://127.0.0.1:${port}`);
    try {
      const call = session.request({ ":method": "POST", ":authority": "h2c.example.com" }, { waitForTrailers: true });
      call
        .on("wantTrailers", () => call.sendTrailers({ "x-sent": "yes" }))
        .resume()
        .end("prompt");
      const [trailers] = (await once(call, "trailers")) as [Readonly<Record<string, string>>];
      assert.equal(trailers["x-got"], "yes");
    } finally {
      session.destroy();
    }
  });

  it("asks only the picker of the pool that the weights choose, without TLS if its port says so", async () => {
    const plain = await startEndpointPicker("plain");
    closers.push(plain.close);
    const backendRefs = [toPool("app"), toPool("other")];
    await apply(
      ...pickerService("plain", plain.port, h2c),
      ...poolAt("other", outsider.port, { name: "plain" }),
      routeTo("split", {}, { backendRefs }),
    );
    for (const name of ["main", "plain"])
      await eventually(
        at("split"),
        "/",
        ({ status, headers }) => status === 200 && headers["x-picker"] === name,
        patience,
      );
    const earlier = picker.calls.length + plain.calls.length;
    for (let round = 0; round < 20; round++) {
      const { echo, headers } = await ask("split");
      assert.equal(headers["x-picker"], echo?.backend === "outsider" ? "plain" : "main");
    }
    assert.equal(picker.calls.length + plain.calls.length - earlier, 20);
  });

  it("verifies the picker if a BackendTLSPolicy targets it", async () => {
    await apply(
      manifest("ConfigMap", "ca", { data: { "ca.crt": authority.certificate } }),
      ...pickerService("verified", picker.port),
      trusting("verified", "picker.test"),
      ...poolAt("verified", one.port, { name: "verified" }),
    );
    await says("verified", 200);
    await apply(trusting("verified", "other.test"));
    await says("verified", 503);
  });

  it("reaches its members with TLS if a BackendTLSPolicy targets it", async () => {
    const { certificate: cert, privateKey: key } = makeCertificate({ dnsNames: ["model.test"], issuer: authority });
    const server = createTlsServer({ cert, key }, (_, response) => response.end("encrypted"));
    await apply(
      manifest("ConfigMap", "ca", { data: { "ca.crt": authority.certificate } }),
      trusting("secure", "model.test", toPool("secure")),
      ...poolAt("secure", await listen(server)),
    );
    assert.equal((await says("secure", 200)).body, "encrypted");
    assert.match(
      JSON.stringify(control.reconciler.statuses.get("BackendTLSPolicy team-a/secure")?.status),
      /"name":"gw".*"Accepted","status":"True"/,
    );
    await apply(trusting("secure", "other.test", toPool("secure")));
    await says("secure", 503);
  });

  it("passes a WebSocket if the picker answers its headers", async () => {
    const server = createServer((_, response) => response.end()).on("upgrade", (_, socket: Duplex) => {
      socket.write("HTTP/1.1 101 Switching Protocols\r\nconnection: upgrade\r\nupgrade: websocket\r\n\r\n");
      socket.on("error", () => undefined).pipe(socket);
    });
    await apply(...poolAt("sockets", await listen(server)));
    await says("sockets", 200);
    const headers = { host: "sockets.example.com", connection: "upgrade", upgrade: "websocket" };
    const request = get({ host: "127.0.0.1", port, headers, agent: false });
    const [response, socket] = (await once(request, "upgrade")) as [IncomingMessage, Duplex];
    try {
      socket.write("a");
      assert.deepEqual([response.headers["x-picker"], String(await once(socket, "data"))], ["main", "a"]);
    } finally {
      socket.destroy();
    }
  });

  it("asks the picker after the guards of the rule and the pool, and after all changes", async () => {
    const adding = (name: string, more: object = {}) =>
      httpFilter(name, { ...more, headerMutation: { request: { set: [{ name: `x-${name}`, value: "yes" }] } } });
    await apply(
      ...poolAt("guarded", one.port),
      guard("of-pool", [toPool("guarded")]),
      adding("pool", { targetRefs: [toPool("guarded")] }),
      httpFilter("of-rule", {
        rbac: { action: "DENY", policies: [{ name: "a", permissions: [{ pathPrefix: "/private" }] }] },
      }),
      routeTo("guarded", toPool("guarded"), using("of-rule")),
    );
    for (const path of ["/admin", "/private"]) await says("guarded", 403, {}, path);
    await says("guarded", 200);
    const earlier = picker.calls.length;
    for (const path of ["/admin", "/private"]) assert.equal((await send(at("guarded"), path, patience)).status, 403);
    assert.equal(picker.calls.at(-1)?.["x-pool"], "yes");
    assert.equal(picker.calls.length, earlier);
  });

  it("shows the picker the headers, host and path that the member gets", async () => {
    const modifier = (requestHeaderModifier: object) => ({ type: "RequestHeaderModifier", requestHeaderModifier });
    const rewrite = (urlRewrite: object) => ({ type: "URLRewrite", urlRewrite });
    const prefix = (replacePrefixMatch: string) =>
      rewrite({ path: { type: "ReplacePrefixMatch", replacePrefixMatch } });
    const cases = [
      ["/free", "/v1?q=1", prefix("/")],
      ["/free", "/a)%25/v1?q=1", prefix("/a)%25")],
      ["/", "/new/free/v1?q=1", prefix("/new")],
      [
        "/",
        "/all?q=1",
        rewrite({ hostname: "inner.test", path: { type: "ReplaceFullPath", replaceFullPath: "/all" } }),
      ],
      ["/", "/v1/free?q=1", using("swap").filters[0]],
    ] as const;
    const backendRef = { ...toPool("app"), filters: [modifier({ add: [{ name: "x-model", value: "small" }] })] };
    const ofRule = modifier({ set: [{ name: "x-priority", value: "low" }], remove: ["x-tenant"] });
    await apply(
      httpFilter("swap", { pathRewrite: { pattern: String.raw`^/(\w+)/(\w+)$`, replacement: "/$2/$1" } }),
      ...cases.map(([value, , filter], index) =>
        routeTo(`changed-${index}`, backendRef, { matches: [{ path: { value } }], filters: [ofRule, filter] }),
      ),
    );
    for (const [index, [, path]] of cases.entries()) {
      const headers = { "x-priority": "high", x_priority: "high", "x-tenant": "other" };
      const { echo } = await says(`changed-${index}`, 200, { ...post, headers }, "/free/v1?q=1");
      const received = { ...echo?.headers, ":path": echo?.path, ":authority": echo?.host };
      const host = index === 3 ? "inner.test" : `changed-${index}.example.com`;
      const wanted = { ":path": path, ":authority": host, "x-priority": "low", "x-model": "small" };
      for (const request of [picker.calls.at(-1), received]) {
        assert.partialDeepStrictEqual(request, wanted);
        assert.doesNotMatch(JSON.stringify(request), /x_priority|x-tenant/);
      }
    }
  });

  it("gives its credential to the member that is picked, and not to the picker", async () => {
    await apply(
      inferencePool("keyed", [one.port, two.port]),
      member("keyed"),
      manifest("Secret", "key", { data: { key: btoa("model-key") } }),
      httpFilter("key", {
        targetRefs: [toPool("keyed")],
        backendCredential: { header: { name: "x-key", valueFrom: { name: "key", key: "key" } } },
      }),
      routeTo("keyed", toPool("keyed")),
    );
    const headers = { "x-pick": `127.0.0.1:${two.port}` };
    await eventually(at("keyed"), "/", ({ echo }) => echo?.headers["x-key"] === "model-key", patience);
    for (let round = 0; round < 4; round++) assert.equal((await ask("keyed", headers)).echo?.backend, "two");
    assert.doesNotMatch(JSON.stringify(picker.calls), /model-key/);
  });

  it("returns 503 while its picker is down, unless it fails open", async () => {
    const [failing, closed] = await Promise.all([startEndpointPicker("failing"), startEndpointPicker("closed")]);
    closers.push(failing.close, closed.close);
    const open = { failureMode: "FailOpen" };
    await apply(
      ...pickerService("failing", failing.port, h2c),
      ...pickerService("closed", closed.port, h2c),
      ...pickerService("absent"),
      ...poolAt("open", one.port, { name: "failing", ...open }),
      ...poolAt("closed", one.port, { name: "closed" }),
      ...poolAt("absent", one.port, { name: "absent", ...open }),
    );
    for (const name of ["open", "closed"])
      await eventually(at(name), "/", ({ headers }) => headers["x-picker"] !== undefined, { ...patience, ...post });
    failing.close();
    closed.close();
    await says("closed", 503, post);
    const options = { ...post, headers: { [destination]: `127.0.0.1:${outsider.port}` } };
    for (const name of ["open", "absent"]) {
      const { echo } = await says(name, 200, options);
      assert.deepEqual([echo?.backend, echo?.method, echo?.headers[destination]], ["one", "POST", undefined]);
    }
  });

  it("returns 504 after the rule's idle timeout if the picker is silent", async () => {
    await apply(httpFilter("hasty", { idleTimeout: "300ms" }), routeTo("silent", toPool("app"), using("hasty")));
    await says("silent", 504, { headers: { "x-silent": "yes" } });
  });
});
