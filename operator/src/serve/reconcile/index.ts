export type { Resource as EncodedResource, ResourceChange, Verdict } from "../../core/lib/index.ts";
export type { Publisher } from "./publisher.ts";
export type { SharedRefusal } from "./refusals.ts";
export { createReconciler, type Reconciler, type ReconcilerOptions, type Round } from "./reconciler.ts";
