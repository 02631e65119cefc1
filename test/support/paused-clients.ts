// Clients that ask for a response and then read nothing, and a backend whose responses are large enough to notice.
import { randomBytes } from "node:crypto";
import { type ClientHttp2Session, connect } from "node:http2";
import type { Socket } from "node:net";
import { Readable, type Writable } from "node:stream";

const chunk = randomBytes(65_536);

/** Answers `/N` with N MiB, as fast as they are taken, and any other path with a word. */
export function serveMebibytes({ url = "" }: { readonly url?: string | undefined }, response: Writable): void {
  const mebibytes = Number(url.slice(1));
  const body = mebibytes > 0 ? Array.from({ length: 16 * mebibytes }, () => chunk) : ["small"];
  Readable.from(body, { highWaterMark: 1 }).pipe(response);
}

export type PausedRequest = { readonly host: string; readonly path: string; readonly authorization?: string };

export const ignoringErrors = <T extends NodeJS.EventEmitter>(emitter: T): T => emitter.on("error", () => undefined);

export function pauseOverHttp1(socket: Socket, { host, path, authorization }: PausedRequest): Socket {
  const credentials = authorization === undefined ? "" : `authorization: ${authorization}\r\n`;
  ignoringErrors(socket).pause().write(`GET ${path} HTTP/1.1\r\nhost: ${host}\r\n${credentials}\r\n`);
  return socket;
}

export function pauseOverHttp2(socket: Socket, request: PausedRequest, streams: number): ClientHttp2Session {
  const { host, path, authorization } = request;
  const session = ignoringErrors(
    connect(`${"encrypted" in socket ? "https" : "http"}://${host}`, {
      createConnection: () => socket,
      maxSessionMemory: 100,
      settings: { initialWindowSize: 16_384 },
    }),
  );
  for (let count = 0; count < streams; count++)
    ignoringErrors(session.request({ ":path": path, ...(authorization !== undefined && { authorization }) })).pause();
  return session;
}
