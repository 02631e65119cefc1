// Node has no QUIC, so tests ask aioquic: https://github.com/aiortc/aioquic
import { execFileSync, spawn } from "node:child_process";
import { hash } from "node:crypto";
import { once } from "node:events";
import { connect } from "node:http2";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { buffer } from "node:stream/consumers";
import { connect as connectTls } from "node:tls";
import type { Certificate } from "./certificates.ts";
import { type Answer, parseEcho, type SendOptions } from "./http-client.ts";
import { installOnce } from "./install-once.ts";

const packages = [
  // 1.12 verifies by the rules of the Web PKI, which the certificates of our tests do not follow.
  "aioquic==1.9.3",
  "attrs==26.2.0",
  "certifi==2026.10.19.post1",
  "cffi==2.1.1",
  "cryptography==51.0.1",
  "pycparser==3.13",
  "pylsqpack==1.2.2",
  "pyopenssl==26.5.1",
  "service-identity==26.1.0",
  "typing-extensions==4.16.0",
];

/** Returns the folder with the packages. */
export function installAioquic(): Promise<string> {
  const pip = ["python3", "-m", "pip", "install", "--quiet", "--no-deps", "--upgrade", "--only-binary=:all:"];
  // Compiled packages work with only one version of Python.
  const python = execFileSync("python3", ["--version"], { encoding: "utf8" });
  const name = `aioquic-${hash("sha256", python + packages.join()).slice(0, 8)}`;
  return installOnce(name, (folder) => [...pip, `--target=${folder}`, ...packages]);
}

export type SecureRequest = Omit<SendOptions, "agent"> & {
  readonly address?: string;
  readonly port: number;
  readonly host: string;
  readonly path?: string;
  /** The source address. */
  readonly from?: string;
  /** Default: `host`. */
  readonly serverName?: string;
  /** Default: any certificate is accepted. */
  readonly ca?: string;
  readonly identity?: Certificate;
};

export type Http3Client = {
  /** Requests with the same `connection` share one. Rejects if the connection or the stream fails. */
  readonly send: (
    request: SecureRequest & { readonly connection?: string },
  ) => Promise<Answer & { readonly allowsEarlyData: boolean }>;
  readonly close: () => Promise<void>;
};

type Line = {
  readonly id: number;
  readonly error?: string;
  readonly headers: readonly (readonly [string, string])[];
  readonly body: string;
  readonly allowsEarlyData: boolean;
};

/** These protocols have no `transfer-encoding`: a body of unknown length only lacks `content-length`. */
const headersOf = ({ method = "GET", host, path = "/", headers, body }: SecureRequest) => ({
  ":method": method,
  ":scheme": "https",
  ":authority": host,
  ":path": path,
  ...(body !== undefined && !headers?.["transfer-encoding"] && { "content-length": String(Buffer.byteLength(body)) }),
  ...Object.fromEntries(
    Object.entries(headers ?? {})
      .filter(([name]) => name !== "transfer-encoding")
      .map(([name, value]) => [name.toLowerCase(), value]),
  ),
});

function answerOf({ ":status": status, ...headers }: Answer["headers"], bytes: Buffer): Answer {
  const body = bytes.toString();
  return { status: Number(status), headers, body, echo: parseEcho(String(headers["content-type"]), body) };
}

export async function startHttp3Client(): Promise<Http3Client> {
  const child = spawn("python3", [join(import.meta.dirname, "http3-client.py")], {
    env: { ...process.env, PYTHONPATH: await installAioquic() },
    stdio: ["pipe", "pipe", "inherit"],
  });
  const exited = once(child, "exit");
  const waiting: ((line: Line) => void)[] = [];
  createInterface(child.stdout).on("line", (text) => {
    const line = JSON.parse(text) as Line;
    waiting[line.id]?.(line);
  });
  return {
    send: async (request) => {
      const { address = "127.0.0.1", host, serverName = host, identity, body = "", timeoutMs = 10_000 } = request;
      const { promise, resolve } = Promise.withResolvers<Line>();
      const line = JSON.stringify({
        ...request,
        id: waiting.push(resolve) - 1,
        address,
        serverName,
        timeoutMs,
        identity: identity && identity.certificate + identity.privateKey,
        headers: Object.entries(headersOf(request)).flatMap(([name, all]) => [all].flat().map((one) => [name, one])),
        body: Buffer.from(body).toString("base64"),
      });
      child.stdin.write(`${line}\n`);
      const answer = await promise;
      if (answer.error !== undefined) throw new Error(answer.error);
      const { headers, allowsEarlyData } = answer;
      return { ...answerOf(Object.fromEntries(headers), Buffer.from(answer.body, "base64")), allowsEarlyData };
    },
    close: async () => {
      child.kill();
      await exited;
    },
  };
}

/** The same request over HTTP/2, on a connection of its own. */
export async function sendHttp2(request: SecureRequest): Promise<Answer> {
  const { address = "127.0.0.1", port, host, serverName = host, from, ca, identity, body } = request;
  const socket = connectTls({
    host: address,
    port,
    servername: serverName,
    ALPNProtocols: ["h2"],
    ...(from !== undefined && { localAddress: from }),
    ...(ca === undefined ? { rejectUnauthorized: false } : { ca }),
    ...(identity && { cert: identity.certificate, key: identity.privateKey }),
  });
  const session = connect(`https://${address}:${port}`, { createConnection: () => socket });
  try {
    return await new Promise((resolve, reject) => {
      session.setTimeout(request.timeoutMs ?? 10_000, () => reject(new Error("no answer")));
      session.on("error", reject).on("close", () => reject(new Error("closed")));
      const stream = session.request(headersOf(request), { endStream: body === undefined });
      stream.on("error", reject).on("response", (headers) => {
        buffer(stream).then((bytes) => resolve(answerOf(headers, bytes)), reject);
      });
      if (body !== undefined) stream.end(body);
    });
  } finally {
    session.destroy();
    // After a TLS alert, the session leaves its socket open.
    socket.destroy();
  }
}
