// `rbac` on TCP, TLS and UDP, on a real Envoy. The backends speak first, so a refused client must not even get their greeting.
import assert from "node:assert/strict";
import { createSocket, type Socket as UdpSocket } from "node:dgram";
import { once } from "node:events";
import { rm, writeFile } from "node:fs/promises";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { join } from "node:path";
import { connect as connectTls, createServer as createTlsServer } from "node:tls";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { poll } from "../../support/wait.ts";
import { makeCertificate } from "../../support/certificates.ts";
import { envoyBinary } from "../../support/envoy.ts";
import { freePort } from "../../support/free-port.ts";
import { manifestText } from "../../support/manifest.ts";
import { typedFilter } from "../support/filters.ts";
import { gatewayClass, joinDocuments, service } from "../support/manifests.ts";
import { type Standalone, startStandalone } from "../support/standalone.ts";

const api = "gateway.networking.k8s.io/v1";
const { certificate: cert, privateKey: key } = makeCertificate({ dnsNames: ["*.example"] });
const list = (action: string, ...ranges: readonly string[]) => ({
  rbac: { action, policies: [{ name: "list", principals: ranges.map((cidr) => ({ cidr })) }] },
});
const onPath = { rbac: { action: "DENY", policies: [{ name: "admin", permissions: [{ pathPrefix: "/admin" }] }] } };
const on = (kind: string, name: string, sectionName?: string) => ({ targetRefs: [{ kind, name, sectionName }] });
const route = (kind: string, name: string, sectionName: string, backend: string) =>
  manifestText(kind, name, {
    apiVersion: api,
    spec: {
      parentRefs: [{ name: "gw", sectionName }],
      ...(kind === "TLSRoute" && { hostnames: [`${name}.example`] }),
      rules: [{ backendRefs: [{ name: backend, port: 80 }] }],
    },
  });

/** Admits 192.0.2.0/24, 2001:db8::/32 and the lower half of 127.0.0.0/24, but not the `banned`. */
const ofGateway = (...banned: readonly string[]) =>
  joinDocuments(
    typedFilter("near", { ...on("Gateway", "gw"), ...list("ALLOW", "127.0.0.9/25", "192.0.2.0/24", "2001:db8::/32") }),
    typedFilter("banned", {
      ...on("Gateway", "gw"),
      ...list("DENY", ...banned),
      except: [{ clientCIDRs: ["127.0.0.65"] }, { clientCIDRs: ["127.0.0.64"], path: { value: "/" } }],
    }),
  );

const readAll = (socket: Socket) =>
  new Promise<string>((resolve) => {
    let text = "";
    socket.on("data", (data) => (text += String(data)));
    socket.on("error", () => undefined).on("close", () => resolve(text));
  });

