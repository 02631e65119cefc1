// The echo servers that replace Services in `import --prove`. Headers of the test request tell them how to behave.
import { once } from "node:events";
import { createServer as createHttpServer, type IncomingMessage, type ServerResponse } from "node:http";
import {
  createServer as createHttp2Server,
  createSecureServer,
  type Http2ServerRequest,
  type Http2ServerResponse,
} from "node:http2";
import { connect, createServer, type Server, type Socket } from "node:net";
import type { Writable } from "node:stream";
import { isToken } from "../../../core/envoy-facts/index.ts";
import { parseList } from "../nginx/values.ts";
import { testLogin } from "./proof.ts";

export const loopback = "127.0.0.1";
export type KeyAndCertificate = { readonly cert: string; readonly key: string };

export type EchoServers = {
  /** The port of the server for a Service, which starts on first use. */
  readonly portOf: (service: string, pod?: number) => Promise<number>;
  /** A port that refuses connections, and that the kernel gives to no other server until `close`. */
  readonly reserveClosedPort: () => Promise<number>;
  readonly close: () => void;
};

type EchoRequest = IncomingMessage | Http2ServerRequest;
type EchoResponse = ServerResponse | Http2ServerResponse;

const tlsHandshakeByte = 0x16;

export async function listenOnLoopback(server: Server): Promise<number> {
  await once(server.listen(0, loopback), "listening");
  const address = server.address();
  return typeof address === "object" && address !== null ? address.port : 0;
}

/** Each port accepts HTTP/1.1 and HTTP/2, with and without TLS. */
export function createEchoServers(credentials: KeyAndCertificate): EchoServers {
  const ports = new Map<string, Promise<number>>();
  const services = new Map<number | undefined, string>();
  const servers: Server[] = [];
  const sockets = new Set<Socket>();
  const handle = (request: EchoRequest, response: EchoResponse) =>
    void request.resume().once("end", () => respond(services.get(request.socket.localPort) ?? "", request, response));
  const http1 = createHttpServer(handle);
  const http2 = createHttp2Server(handle);
  const secure = createSecureServer({ ...credentials, allowHTTP1: true }, handle);

  function accept(socket: Socket): void {
    sockets.add(socket);
    socket.on("error", () => socket.destroy()).on("close", () => sockets.delete(socket));
    socket.once("readable", () => {
      const start: unknown = socket.read();
      if (!Buffer.isBuffer(start)) return;
      socket.unshift(start);
      (start[0] === tlsHandshakeByte ? secure : start.toString("latin1", 0, 3) === "PRI" ? http2 : http1).emit(
        "connection",
        socket,
      );
    });
  }

  async function open(service: string): Promise<number> {
    const server = createServer({ noDelay: true }, accept);
    servers.push(server);
    const port = await listenOnLoopback(server);
    services.set(port, service);
    return port;
  }

  return {
    portOf: (service, pod = 0) => {
      const port = ports.get(`${service} ${pod}`) ?? open(service);
      ports.set(`${service} ${pod}`, port);
      return port;
    },
    reserveClosedPort: async () => {
      // An open connection keeps its local port in use, but nothing listens on that port.
      const socket = connect({ host: loopback, port: await open(""), localAddress: loopback });
      sockets.add(socket);
      await once(socket, "connect");
      return socket.on("error", () => undefined).localPort ?? 0;
    },
    close: () => {
      for (const server of servers) server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}

function respond(service: string, request: EchoRequest, response: EchoResponse): void {
  const { "x-large": _, ...headers } = request.headers;
  if (headers["x-sent-from"] !== undefined) return respondAsAuthServer(request, response);
  const [plain, secure] = request.httpVersionMajor === 2 ? ["h2c", "h2"] : ["http", "https"];
  const protocol = "encrypted" in request.socket ? secure : plain;
  const requestDescription = {
    service,
    pod: request.socket.localPort,
    path: request.url,
    protocol,
    headers: { host: headers[":authority"], ...headers },
  };
  response.statusCode = Number(/^[2-5]\d\d$/.exec(String(headers["x-code"] ?? headers["x-probe-status"]))?.[0] ?? 200);
  // The description of the request goes into a header, so that HEAD and compressed responses have it too.
  const encoded = Buffer.from(JSON.stringify(requestDescription)).toString("base64url");
  response.setHeader("x-probe-seen", encoded);
  // `x-code` marks a request for an error page. The client gets only that page's content headers, so the description
  // goes into Content-Type too.
  if (headers["x-code"] !== undefined) response.setHeader("content-type", `text/plain; seen=${encoded}`);
  response.setHeader("server", "echo");
  const body: Writable = response;
  const streamMs = headers["x-probe-stream-ms"];
  const ticks = streamMs === undefined ? undefined : setInterval(() => body.write("line\n"), 200);
  const end = setTimeout(
    () => {
      clearInterval(ticks);
      body.end();
    },
    Number(streamMs ?? headers["x-probe-silence-ms"] ?? 0),
  );
  body.once("close", () => [ticks, end].forEach(clearTimeout));
}

/**
 * Responds to an authentication request, as oauth2-proxy does. The probe's login cookie says at which path the request
 * must arrive, and which identity headers to return.
 */
function respondAsAuthServer({ headers, url = "" }: EchoRequest, response: EchoResponse): void {
  const cookie = new RegExp(`${testLogin.cookie}=([^;]*)`).exec(headers.cookie ?? "")?.[1];
  const cookieParams = new URLSearchParams(cookie);
  const isAtPath = ["", url.split("?")[0]].includes(cookieParams.get("path") ?? "");
  response.statusCode = cookie === undefined ? 401 : isAtPath ? 202 : 404;
  for (const name of parseList(cookieParams.get("headers") ?? "").filter(isToken))
    response.setHeader(name, testLogin.user);
  response.end();
}
