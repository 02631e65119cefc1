export * from "../../core/proto/index.ts";
