import assert from "node:assert/strict";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { once } from "node:events";
import { text } from "node:stream/consumers";
import { Worker } from "node:worker_threads";
import { makeCertificate } from "../../../../test/support/certificates.ts";
import { sendRequest } from "./transport.ts";

/** A forward proxy that is also the server. It sets `answered` once it has answered a ClientHello. */
const proxySource = `
  const { parentPort, workerData: { cert, key, answered } } = require("node:worker_threads");
  const report = () => (Atomics.store(answered, 0, 1), Atomics.notify(answered, 0));
  const SNICallback = (_, done) => (done(), setImmediate(report));
  const server = require("node:https").createServer({ cert, key, SNICallback }, (_, response) => response.end("ok"));
  const proxy = require("node:http").createServer().on("connect", (_, socket) => {
    socket.write("HTTP/1.1 200 OK\\r\\n\\r\\n", () => server.emit("connection", socket));
  });
  proxy.listen(0, "127.0.0.1", () => parentPort.postMessage(proxy.address().port));`;

describe("sendRequest() through a tunnel", () => {
  it("gets the response of a server that answers the TLS handshake before the request has its socket", async () => {
    const { certificate: cert, privateKey: key } = makeCertificate({ dnsNames: ["a.test"] });
    const answered = new Int32Array(new SharedArrayBuffer(4));
    const worker = new Worker(proxySource, { eval: true, workerData: { cert, key, answered } });
    // Blocks this thread, as a busy machine would. The wait runs out if no ClientHello has been sent yet.
    const block = (message: unknown) => {
      if ((message as { request: { method: string } }).request.method === "GET") Atomics.wait(answered, 0, 0, 500);
    };
    subscribe("http.client.request.created", block);
    try {
      const [port] = await once(worker, "message");
      const { status, body } = await sendRequest({
        url: new URL("https://a.test/"),
        method: "GET",
        headers: {},
        addresses: [],
        proxy: { kind: "proxy", hostname: "127.0.0.1", port, isTls: false },
        trust: undefined,
        isInsecure: true,
        stallMs: 30_000,
        signal: new AbortController().signal,
      });
      assert.deepEqual([status, await text(body)], [200, "ok"]);
    } finally {
      unsubscribe("http.client.request.created", block);
      await worker.terminate();
    }
  });
});
