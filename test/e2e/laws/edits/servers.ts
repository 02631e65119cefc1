// The backend and the servers of filters. All approve each request, but they keep those of their places waiting.
import { once } from "node:events";
import type { IncomingMessage, RequestListener, ServerResponse } from "node:http";
import { createServer as createHttp2Server, type Http2Session } from "node:http2";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { serve } from "@gatewright/middleware";
import { startHttpServer } from "../../../support/http-server.ts";
import { startStrictProvider } from "../../../support/strict-provider.ts";
import { buildModules } from "./code.ts";
import { type Holder, type Place, places, traitsOf } from "./places.ts";

export type Servers = Awaited<ReturnType<typeof startServers>>;

const placeOf = (path: unknown) => places.find((place) => place === String(path).split("/")[1]);

function createGate() {
  let closed: PromiseWithResolvers<void> | undefined;
  const waiting = new Map<Place, number>();
  return {
    close: () => {
      closed = Promise.withResolvers();
      waiting.clear();
    },
    open: () => {
      closed?.resolve();
      closed = undefined;
    },
    /** How many requests have come to wait at a place since the gate was closed. */
    countAt: (place: Place) => waiting.get(place) ?? 0,
    pass: async (holder: Holder, place: Place | undefined) => {
      if (closed === undefined || place === undefined || traitsOf(place).holder !== holder) return;
      waiting.set(place, (waiting.get(place) ?? 0) + 1);
      await closed.promise;
    },
  };
}

type Gate = ReturnType<typeof createGate>;

async function answer(gate: Gate, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const place = placeOf(request.url);
  const body = await text(request).catch(() => undefined);
  if (body === undefined) return;
  const page = request.method === "POST" ? body : "ok";
  const streams = place !== undefined && traitsOf(place).streams;
  response.setHeader("cache-control", "max-age=600");
  if (streams) response.write(page.slice(0, 1));
  await gate.pass("backend", place);
  response.end(streams ? page.slice(1) : page);
}

/** A gRPC message with `overall_code: OK`. */
const withinLimit = Buffer.from([0, 0, 0, 0, 2, 8, 1]);

async function startLimits(closing: AsyncDisposableStack, gate: Gate): Promise<number> {
  const sessions = new Set<Http2Session>();
  const server = createHttp2Server((request, response) => {
    request.resume();
    void gate.pass("limits", "quota").then(() => {
      if (request.stream.destroyed) return;
      response.setHeader("content-type", "application/grpc");
      response.addTrailers({ "grpc-status": "0" });
      response.end(withinLimit);
    });
  }).on("session", (session) => sessions.add(session));
  await once(server.listen(0, "127.0.0.1"), "listening");
  closing.defer(() => {
    server.close();
    for (const session of sessions) session.destroy();
  });
  return (server.address() as AddressInfo).port;
}

export async function startServers(closing: AsyncDisposableStack) {
  const gate = createGate();
  async function start(listener: RequestListener) {
    const started = closing.adopt(await startHttpServer(listener), ({ close }) => close());
    // Otherwise Node closes idle connections, and a request that Envoy sends just then gets 503.
    started.server.keepAliveTimeout = 0;
    return started;
  }
  const approve = (holder: Holder) =>
    start(({ headers, url }, response) => {
      void gate.pass(holder, placeOf(headers["x-forwarded-uri"] ?? url)).then(() => response.end());
    });

  /** The paths that the backend has got, so that a request cannot pass a guard unseen. */
  const arrived = new Set<string>();
  const backend = await start((request, response) => {
    arrived.add(request.url ?? "");
    void answer(gate, request, response);
  });
  backend.server.on("upgrade", ({ url = "" }, socket) => {
    arrived.add(url);
    socket.on("error", () => socket.destroy()).on("end", () => socket.destroy());
    socket.write("HTTP/1.1 101 Switching Protocols\r\nconnection: upgrade\r\nupgrade: websocket\r\n\r\n");
    void gate.pass("backend", "websocket");
    socket.pipe(socket);
  });

  const processor = await serve(
    {
      timeoutMs: 300_000,
      handle: async (request, next) => {
        await gate.pass("processor", placeOf(new URL(request.url).pathname));
        return await next();
      },
    },
    { port: 0, host: "127.0.0.1", log: () => undefined },
  );
  closing.defer(() => processor.close());

  const front = await start((request, response) => {
    const place = request.url?.endsWith("/token") ? "login" : undefined;
    void gate
      .pass("provider", place)
      .then(() => request.destroyed || provider.server.emit("request", request, response));
  });
  const provider = closing.adopt(
    await startStrictProvider({ realm: {} }, `http://127.0.0.1:${front.port}`),
    ({ close }) => close(),
  );

  const modules = await buildModules();
  const code = await start(({ url = "" }, response) => response.end(modules.get(url)?.bytes));
  const ports: Readonly<Record<Holder, number>> = {
    auth: (await approve("auth")).port,
    listener: (await approve("listener")).port,
    callee: (await approve("callee")).port,
    limits: await startLimits(closing, gate),
    processor: processor.port,
    provider: front.port,
    backend: backend.port,
  };
  closing.defer(gate.open);
  return {
    gate,
    arrived,
    ports,
    issuer: provider.issuerOf("realm"),
    codeHost: `127.0.0.1:${code.port}`,
    sourceOf: (path: string) => ({ url: `http://127.0.0.1:${code.port}${path}`, sha256: modules.get(path)?.sha256 }),
  };
}
