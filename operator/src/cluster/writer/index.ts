export { createStatusFiles, type StatusFiles } from "./files/status-files.ts";
export * from "./kubernetes/index.ts";
