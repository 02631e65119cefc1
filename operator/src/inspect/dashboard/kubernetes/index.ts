export { serveOnLoopback } from "../loopback.ts";
export { connectToDashboard } from "./client.ts";
export { createDashboardServer, type DashboardServer } from "./server.ts";
