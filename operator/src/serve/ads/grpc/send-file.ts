import { createReadStream, type ReadStream } from "node:fs";
import type { ServerHttp2Stream } from "node:http2";
import { type GrpcPeer, peerOf } from "./call.ts";

export type FindFile = (path: string, peer: GrpcPeer) => Promise<string | undefined>;

/**
 * Files are sent in pieces of this size, each only when the network has taken the previous one. Envoy's flow control
 * allows 256 MiB, so the whole file would otherwise wait in memory, once for each Envoy.
 */
const pieceBytes = 64 * 1024;

/** Responds to an HTTP/2 GET request on the xDS port with a file, such as a module that an Envoy downloads. */
export function sendFile(stream: ServerHttp2Stream, path: string, findFile: FindFile): void {
  stream.on("error", () => undefined);
  serveFile(stream, path, findFile).catch(() => {
    if (stream.headersSent) stream.destroy();
    else respond(stream, 503);
  });
}

async function serveFile(stream: ServerHttp2Stream, path: string, findFile: FindFile): Promise<void> {
  const file = await findFile(path, peerOf(stream));
  if (file === undefined) return respond(stream, 404);
  const source: ReadStream = createReadStream(file, { highWaterMark: pieceBytes });
  for await (const piece of source) {
    if (stream.destroyed) return;
    if (!stream.headersSent) stream.respond({ ":status": 200, "content-type": "application/octet-stream" });
    await writePiece(stream, piece);
  }
  stream.end();
}

function respond(stream: ServerHttp2Stream, status: number): void {
  if (!stream.destroyed) stream.respond({ ":status": status }, { endStream: true });
}

/** Writes a piece, and resolves when the network has taken it or the client has disconnected. */
const writePiece = (stream: ServerHttp2Stream, piece: unknown): Promise<void> =>
  new Promise((resolve, reject) => {
    stream.once("close", resolve);
    stream.write(piece, (error) => {
      stream.off("close", resolve);
      if (error) reject(error);
      else resolve();
    });
  });
