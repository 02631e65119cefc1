// How Envoy ends its calls to processors and endpoint pickers that run on Node's HTTP/2 server, which drops a
// connection after 1,000 stream resets.
import assert from "node:assert/strict";
import { EventEmitter, once } from "node:events";
import { Agent, type IncomingMessage, request, type ServerResponse } from "node:http";
import { text } from "node:stream/consumers";
import { finished } from "node:stream/promises";
import { asYaml, inferencePool, pickerService, pod, routeTo, toPool } from "../../support/backend-objects.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually, send } from "../../support/http-client.ts";
import { startHttpServer } from "../../support/http-server.ts";
import { patienceMs } from "../../support/wait.ts";
import { type ProcessingRequest, type ProcessorCall, startProcessor } from "../../support/processor.ts";
import { allowingClass, rules, typedFilter } from "../support/filters.ts";
import { filterRef } from "../../support/manifest.ts";
import { httpGateway, httpRoute, joinDocuments, service } from "../support/manifests.ts";
import { type Standalone, startStandalone } from "../support/standalone.ts";

const opaque = {
  filter: "envoy.filters.http.ext_proc",
  backendRef: { name: "processor", port: 80 },
  typedConfig: {
    "@type": "type.googleapis.com/envoy.extensions.filters.http.ext_proc.v3.ExternalProcessor",
    message_timeout: "60s",
    processing_mode: { request_body_mode: "STREAMED", response_body_mode: "STREAMED" },
  },
};

describe("Envoy's calls to a server in Node", function () {
  this.timeout(180_000);
  const events = new EventEmitter<{ call: [ProcessorCall]; held: [IncomingMessage, ServerResponse] }>();
  let gateway: Standalone;
  let port: number;
  let servers: readonly { readonly close: () => unknown }[] = [];

  /** Changes nothing, and ends its side when Envoy has. */
  function passOn(call: ProcessorCall): void {
    let isDuplex = false;
    events.emit("call", call);
    call.on("end", () => call.end());
    call.on("data", (message: ProcessingRequest) => {
      for (const part of ["requestHeaders", "responseHeaders"] as const) if (message[part]) call.write({ [part]: {} });
      isDuplex ||= message.protocolConfig?.requestBodyMode === "FULL_DUPLEX_STREAMED";
      for (const part of ["requestBody", "responseBody"] as const) {
        const body = message[part];
        if (body) call.write({ [part]: isDuplex ? { response: { bodyMutation: { streamedResponse: body } } } : {} });
      }
    });
  }

  before(async () => {
    const [app, processor] = await Promise.all([
      startHttpServer((incoming, response) =>
        incoming.url === "/held" ? events.emit("held", incoming, response) : response.end(),
      ),
      startProcessor(passOn),
    ]);
    [servers, port] = [[app, processor], await freePort()];
    const duplex = { body: "FullDuplex" };
    const externalProcessor = { backendRef: { name: "processor", port: 80 }, request: duplex, response: duplex };
    const through = (name: string) =>
      httpRoute(
        name,
        `${name}.example.com`,
        rules({ filters: [filterRef(name)], backendRefs: [{ name: "app", port: 80 }] }),
      );
    const all = joinDocuments(
      allowingClass([opaque.filter]),
      httpGateway(port),
      service("app", [app]),
      service("processor", [processor]),
      typedFilter("processor", { externalProcessor }),
      typedFilter("opaque", opaque),
      through("processor"),
      through("opaque"),
      asYaml([
        ...pickerService("picker", processor.port, "kubernetes.io/h2c"),
        inferencePool("picker", [app.port]),
        pod("picker", { app: "picker" }, "127.0.0.1"),
        routeTo("picker", toPool("picker")),
      ]),
    );
    gateway = await startStandalone({ files: { "all.yaml": all } });
  });

  after(async () => {
    await gateway?.close();
    for (const server of servers) server.close();
  });

  for (const kind of ["processor", "opaque", "picker"]) {
    const host = `${kind}.example.com`;

    /** Starts an upload, and waits until the backend has its first chunk. */
    async function startUpload() {
      await eventually({ port, host }, "/", ({ status }) => status === 200);
      const [called, held] = [once(events, "call"), once(events, "held")];
      const upload = request({
        host: "127.0.0.1",
        port,
        method: "POST",
        path: "/held",
        headers: { host },
        agent: false,
      });
      upload.on("error", () => undefined).write("first");
      const [[call], [incoming, response]] = (await Promise.all([called, held])) as [
        [ProcessorCall],
        [IncomingMessage, ServerResponse],
      ];
      await once(incoming, "data");
      return { upload, call, incoming, response };
    }

    it(`loses neither requests nor an open stream behind a busy server (${kind})`, async () => {
      const { upload, response } = await startUpload();
      const responded = once(upload.end(), "response");
      response.write("first ");
      const stream = text((await responded)[0] as IncomingMessage).catch(String);
      const agent = new Agent({ keepAlive: true, maxSockets: 20 });
      const ask = async () => (await send({ port, host }, "/", { agent, timeoutMs: patienceMs })).status;
      const statuses = await Promise.all(Array.from({ length: 2_000 }, ask)).finally(() => agent.destroy());
      response.end("last");
      assert.deepEqual([new Set(statuses), await stream], [new Set([200]), "first last"]);
    });

    it(`ends the call for an abandoned upload, which the backend does not take for complete (${kind})`, async () => {
      const { upload, call, incoming } = await startUpload();
      const closed = once(call, "close");
      upload.destroy();
      await assert.rejects(finished(incoming), { code: "ECONNRESET" });
      await closed;
    });
  }
});
