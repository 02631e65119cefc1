import assert from "node:assert/strict";
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import { makeCertificate } from "../../../../../test/support/certificates.ts";
import { until } from "../../../../../test/support/wait.ts";
import { createGrpcServer, type GrpcServer } from "./index.ts";

const { certificate, privateKey } = makeCertificate({ dnsNames: ["ads"], authority: true });
const credentials = {
  material: () => ({ certificate, privateKey: { reveal: () => privateKey }, authorities: certificate }),
  onChange: () => () => undefined,
};
const tls = { cert: certificate, key: privateKey, ca: certificate, servername: "ads", ALPNProtocols: ["h2"] };

/** Like a frozen Envoy, or one whose node is gone, such a client never closes its side. */
const frozen = (port: number) => ({ host: "127.0.0.1", port, allowHalfOpen: true });

describe("a gRPC server that closes", () => {
  let server: GrpcServer;
  const sockets: Socket[] = [];

  function watched(socket: Socket): Socket {
    sockets.push(socket);
    return socket.on("error", () => undefined).resume();
  }

  async function assertCloses(): Promise<void> {
    assert.ok(sockets.every((socket) => socket.readable));
    await server.close(0);
    await until(() => sockets.every((socket) => !socket.readable));
  }

  beforeEach(() => {
    server = createGrpcServer({ methods: {}, maxReceiveBytes: 1_000, keepaliveMs: 30_000 });
  });
  afterEach(() => {
    for (const socket of sockets.splice(0)) socket.destroy();
  });

  it("does not wait for a frozen client", async () => {
    const port = await server.listen("127.0.0.1:0");
    await once(watched(connect(frozen(port))), "data");
    await assertCloses();
  });

  it("does not wait for a frozen client with TLS", async () => {
    const port = await server.listen("127.0.0.1:0", credentials);
    await once(watched(connectTls({ ...frozen(port), ...tls })), "data");
    await assertCloses();
  });

  it("closes a connection whose handshake has not ended", async () => {
    const port = await server.listen("127.0.0.1:0", credentials);
    await once(watched(connect(frozen(port))), "connect");
    // Connections are accepted in order, so the first has been accepted once this one gets the server's settings.
    await once(watched(connectTls({ host: "127.0.0.1", port, ...tls })), "data");
    await assertCloses();
  });

  it("does not wait out the grace period if its clients with TLS have left", async () => {
    const port = await server.listen("127.0.0.1:0", credentials);
    await once(watched(connectTls({ host: "127.0.0.1", port, ...tls })), "data");
    await server.close(3_600_000);
  });
});
