import type { Application } from "./application.ts";
import { node } from "./programs.ts";

/** The script is the server or a client. Each check has the client's argument. */
const application = (name: string, script: string, checks: Record<string, string>): Application => ({
  name,
  start: async ({ port, serve }) => serve(await node(script), { PORT: String(port) }),
  checks: Object.fromEntries(
    Object.entries(checks).map(([title, argument]) => [title, async ({ run }) => run(await node(script, argument))]),
  ),
});

export const socketIo = application("socket.io", "socket-io.cjs", {
  "stays connected through 15 s of long polling": "polling",
  "upgrades to a WebSocket, and stays connected": "polling,websocket",
});

export const mcp = application("an MCP server, with the SDK's client", "mcp.cjs", {
  "reports progress for 35 s over streamable HTTP": "http",
  "reports progress for 35 s over server-sent events": "sse",
});
