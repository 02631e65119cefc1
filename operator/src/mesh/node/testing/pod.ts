// A pod for tests: serves requests on port 8080, and sends those that its parent asks for. Started by
// `createNodeNetwork`.
import { Agent, createServer, request } from "node:http";
import type { PodRequest, PodResponse } from "./node-network.ts";

const [name = ""] = process.argv.slice(2);

// The timeout is long, so that only the node closes idle connections.
createServer({ keepAliveTimeout: 60_000, joinDuplicateHeaders: true }, (incoming, response) => {
  const { method, url, headers, socket } = incoming;
  const text = JSON.stringify({
    pod: name,
    method,
    url,
    headers,
    client: socket.remoteAddress,
    clientPort: socket.remotePort,
  });
  response.setHeader("x-caller", headers["x-forwarded-client-cert"] ?? "");
  const delayMs = Number(headers["x-delay-ms"] ?? 0);
  if (delayMs === 0) response.end(text);
  else setTimeout(() => response.end(text), delayMs);
})
  .on("upgrade", ({ headers }, socket) => {
    const caller = String(headers["x-forwarded-client-cert"]);
    socket.end(
      `HTTP/1.1 101 Switching Protocols\r\nconnection: upgrade\r\nupgrade: websocket\r\nx-caller: ${caller}\r\n\r\n`,
    );
  })
  .listen(8080, "::", () => process.send?.({ kind: "ready" }));

// The delay is long, because keep-alive probes would make an idle connection look busy.
const kept = new Agent({ keepAlive: true, keepAliveMsecs: 60_000, maxSockets: 1 });

const send = ({ url, headers, keepAlive, timeoutMs = 4_000 }: PodRequest): Promise<PodResponse> =>
  new Promise((resolve) => {
    const agent = keepAlive === true ? kept : false;
    const asked = request(url, { headers: { ...headers }, agent, timeout: timeoutMs }, (response) => {
      let body = "";
      response.setEncoding("utf8").on("data", (chunk: string) => (body += chunk));
      response.on("end", () =>
        resolve({ kind: "response", status: response.statusCode ?? 0, headers: response.headers, body }),
      );
      response.on("error", (error) => resolve({ kind: "failed", message: error.message }));
    });
    asked.on("upgrade", (response, socket) => {
      socket.destroy();
      resolve({ kind: "response", status: response.statusCode ?? 0, headers: response.headers, body: "" });
    });
    asked.on("timeout", () => asked.destroy(new Error("timeout")));
    asked.on("error", (error) => resolve({ kind: "failed", message: error.message }));
    asked.end();
  });

process.on("message", ({ id, asked }: { id: number; asked: PodRequest }) => {
  void send(asked).then((answer) => process.send?.({ kind: "answer", id, answer }));
});
process.on("disconnect", () => process.exit(0));
