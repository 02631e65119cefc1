// Sends about 50 HTTP and HTTPS requests a second from the lab's network, over busy, mostly idle and new connections. Each input line
// is a `SteadyCommand`, which it answers with the results since the last one as JSON.
import { readFileSync } from "node:fs";
import { Agent, request as httpRequest } from "node:http";
import { Agent as TlsAgent, request as httpsRequest } from "node:https";
import { createInterface } from "node:readline";
import { createSecureContext } from "node:tls";

export type SteadyOptions = {
  readonly address: string;
  readonly host: string;
  /** A file with the certificate that the Gateway must present. */
  readonly authority: string;
  /** A path that a guard must answer with 403 all the time. */
  readonly deniedPath?: string;
};

/** While no test counts the results, a tenth of the requests keeps the connections open. */
export type SteadyCommand = { readonly isCounted: boolean };

export type SteadyResult = {
  readonly answered: number;
  /** Each with its time, in milliseconds since 1970. */
  readonly failures: readonly string[];
};

const intervalMs = 20;
/** Mostly idle connections may be closed between requests, but never during one. */
const rareIntervalMs = 2_500;
const timeoutMs = 15_000;

type Way = {
  readonly name: string;
  readonly request: typeof httpRequest;
  readonly more: object;
  readonly status?: number;
};

function main({ address, host, authority, deniedPath }: SteadyOptions): void {
  const tls = { secureContext: createSecureContext({ ca: readFileSync(authority) }), servername: host };
  const kept = { keepAlive: true, maxSockets: 2 };
  const ways: Way[] = [
    { name: "HTTP, kept", request: httpRequest, more: { port: 80, agent: new Agent(kept) } },
    { name: "HTTP, new", request: httpRequest, more: { port: 80, agent: false } },
    { name: "HTTPS, kept", request: httpsRequest, more: { port: 443, agent: new TlsAgent(kept), ...tls } },
    // Node's agent caches TLS sessions, but each new connection should make a full handshake.
    { name: "HTTPS, new", request: httpsRequest, more: { port: 443, agent: false, ...tls } },
  ];
  if (deniedPath !== undefined)
    ways.push(
      ...ways.map((way) => ({
        ...way,
        name: `${way.name}, denied`,
        more: { ...way.more, path: deniedPath },
        status: 403,
      })),
    );
  let failures: string[] = [];
  let answered = 0;
  const running = new Set<Promise<void>>();

  const ask = ({ name, request, more, status = 200 }: Way): Promise<void> =>
    new Promise((resolve) => {
      const startedMs = Date.now();
      const fail = (what: string) => {
        failures.push(`${startedMs} ${name}: ${what} after ${Date.now() - startedMs} ms`);
        resolve();
      };
      const asked = request({ host: address, headers: { host }, timeout: timeoutMs, ...more }, (response) => {
        response.resume();
        response.on("error", (error) => fail(`body: ${error.message}`));
        response.on("end", () => {
          if (response.statusCode !== status) return fail(`status ${response.statusCode}`);
          answered++;
          resolve();
        });
      });
      asked.on("timeout", () => asked.destroy(new Error("no answer in time")));
      asked.on("error", (error) =>
        fail(`${error.message}${asked.reusedSocket ? " (connection was used before)" : ""}`),
      );
      asked.end();
    });

  const start = (way: Way): void => {
    const work = ask(way).finally(() => running.delete(work));
    running.add(work);
  };
  let turn = 0;
  const sendNext = () => {
    const way = ways[turn++ % ways.length];
    if (way !== undefined) start(way);
  };
  let sending = setInterval(sendNext, 10 * intervalMs);
  const idle: readonly Way[] = [
    { name: "HTTP, idle", request: httpRequest, more: { port: 80, agent: new Agent(kept) } },
    { name: "HTTPS, idle", request: httpsRequest, more: { port: 443, agent: new TlsAgent(kept), ...tls } },
  ];
  setInterval(() => idle.forEach(start), rareIntervalMs);
  const input = createInterface(process.stdin);
  input.on("line", (line) => {
    clearInterval(sending);
    sending = setInterval(sendNext, (JSON.parse(line) as SteadyCommand).isCounted ? intervalMs : 10 * intervalMs);
    void Promise.all(running).then(() => {
      const result: SteadyResult = { answered, failures };
      [answered, failures] = [0, []];
      process.stdout.write(`${JSON.stringify(result)}\n`);
    });
  });
  input.on("close", () => process.exit(0));
}

main(JSON.parse(process.argv[2] ?? "{}") as SteadyOptions);
