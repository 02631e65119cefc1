// A minimal gRPC backend and client.
import { once } from "node:events";
import { connect, createServer, type IncomingHttpHeaders, type ServerHttp2Stream } from "node:http2";
import type { AddressInfo } from "node:net";

export type GrpcBackend = { readonly port: number; readonly seen: () => number; readonly close: () => void };

/** Answers with its name, the path and the headers that it saw, and an OK or the status in `x-grpc-status`. */
export async function startGrpcBackend(name: string): Promise<GrpcBackend> {
  let seen = 0;
  const server = createServer();
  server.on("stream", (stream: ServerHttp2Stream, headers) => {
    seen++;
    stream.respond(
      { ":status": 200, "content-type": "application/grpc", "x-backend": name, "x-seen": JSON.stringify(headers) },
      { waitForTrailers: true },
    );
    stream.on("wantTrailers", () => stream.sendTrailers({ "grpc-status": headers["x-grpc-status"] ?? "0" }));
    stream.resume().end();
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  return { port: (server.address() as AddressInfo).port, seen: () => seen, close: () => server.close() };
}

export type GrpcReply = {
  readonly backend: string | undefined;
  readonly grpcStatus: string;
  readonly headers: IncomingHttpHeaders;
};

/** Makes one call, on a connection of its own. */
export function callGrpc(
  port: number,
  host: string,
  path: string,
  headers: Readonly<Record<string, string>> = {},
): Promise<GrpcReply> {
  return new Promise((resolve, reject) => {
    const session = connect(`http://127.0.0.1:${port}`);
    session.on("error", reject);
    const stream = session.request({
      ":method": "POST",
      ":path": path,
      ":authority": host,
      "content-type": "application/grpc",
      te: "trailers",
      ...headers,
    });
    let answered: IncomingHttpHeaders = {};
    let trailers: IncomingHttpHeaders = {};
    stream.on("response", (received) => (answered = received));
    stream.on("trailers", (received) => (trailers = received));
    stream.on("error", reject);
    stream.on("close", () => {
      session.close();
      const backend = answered["x-backend"];
      const grpcStatus = String(trailers["grpc-status"] ?? answered["grpc-status"]);
      resolve({ backend: backend === undefined ? undefined : String(backend), grpcStatus, headers: answered });
    });
    stream.resume().end();
  });
}
