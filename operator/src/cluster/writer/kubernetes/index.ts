export {
  createStatusWriter,
  type StatusWriter,
  type StatusWriterStats,
} from "./status/status-writer.ts";
export { type ClassFinalizers, createClassFinalizers } from "./apply/class-finalizers.ts";
export { createApplyQueue } from "./apply/queue.ts";
export type { ObservedEnvoys, RolloutObstacle } from "./observed/obstacles.ts";
export { classifyResponse } from "./status/outcome.ts";
export {
  type Applier,
  createApplier,
  type DesiredProxyObjects,
} from "./apply/applier.ts";
export {
  createEventRecorder,
  type EventRecorder,
  type EventRegarding,
} from "./events/event-recorder.ts";
