export type { Init } from "../core/proto/index.ts";
