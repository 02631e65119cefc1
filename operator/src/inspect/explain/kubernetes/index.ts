export { type ClusterSnapshot, readSnapshot } from "./snapshot.ts";
export { standInsFor } from "./stand-ins.ts";
export { unreadCompetingKinds } from "./unread-routes.ts";
