export { buildRouteTable, withModuleFacts } from "./table.ts";
export { buildVirtualHost } from "./virtual-host.ts";
export { buildMatch } from "./match.ts";
export { ambiguousPathRoute } from "./parameter-routes.ts";
export { needsPin } from "./pin.ts";
export { isForUploads } from "./uploads.ts";