describe("address lists, with real traffic", function () {
  this.timeout(60_000);
  const ports = { tcp: 0, own: 0, closed: 0, held: 0, tls: 0, udp: 0, "own-udp": 0 };
  let greetings = 0;
  const greet = (socket: Socket) => void socket.on("error", () => undefined).end("hello", () => greetings++);
  const [plain, secure, echo] = [createServer(greet), createTlsServer({ cert, key }, greet), createSocket("udp4")];
  const held = createServer((socket) => void socket.on("error", () => undefined).pipe(socket));
  const sockets: UdpSocket[] = [echo];
  let gateway: Standalone;
  let folder: string | undefined;

  const open = (port: number, localAddress: string) => connect({ host: "127.0.0.1", port, localAddress });
  /** With the PROXY protocol optional, Envoy waits for the first bytes. */
  const overTcp = (port: number, from: string, first = "hi\r\n") => {
    const socket = open(port, from);
    socket.write(first);
    return readAll(socket);
  };
  const overTls = (name: string, from: string) =>
    readAll(connectTls({ socket: open(ports.tls, from), servername: `${name}.example`, rejectUnauthorized: false }));

  async function sender(address: string) {
    const socket = createSocket("udp4");
    sockets.push(socket);
    await once(socket.bind(0, address), "listening");
    const answers: string[] = [];
    socket.on("message", (message) => answers.push(String(message)));
    return { answers, send: (port: number, text: string) => socket.send(text, port, "127.0.0.1") };
  }

  /** Sends from `address` until an admitted client has had several answers, and says whether `address` had any. */
  async function isAnswered(port: number, address: string | Awaited<ReturnType<typeof sender>>): Promise<boolean> {
    const [own, admitted] = [typeof address === "string" ? await sender(address) : address, await sender("127.0.0.2")];
    const text = String(Math.random());
    await poll("answers to an admitted client", async () => {
      for (const each of [own, admitted]) each.send(port, text);
      return own.answers.includes(text) || admitted.answers.length > 2 || undefined;
    });
    return own.answers.includes(text);
  }

  before(async () => {
    await Promise.all([plain, secure, held].map((server) => once(server.listen(0, "127.0.0.1"), "listening")));
    await once(echo.bind(0, "127.0.0.1"), "listening");
    echo.on("message", (message, { address, port }) => echo.send(message, port, address));
    for (const name of Object.keys(ports)) Object.assign(ports, { [name]: await freePort() });
    const listeners = [
      ...(["tcp", "own", "closed", "held"] as const).map((name) => ({ name, port: ports[name], protocol: "TCP" })),
      ...(["udp", "own-udp"] as const).map((name) => ({ name, port: ports[name], protocol: "UDP" })),
      { name: "pass", port: ports.tls, protocol: "TLS", tls: { mode: "Passthrough" } },
      {
        name: "end",
        port: ports.tls,
        protocol: "TLS",
        hostname: "end.example",
        tls: { mode: "Terminate", certificateRefs: [{ name: "cert" }] },
      },
    ];
    const infrastructure = { parametersRef: { group: "config.aether.io", kind: "MeshConfig", name: "own" } };
    const all = joinDocuments(
      gatewayClass,
      manifestText("MeshConfig", "own", { spec: { clients: { proxyProtocol: "Optional" } } }),
      manifestText("Gateway", "gw", { spec: { gatewayClassName: "gatewright", infrastructure, listeners } }),
      manifestText("Secret", "cert", {
        type: "kubernetes.io/tls",
        stringData: { "tls.crt": cert, "tls.key": key },
      }),
      service("plain", [plain.address() as AddressInfo]),
      service("secure", [secure.address() as AddressInfo]),
      service("echo", [echo.address()]).replaceAll("name: http,", "$& protocol: UDP,"),
      ...["tcp", "own", "closed"].map((name) => route("TCPRoute", name, name, "plain")),
      ...["udp", "own-udp"].map((name) => route("UDPRoute", name, name, "echo")),
      ...["open", "own", "closed"].map((name) => route("TLSRoute", name, "pass", "secure")),
      service("held", [held.address() as AddressInfo]),
      route("TCPRoute", "held", "held", "held"),
      route("TLSRoute", "end", "end", "plain"),
      typedFilter("of-routes", {
        targetRefs: [
          { kind: "TCPRoute", name: "own" },
          { kind: "TLSRoute", name: "own" },
          { kind: "UDPRoute", name: "own-udp" },
          { kind: "Gateway", name: "gw", sectionName: "end" },
        ],
        ...list("ALLOW", "127.0.0.2/32", "127.0.0.200/32"),
      }),
      typedFilter("for-http", { ...on("Gateway", "gw"), ...onPath }),
      typedFilter("for-listener", { ...on("Gateway", "gw", "closed"), ...onPath }),
      typedFilter("for-route", { ...on("TLSRoute", "closed"), ...onPath }),
    );
    // A listener would drain for ten minutes.
    folder = temporaryFolder("lists");
    const envoy = join(folder, "envoy");
    await writeFile(envoy, `#!/bin/sh\nexec '${await envoyBinary()}' --drain-time-s 1 "$@"\n`, { mode: 0o755 });
    gateway = await startStandalone({
      args: ["--envoy", envoy],
      files: { "all.yaml": all, "lists.yaml": ofGateway("127.0.0.64/30") },
    });
    await poll("the Gateway", async () => (await overTcp(ports.tcp, "127.0.0.2")) || undefined);
  });

  after(async () => {
    await gateway?.close();
    if (folder) await rm(folder, { recursive: true });
    for (const each of [plain, secure, held, ...sockets]) each.close();
  });

  const clients = ["127.0.0.2", "127.0.0.3", "127.0.0.64", "127.0.0.65", "127.0.0.200"];
  async function admittedOf(ask: (from: string) => Promise<unknown>): Promise<readonly string[]> {
    const answers = await Promise.all(clients.map(ask));
    return clients.filter((_, index) => answers[index]);
  }

  it("of a Gateway add up, on each protocol", async () => {
    const admitted = ["127.0.0.2", "127.0.0.3", "127.0.0.65"];
    assert.deepEqual(await admittedOf((from) => overTcp(ports.tcp, from)), admitted);
    assert.deepEqual(await admittedOf((from) => overTls("open", from)), admitted);
    assert.deepEqual(await admittedOf((from) => isAnswered(ports.udp, from)), admitted);
  });

  it("of a route or listener admit nobody whom those of the Gateway refuse", async () => {
    assert.deepEqual(await admittedOf((from) => overTcp(ports.own, from)), ["127.0.0.2"]);
    for (const name of ["own", "end"]) assert.deepEqual(await admittedOf((from) => overTls(name, from)), ["127.0.0.2"]);
    assert.deepEqual(await admittedOf((from) => isAnswered(ports["own-udp"], from)), ["127.0.0.2"]);
  });

  it("open no connection to the backend for a refused client", async () => {
    const earlier = greetings;
    assert.deepEqual([await overTcp(ports.own, "127.0.0.3"), await overTcp(ports.own, "127.0.0.2")], ["", "hello"]);
    assert.equal(greetings, earlier + 1);
  });

  it("decide by the address of the PROXY protocol", async () => {
    const named = (family: string, client: string) =>
      overTcp(
        ports.tcp,
        "127.0.0.2",
        `PROXY TCP${family} ${client} ${family === "4" ? "127.0.0.1" : "::1"} 4000 80\r\n`,
      );
    const admitted = [named("4", "192.0.2.1"), named("6", "2001:db8::1"), named("6", "::ffff:192.0.2.1")];
    const refused = [named("4", "198.51.100.1"), named("6", "2001:db9::1"), named("6", "::ffff:127.0.0.64")];
    assert.deepEqual(await Promise.all([...admitted, ...refused]), ["hello", "hello", "hello", "", "", ""]);
  });

  it("are the only guards there: another one closes what it names, and says so", async () => {
    assert.deepEqual([await overTcp(ports.closed, "127.0.0.2"), await overTls("closed", "127.0.0.2")], ["", ""]);
    const statusOf = async (kind: string, name: string) =>
      JSON.stringify((await gateway.statusWhen(kind, "team-a", name, () => true)).status);
    assert.match(
      await statusOf("HTTPFilter", "for-listener"),
      /listener closed of Gateway team-a\/gw refuses all clients/,
    );
    assert.match(await statusOf("HTTPFilter", "for-route"), /TLSRoute closed refuses all clients/);
    assert.match(
      await statusOf("TLSRoute", "closed"),
      /all clients are refused, because the guard HTTPFilter team-a\/for-route/,
    );
    assert.match(await statusOf("HTTPFilter", "for-http"), /does not apply to listeners tcp, .* stay unprotected/);
    assert.doesNotMatch(await statusOf("HTTPFilter", "near"), /"False"|serves no requests/);
  });

  it("apply an edit to new connections, and to the open sessions of UDP", async () => {
    const session = await sender("127.0.0.3");
    assert.equal(await isAnswered(ports.udp, session), true);
    await gateway.write("lists.yaml", ofGateway("127.0.0.3/32"));
    await poll("the refusal", async () => (await overTcp(ports.tcp, "127.0.0.3")) === "" || undefined);
    await poll("the end of the session", async () => !(await isAnswered(ports.udp, session)) || undefined);
    assert.equal(await overTcp(ports.tcp, "127.0.0.64"), "hello");
  });

  it("end an open TCP connection that an edit refuses, once it has drained", async () => {
    const socket = open(ports.held, "127.0.0.4");
    const all = readAll(socket);
    socket.write("hi\r\n");
    await once(socket, "data");
    await gateway.write("lists.yaml", ofGateway("127.0.0.4/32"));
    assert.equal(await all, "hi\r\n");
    assert.equal(await overTcp(ports.held, "127.0.0.4"), "");
  });

  it("close everything while one of them is invalid, or cannot be read", async () => {
    for (const [name, spec] of Object.entries({ invalid: list("DENY", "192.0.2.300/32"), unread: { rbak: {} } })) {
      await gateway.write("more.yaml", typedFilter(name, { ...on("Gateway", "gw"), ...spec }));
      await poll(`the refusal by ${name}`, async () => (await overTcp(ports.tcp, "127.0.0.2")) === "" || undefined);
      await gateway.write("more.yaml", service("unused", []));
      await poll("the repair", async () => (await overTcp(ports.tcp, "127.0.0.2")) || undefined);
    }
  });
});
