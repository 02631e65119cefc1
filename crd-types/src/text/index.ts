export { getBOMEncoding } from "@exodus/bytes/encoding-lite.js";
export { decode, decodeLeniently, type Undecodable } from "./decode.ts";
