export * from "./kit/index.ts";
export * from "./list.ts";
