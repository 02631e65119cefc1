export { serveOnLoopback } from "../loopback.ts";
export { connectToDashboard, type DashboardClient } from "./client.ts";
export { createDashboardServer, type DashboardServer } from "./server.ts";
