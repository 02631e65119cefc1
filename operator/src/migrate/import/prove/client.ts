// Sends the probes (test requests) of `gatewright import --prove` to a proxy, and records each response.
import { Agent, type IncomingMessage, request } from "node:http";
import { connect, isIPv6 } from "node:net";
import { connect as connectTls } from "node:tls";
import { fieldsOf, textOf } from "../../../core/lib/index.ts";
import { stringMapOf } from "../input/objects.ts";
import type { KeyAndCertificate } from "./echo.ts";
import type { Probe, ProbeOutcome } from "./proof.ts";

export type ProbeTarget = {
  readonly address: string;
  /** The port to which a probe is sent. Undefined if nothing listens for it. */
  readonly portOf: (probe: Probe) => number | undefined;
  readonly usesProxyProtocol: boolean;
  readonly credentials?: KeyAndCertificate;
};

export const noResponse = "no answer";
const timeoutMs = 30_000;
const maxTextLength = 200;
const maxBurstMs = 20_000;

/** Sends the probes over a few connections, and returns their outcomes in the same order. */
export async function sendProbes(
  target: ProbeTarget,
  probes: readonly Probe[],
  onSent: () => void = () => undefined,
): Promise<readonly ProbeOutcome[]> {
  const outcomes: ProbeOutcome[] = [];
  const queue = probes.entries();

  async function runWorker(): Promise<void> {
    let connection: { readonly key: string; readonly agent: Agent } | undefined;
    try {
      for (const [index, probe] of queue) {
        const port = target.portOf(probe);
        // Equal keys share a connection. A probe with a body gets its own, since a rejected body closes it.
        const key = [port, probe.host, probe.address, probe.hasCertificate, probe.bodyBytes && index].join();
        if (connection?.key !== key) {
          connection?.agent.destroy();
          connection = { key, agent: createAgent(target, port ?? 0, probe) };
        }
        outcomes[index] = port === undefined ? { status: noResponse } : await sendRepeatedly(connection.agent, probe);
        onSent();
      }
    } finally {
      connection?.agent.destroy();
    }
  }

  await Promise.all(Array.from({ length: 6 }, runWorker));
  return outcomes;
}

function createAgent(target: ProbeTarget, port: number, { scheme, host, address, hasCertificate }: Probe): Agent {
  const agent = new Agent({ keepAlive: true });
  // https://www.haproxy.org/download/3.0/doc/proxy-protocol.txt
  const proxyAddresses = isIPv6(address) ? `TCP6 ${address} ::1` : `TCP4 ${address} 127.0.0.1`;
  const proxyHeader = target.usesProxyProtocol
    ? `PROXY ${proxyAddresses} 50000 ${scheme === "https" ? 443 : 80}\r\n`
    : "";
  // The request must get the socket while it connects. Node fails a request whose socket has unread bytes, which a quick
  // server's part of the TLS handshake would be.
  agent.createConnection = () => {
    const socket = connect({ host: target.address, port, noDelay: true, timeout: timeoutMs });
    socket.on("error", () => socket.destroy()).on("timeout", () => socket.destroy());
    if (proxyHeader !== "") socket.write(proxyHeader);
    if (scheme === "http") return socket;
    // Nothing verifies the server: probes have no real credentials, and certificates are not compared.
    return connectTls({
      socket,
      servername: host,
      rejectUnauthorized: false,
      ...(hasCertificate && target.credentials),
    });
  };
  return agent;
}

async function sendInSession(agent: Agent, probe: Probe): Promise<ProbeOutcome> {
  const first = await sendProbe(agent, probe);
  const cookie = [probe.headers["cookie"], first["set-cookie"]?.split(";", 1)[0]].filter(Boolean).join("; ");
  const pods = new Set([first["pod"]]);
  for (let count = 0; count < 20; count++)
    pods.add((await sendProbe(agent, { ...probe, headers: { ...probe.headers, cookie } }))["pod"]);
  return { ...first, pods: String(pods.size) };
}

async function sendRepeatedly(agent: Agent, probe: Probe): Promise<ProbeOutcome> {
  const { burst } = probe;
  if (burst === undefined) return probe.session ? sendInSession(agent, probe) : sendProbe(agent, probe);
  const start = performance.now();
  for (let passed = 0; ; passed++) {
    const outcome = await sendProbe(agent, probe);
    const elapsedMs = performance.now() - start;
    if (outcome["status"] !== "200")
      return { ...outcome, burst: passed >= burst.size ? "limited" : `limited after ${passed}` };
    if (passed > burst.size + 1 + (burst.perSecond * elapsedMs) / 1000 || elapsedMs > maxBurstMs) return outcome;
  }
}

const sendProbe = (agent: Agent, probe: Probe): Promise<ProbeOutcome> =>
  new Promise((resolve) => {
    const { method, path, host, headers, bodyBytes } = probe;
    let hasResponse = false;
    const signal = AbortSignal.timeout(timeoutMs);
    request({ agent, method, path, headers: { host, ...headers }, maxHeaderSize: 256 * 1024, signal }, (response) => {
      hasResponse = true;
      let text = "";
      response.setEncoding("latin1").on("data", (chunk: string) => (text = (text + chunk).slice(0, maxTextLength)));
      response.on("close", () => resolve({ ...outcomeOf(probe, response), text }));
    })
      .on("error", () => hasResponse || resolve({ status: noResponse }))
      .end(bodyBytes === undefined ? undefined : Buffer.alloc(bodyBytes));
  });

function outcomeOf({ scheme, host }: Probe, { statusCode, headers, complete }: IncomingMessage): ProbeOutcome {
  const encoded = headers["content-type"]?.split("; seen=")[1] ?? textOf(headers["x-probe-seen"]);
  const { headers: forwarded, ...seen } = fieldsOf(JSON.parse(Buffer.from(encoded, "base64url").toString() || "{}"));
  const prefixed = (prefix: string, all: unknown) =>
    [...stringMapOf(all)].map(([name, value]) => [prefix + name, value] as const);
  const { location, "set-cookie": cookies = [], "access-control-allow-origin": origin = "*" } = headers;
  return {
    ...Object.fromEntries([
      ...prefixed("", seen),
      ...prefixed("request ", forwarded),
      ...prefixed("response ", headers),
    ]),
    status: String(statusCode),
    body: complete ? "complete" : "cut off",
    "set-cookie": cookies[0] ?? "",
    cookie: cookies
      .map((cookie) => `${cookie.split("=", 1)[0]}${/; *httponly/i.test(cookie) ? "; HttpOnly" : ""}`)
      .join(),
    credentials: origin !== "*" && headers["access-control-allow-credentials"] === "true" ? "allowed" : "",
    ...(location && { location: URL.parse(location, `${scheme}://${host}`)?.href ?? location }),
  };
}
