export { encode, packAny, typeNameOf, typeUrl, unpackAny } from "./any.ts";
export { adsConfigSource } from "./config-source.ts";
export type { Init } from "./init.ts";
export { messageToJson } from "./json.ts";
export { protoRegistry } from "./registry.ts";
