export { readSnapshot, type Snapshot } from "./snapshot.ts";
export { standInsFor } from "./stand-ins.ts";
export { unreadRivals } from "./unread-rivals.ts";
