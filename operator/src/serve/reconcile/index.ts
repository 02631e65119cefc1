export type { ResourceChange, XdsAck } from "../../core/envoy-facts/index.ts";
export type { Publisher } from "./publisher.ts";
export type { SharedRejection } from "./rejections.ts";
export { createReconciler } from "./reconciler.ts";
export type { Reconciler, ReconcilerOptions } from "./reconciler-types.ts";
export type { Round } from "./round.ts";
