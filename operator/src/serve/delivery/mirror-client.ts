// Downloads files, such as modules, from the mirror: the operator's cache, served over HTTP/2 on its xDS port.
import { connect } from "node:http2";
import { PassThrough, pipeline } from "node:stream";
import { messageOf, trustAnchorsOf } from "../../core/lib/index.ts";
import { type HttpResponse, ModuleFault } from "../../modules/index.ts";

/** The operator's xDS port, and what a client needs for mTLS with it. */
export type OperatorAccess = {
  /** In the form `host:port`. */
  readonly address: string;
  /** The name in the operator's certificate. */
  readonly servername: string;
  readonly ca: Buffer;
  readonly cert: Buffer;
  readonly key: Buffer;
};

/**
 * How long a request may go without data. It is short, because a Service without ready pods may drop packets, and a
 * starting replica must not wait long.
 */
const idleTimeoutMs = 3_000;

/** Sends a GET request to the operator, on a connection of its own. */
export const getFromMirror = (
  { address, ...tls }: OperatorAccess,
  path: string,
  signal: AbortSignal,
): Promise<HttpResponse> =>
  new Promise((resolve, reject) => {
    const fail = (error: unknown) =>
      reject(
        new ModuleFault("FetchFailed", `the operator cannot be reached: ${messageOf(error)}`, { isPassing: true }),
      );
    const session = connect(`https://${address}`, { ...tls, ca: trustAnchorsOf(tls.ca) }).on("error", fail);
    // Destroy the socket ourselves on an error: after a TLS alert, Node never closes it.
    session.on("connect", (_, socket) => socket.on("error", () => socket.destroy()));
    session.setTimeout(idleTimeoutMs, () => session.destroy(new Error("timeout")));
    const stream = session.request({ ":path": path }, { signal }).on("error", fail);
    // Start to read at once, into a buffer. If an HTTP/2 stream closes before its reader starts, Node treats it as
    // broken, although it has all its data.
    const body = pipeline(stream, new PassThrough(), () => undefined).on("error", fail);
    stream.on("response", (headers) => resolve({ status: headers[":status"] ?? 0, headers: {}, body }));
    stream.on("close", () => {
      session.close();
      fail("it closed the stream");
    });
  });
