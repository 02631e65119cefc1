// Exports the helper that makes protobuf descriptors load faster.
export { importOf } from "./import-of.ts";
