export * from "../gatewayapi/index.ts";
export { parseBackendKey } from "./gatewayapi-backends.ts";
