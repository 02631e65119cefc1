// With PORT a server, and otherwise a client with the transport of its argument.
const assert = require("node:assert/strict");
const { createServer } = require("node:http");
const { setTimeout: sleep } = require("node:timers/promises");
const { Client } = require("@modelcontextprotocol/sdk/client/index.js");
const { SSEClientTransport } = require("@modelcontextprotocol/sdk/client/sse.js");
const { StreamableHTTPClientTransport } = require("@modelcontextprotocol/sdk/client/streamableHttp.js");
const { McpServer } = require("@modelcontextprotocol/sdk/server/mcp.js");
const { SSEServerTransport } = require("@modelcontextprotocol/sdk/server/sse.js");
const { StreamableHTTPServerTransport } = require("@modelcontextprotocol/sdk/server/streamableHttp.js");

const { PORT, ORIGIN, LOGIN } = process.env;
const about = { name: "test", version: "1" };
const steps = 35;
const content = [{ type: "text", text: "done" }];
const sessions = new Map();

async function work({ _meta: { progressToken }, sendNotification }) {
  for (let progress = 0; progress < steps; progress++) {
    await sendNotification({ method: "notifications/progress", params: { progressToken, progress } });
    await sleep(1000);
  }
  return { content };
}

async function answer(request, response) {
  const session = sessions.get(request.url.split("sessionId=")[1]);
  if (session) return session.handlePostMessage(request, response);
  const server = new McpServer(about);
  server.registerTool("work", {}, work);
  const isSse = request.url === "/sse";
  const transport = isSse ? new SSEServerTransport("/messages", response) : new StreamableHTTPServerTransport({});
  await server.connect(transport);
  return isSse ? sessions.set(transport.sessionId, transport) : transport.handleRequest(request, response);
}

async function check(kind) {
  const Transport = kind === "sse" ? SSEClientTransport : StreamableHTTPClientTransport;
  const client = new Client(about);
  await client.connect(new Transport(new URL(kind, ORIGIN), { requestInit: { headers: { authorization: LOGIN } } }));
  let reports = 0;
  // If a filter held the reports back, the call would time out.
  const options = { onprogress: () => reports++, timeout: 20_000, resetTimeoutOnProgress: true };
  assert.deepEqual([await client.callTool({ name: "work" }, undefined, options), reports], [{ content }, steps]);
  await client.close();
}

if (PORT) createServer((request, response) => void answer(request, response)).listen(PORT, "127.0.0.1");
else void check(process.argv[2]);
