export { createDashboard } from "./dashboard.ts";
export type * from "./items.ts";
export { serveOnLoopback } from "./loopback.ts";
export { createReporting } from "./model/report.ts";
export { createRecentRequests } from "./model/requests.ts";
export { ownerOfFiles } from "./viewer.ts";
