export { createDashboard } from "./dashboard.ts";
export type * from "./items.ts";
export { serveOnLoopback } from "./loopback.ts";
export { createReplicaReporter } from "./model/report.ts";
export { createRecentRequests } from "./model/requests.ts";
export { unrestrictedViewer } from "./viewer.ts";
