import type { HTTPFilter } from "@gatewright/crd-types/config/v1";
import { serverKeysOf } from "../gatewayapi/filters/index.ts";

export * from "../gatewayapi/filters/index.ts";

/** @deprecated A filter may have several servers: use `serverKeysOf`. */
export const serverKeyOf = (filter: HTTPFilter): string | undefined => serverKeysOf(filter)[0];
