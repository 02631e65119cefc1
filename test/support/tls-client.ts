import { connect, type ConnectionOptions } from "node:tls";

export type TlsTarget = {
  readonly port: number;
  /** Sent as SNI and as `Host`. */
  readonly host: string;
  /** The client certificate. */
  readonly shows?: { readonly certificate: string; readonly privateKey: string };
  /** A TLS session to resume. */
  readonly session?: Buffer;
  readonly maxVersion?: ConnectionOptions["maxVersion"];
  readonly ciphers?: string;
  /** Sent as SNI instead of `host`. */
  readonly serverName?: string;
  /** Further header lines. */
  readonly headers?: readonly string[];
};

export type TlsOutcome = {
  /** The HTTP status, or why there is none. */
  readonly answer: string;
  /** The whole response. */
  readonly text: string;
  readonly resumed: boolean;
  readonly sessions: readonly Buffer[];
};

/** Sends one HTTP/1.1 request over a new TLS connection, without verifying the server. Never throws. */
export function askByTls({
  port,
  host,
  shows,
  session,
  maxVersion,
  ciphers,
  serverName = host,
  headers = [],
}: TlsTarget): Promise<TlsOutcome> {
  return new Promise((resolve) => {
    const sessions: Buffer[] = [];
    let text = "";
    let resumed = false;
    const socket = connect({
      host: "127.0.0.1",
      port,
      servername: serverName,
      rejectUnauthorized: false,
      ALPNProtocols: ["http/1.1"],
      ...(shows && { cert: shows.certificate, key: shows.privateKey }),
      ...(session && { session }),
      ...(maxVersion && { minVersion: "TLSv1", maxVersion }),
      ...(ciphers !== undefined && { ciphers }),
    });
    const end = (answer: string) => {
      socket.destroy();
      resolve({ answer, text, resumed, sessions });
    };
    socket.setTimeout(10_000, () => end("nothing within 10 s"));
    socket.on("session", (made: Buffer) => sessions.push(made));
    socket.on("secureConnect", () => {
      resumed = socket.isSessionReused();
      socket.write(["GET / HTTP/1.1", `host: ${host}`, "connection: close", ...headers, "\r\n"].join("\r\n"));
    });
    socket.on("data", (chunk: Buffer) => {
      text += chunk.toString("latin1");
      // After a response of its own, Envoy waits for the client to close first.
      if (isComplete(text)) socket.end();
    });
    socket.on("error", (error: NodeJS.ErrnoException) => end(`error: ${error.code ?? error.message}`));
    socket.on("close", () => end(/^HTTP\/1\.1 (\d+)/.exec(text)?.[1] ?? "error: closed without an answer"));
  });
}

function isComplete(response: string): boolean {
  const [, length, body] = /\r\ncontent-length: (\d+)(?:\r\n.+)*\r\n\r\n([\s\S]*)/.exec(response) ?? [];
  return body !== undefined && body.length >= Number(length);
}
