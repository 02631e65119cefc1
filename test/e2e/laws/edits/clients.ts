// Clients whose requests stay open until the test lets them go on, or makes them leave.
import { type IncomingHttpHeaders, request } from "node:http";
import { type ClientHttp2Session, connect } from "node:http2";
import type { Readable } from "node:stream";
import { host } from "./platform.ts";
import type { Protocol, Proxy } from "./proxy.ts";

export type Sent = {
  readonly protocol: Protocol;
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** An upload sends `o` at once and `k` when it goes on. A WebSocket sends `ok` when it goes on. */
  readonly kind?: "upload" | "websocket" | undefined;
};

export type Outcome =
  | { readonly kind: "response"; readonly status: number; readonly headers: IncomingHttpHeaders; readonly body: string }
  | { readonly kind: "reset" };

export type Client = {
  readonly ended: Promise<Outcome>;
  /** Undefined while the request is open. */
  readonly outcome: () => Outcome | undefined;
  readonly goOn: () => void;
  readonly leave: () => void;
};

type Controls = Pick<Client, "goOn" | "leave">;
type Finish = (outcome: Outcome) => void;

const reset: Outcome = { kind: "reset" };

function read(stream: Readable, status: number, headers: IncomingHttpHeaders, finish: Finish): void {
  let body = "";
  stream.on("data", (chunk: Buffer) => (body += chunk.toString()));
  stream.on("end", () => finish({ kind: "response", status, headers, body })).on("error", () => finish(reset));
}

function sendHttp1(proxy: Proxy, { path, headers, kind }: Sent, finish: Finish): Controls {
  const upgrade = kind === "websocket" && { connection: "upgrade", upgrade: "websocket" };
  const socket = proxy.connect("HTTP/1.1");
  const asked = request({
    createConnection: () => socket,
    method: kind === "upload" ? "POST" : "GET",
    path,
    headers: { host, ...headers, ...upgrade },
  });
  const goneOn = Promise.withResolvers<void>();
  asked.on("error", () => finish(reset));
  asked.on("response", (response) => read(response, response.statusCode ?? 0, response.headers, finish));
  asked.on("upgrade", (response) => {
    socket.on("error", () => finish(reset)).on("close", () => finish(reset));
    socket.once("data", (echo: Buffer) =>
      finish({ kind: "response", status: 101, headers: response.headers, body: echo.toString() }),
    );
    void goneOn.promise.then(() => socket.write("ok"));
  });
  if (kind === "upload") {
    asked.write("o");
    void goneOn.promise.then(() => asked.end("k"));
  } else asked.end();
  return { goOn: goneOn.resolve, leave: () => void socket.destroy() };
}

function sendHttp2(session: ClientHttp2Session, { path, headers, kind }: Sent, finish: Finish): Controls {
  const stream = session.request({ ":method": kind === "upload" ? "POST" : "GET", ":path": path, ...headers });
  stream.on("response", (got) => read(stream, got[":status"] ?? 0, got, finish));
  stream.on("error", () => finish(reset)).on("close", () => finish(reset));
  if (kind === "upload") stream.write("o");
  const goOn = () => {
    if (stream.writable) stream.end("k");
  };
  return { goOn, leave: () => void stream.destroy() };
}

/** Requests over HTTP/2 share a connection. Those over HTTP/1.1 have one each. */
export function createClients(proxy: Proxy) {
  let session: ClientHttp2Session | undefined;
  const all: Controls[] = [];
  function sessionOf(): ClientHttp2Session {
    if (session === undefined || session.closed || session.destroyed)
      session = connect(`${proxy.scheme}://${host}`, { createConnection: () => proxy.connect("HTTP/2") }).on(
        "error",
        () => undefined,
      );
    return session;
  }
  return {
    send(sent: Sent): Client {
      let outcome: Outcome | undefined;
      const { promise, resolve } = Promise.withResolvers<Outcome>();
      const finish: Finish = (first) => resolve((outcome ??= first));
      const controls =
        sent.protocol === "HTTP/2" ? sendHttp2(sessionOf(), sent, finish) : sendHttp1(proxy, sent, finish);
      all.push(controls);
      return { ...controls, ended: promise, outcome: () => outcome };
    },
    [Symbol.dispose]() {
      for (const { leave } of all) leave();
      session?.destroy();
    },
  };
}

export type Clients = ReturnType<typeof createClients>;
