// The process of `startVisitors`. It answers each line of its input with the visits since the last one.
import http from "node:http";
import https from "node:https";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { TLSSocket } from "node:tls";
import type { Visit, Visitor, Visits } from "./visitors.ts";

const visitors: Readonly<Record<string, Visitor>> = JSON.parse(process.argv[2] ?? "");
let visits: Visits = {};

const ask = (client: typeof http | typeof https, agent: http.Agent, { url, headers }: Visitor) =>
  new Promise<Visit>((resolve) => {
    const fail = (error: Error) => resolve({ status: 0, error: error.message });
    const request = client.get(url, { agent, headers, timeout: 5_000 }, (response) => {
      const { socket, statusCode: status = 0 } = response;
      const certificate = socket instanceof TLSSocket ? socket.getPeerCertificate().serialNumber : undefined;
      let body = "";
      response.on("data", (chunk: Buffer) => (body += String(chunk))).on("error", fail);
      response.on("end", () => resolve({ status, service: /"service": "([\w-]+)"/.exec(body)?.[1], certificate }));
    });
    request.on("timeout", () => request.destroy(new Error("timeout"))).on("error", fail);
  });

async function visit(name: string, visitor: Visitor): Promise<never> {
  const client = visitor.url.startsWith("https:") ? https : http;
  const agent = new client.Agent({ keepAlive: !visitor.reconnects, rejectUnauthorized: false, maxCachedSessions: 0 });
  for (;;) {
    const answer = await ask(client, agent, visitor);
    (visits[name] ??= []).push(answer);
    await sleep(visitor.pauseMs ?? 50);
  }
}

for (const [name, visitor] of Object.entries(visitors)) void visit(name, visitor);
createInterface(process.stdin)
  .on("line", () => {
    process.stdout.write(`${JSON.stringify(visits)}\n`);
    visits = {};
  })
  .on("close", () => process.exit(0));
