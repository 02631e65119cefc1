export { readSnapshot, type Snapshot } from "./snapshot.ts";
export { standInsFor } from "./stand-ins.ts";
