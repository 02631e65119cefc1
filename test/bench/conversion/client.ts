// Sends a probe, and records what the client and the backend saw.
import { once } from "node:events";
import { type IncomingHttpHeaders, type IncomingMessage, request } from "node:http";
import { connect as connectHttp2 } from "node:http2";
import { connect, type Socket } from "node:net";
import { Duplex, type Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { connect as connectTls, TLSSocket } from "node:tls";
import type { Probe } from "./probes.ts";
import type { Arrival, StandIns } from "./stand-ins.ts";

/** By aspect: `status`, `backend`, `attempts`, `pods`, `target`, `protocol`, `tls`, `body`, `request NAME` and `response NAME`. */
export type Observation = Readonly<Record<string, string>>;

export type Address = { readonly host: string; readonly port: number };
type Answer = {
  readonly status: string;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
  readonly tls?: string;
};

export const noAnswer = "no answer";
const usualClient = "203.0.113.7";

export async function observe(probe: Probe, to: Address, standIns: StandIns): Promise<Observation> {
  const sent = probe.logsIn ? await logIn(probe, to) : probe;
  const others: Socket[] = [];
  for (let count = probe.openConnections ?? 0; count > 0; count--) others.push(await openAndUse(probe, to));
  const arrivals = standIns.expect(probe.backend);
  for (let count = probe.repeats ?? 1; count > 1; count--) await send(sent, to);
  const { status, headers, body, tls } = await send(sent, to);
  for (const socket of others) socket.destroy();
  return {
    status,
    ...(tls !== undefined && { tls }),
    ...(headers["content-encoding"] === undefined && { body: body.slice(0, 100) }),
    ...headerAspects(
      "response",
      Object.entries(headers).flatMap(([name, value]) => [value ?? []].flat().flatMap((one) => [name, one])),
    ),
    ...backendAspects(arrivals, probe),
  };
}

function backendAspects(arrivals: readonly Arrival[], { repeats }: Probe): Observation {
  const last = arrivals.at(-1);
  if (last === undefined) return { backend: "none" };
  return {
    backend: [...new Set(arrivals.map(({ service }) => service))].toSorted().join(" and "),
    attempts: String(arrivals.length),
    target: stable("", last.target),
    protocol: last.protocol,
    ...(repeats && { pods: new Set(arrivals.map(({ pod }) => pod)).size === 1 ? "one" : "several" }),
    ...headerAspects("request", last.rawHeaders),
  };
}

/** These say how a message was carried. `target` and `protocol` have what matters of them. */
const framing = /^(?:date|content-length|transfer-encoding|connection|keep-alive|:status|:method|:path|:scheme)$/i;

function headerAspects(direction: string, raw: readonly string[]): Observation {
  const aspects: Record<string, string> = {};
  for (let index = 0; index < raw.length; index += 2) {
    const name = raw[index] === ":authority" ? "host" : (raw[index] ?? "");
    const key = `${direction} ${name}`;
    if (!framing.test(name)) aspects[key] = [aspects[key] ?? [], stable(name, raw[index + 1] ?? "")].flat().join(",");
  }
  return aspects;
}

/** Replaces what differs between two runs of one implementation. */
function stable(name: string, value: string): string {
  if (
    /request-id$|healthchecked-cluster$|service-time$|-reset$|^retry-after$|^trace(?:parent|state)$|^x-b3-|^x-datadog-/i.test(
      name,
    )
  )
    return "…";
  if (name === "set-cookie") return value.replace(/=[^;]*/, "=…").replace(/expires=[^;]*/i, "expires=…");
  // The order of a query's parameters means nothing.
  const sorted =
    name === "location" ? value.replace(/(?<=\?).*/, (query) => query.split("&").toSorted().join("&")) : value;
  return sorted
    .replaceAll(/(eyJ[\w-]+\.[\w-]+)\.[\w-]+/g, "$1")
    .replaceAll(/\b(state|nonce|code_challenge)=[^&]*/g, "$1=…")
    .replaceAll(/=[\w%+/.=-]{40,}/g, "=…");
}

/** Returns the probe with the cookies of a login, or as it is if no login starts. */
async function logIn(probe: Probe, to: Address): Promise<Probe> {
  const withCookies = ({ headers }: Answer): Probe => {
    const pairs = [headers["set-cookie"] ?? []].flat().map((line) => line.split(";")[0] ?? "");
    return {
      ...probe,
      headers: { ...probe.headers, cookie: pairs.filter((pair) => !pair.endsWith("=deleted")).join("; ") },
    };
  };
  const first = await send(probe, to);
  const asked = URL.parse(first.headers.location ?? "")?.searchParams;
  const callback = URL.parse(asked?.get("redirect_uri") ?? "");
  if (!asked || !callback) return probe;
  const query = { code: Buffer.from(asked.toString()).toString("base64url"), state: asked.get("state") ?? "" };
  return withCookies(await send({ ...withCookies(first), path: callback.pathname, query }, to));
}

async function open(probe: Probe, to: Address): Promise<Socket> {
  const { from = usualClient, host, certificate, isHttp2 } = probe;
  const socket = connect({ ...to, localAddress: from, noDelay: true });
  socket.on("error", () => undefined).setTimeout(10_000, () => socket.destroy(new Error(noAnswer)));
  await once(socket, "connect");
  if (probe.hasProxyProtocol) socket.write(`PROXY TCP4 192.0.2.77 ${to.host} 40000 ${to.port}\r\n`);
  if (!probe.isTls) return socket;
  const ALPNProtocols = isHttp2 ? ["h2", "http/1.1"] : ["http/1.1"];
  // Node fails a request whose socket has unread bytes, such as session tickets. It cannot look through a plain stream.
  // @ts-expect-error -- Node takes a pair of its own streams, but its types lack that form.
  const stream = Duplex.from({ readable: socket, writable: socket });
  const secure = connectTls({
    ...certificate,
    socket: stream,
    servername: host,
    rejectUnauthorized: false,
    ALPNProtocols,
  });
  await once(
    secure.on("error", () => undefined),
    "secureConnect",
  );
  return secure;
}

/** A connection that the proxy has surely accepted. */
async function openAndUse(probe: Probe, to: Address): Promise<Socket> {
  const socket = await open(probe, to);
  socket.write(`GET ${probe.path} HTTP/1.1\r\nhost: ${probe.host}\r\n\r\n`);
  await new Promise((resolve) => socket.once("data", resolve).once("close", resolve));
  return socket;
}

async function send(probe: Probe, to: Address): Promise<Answer> {
  let socket: Socket | undefined;
  try {
    socket = await open(probe, to);
    const secure = socket instanceof TLSSocket ? socket : undefined;
    const tls =
      secure && `${secure.getProtocol()} ${secure.alpnProtocol} ${secure.getPeerX509Certificate()?.serialNumber}`;
    const isHttp2 = secure ? secure.alpnProtocol === "h2" : probe.isHttp2;
    const { status, headers, stream } = await (isHttp2 ? askByHttp2 : askByHttp1)(probe, socket);
    return { status: String(status), headers, body: await text(stream), ...(tls && { tls }) };
  } catch {
    return { status: noAnswer, headers: {}, body: "" };
  } finally {
    socket?.destroy();
  }
}

type Started = { readonly status: unknown; readonly headers: IncomingHttpHeaders; readonly stream: Readable };

function targetOf({ path, suffix, query }: Probe): string {
  const search = new URLSearchParams(query).toString();
  return `${suffix ? path.replace(/\/$/, "") + suffix : path}${search && `?${search}`}`;
}

async function askByHttp1(probe: Probe, socket: Socket): Promise<Started> {
  const headers = { host: probe.host, ...probe.headers };
  const asked = request({ createConnection: () => socket, method: probe.method, path: targetOf(probe), headers });
  const [stream] = (await once(asked.on("error", () => undefined).end(probe.body), "response")) as [IncomingMessage];
  return { status: stream.statusCode, headers: stream.headers, stream };
}

function askByHttp2(probe: Probe, socket: Socket): Promise<Started> {
  return new Promise((resolve, reject) => {
    const origin = `${probe.isTls ? "https" : "http"}://${probe.host}`;
    const stream = connectHttp2(origin, { createConnection: () => socket })
      .on("error", reject)
      .request({ ":method": probe.method, ":authority": probe.host, ":path": targetOf(probe), ...probe.headers });
    stream.on("error", reject).on("close", () => reject(new Error(noAnswer)));
    stream.on("response", (headers) => resolve({ status: headers[":status"], headers, stream })).end(probe.body);
  });
}
