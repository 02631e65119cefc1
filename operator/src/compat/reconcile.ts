export * from "../serve/reconcile/index.ts";
export type { Verdict } from "./lib.ts";
