export { encode, packAny, typeNameOf, typeUrl, type Unpacked, unpackAny } from "./any.ts";
export { adsConfigSource } from "./config-source.ts";
export type { Init } from "./init.ts";
export { messageToJson } from "./json.ts";
export { protoRegistry } from "./registry.ts";
