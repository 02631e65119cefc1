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

export const wordpress: Application = {
  ...application("WordPress's client `@wordpress/api-fetch`, with a mock of the REST API", "api-fetch.cjs", {
    "deletes a post": "DELETE",
    "replaces a post": "PUT",
  }),
  cure: {
    text: "nothing; the test adds a `forwardAuth`",
    patches: {
      "HTTPFilter/sso": {
        targetRefs: [{ kind: "HTTPRoute", name: "app" }],
        forwardAuth: { backendRef: { name: "app", port: 80 }, path: "/verify", responseHeaders: ["remote-user"] },
      },
    },
  },
};
