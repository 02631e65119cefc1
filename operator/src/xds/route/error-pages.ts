import type { VirtualHost } from "../../core/ir/index.ts";
import { traitsOf } from "../../filters/index.ts";
import { maxPageBytes } from "../filters/index.ts";
import type { RouteInit } from "./route-init.ts";

/**
 * Makes room for error pages. Envoy buffers a page that replaces an empty body, so routes that forward get a buffer. A
 * direct response cannot have a buffer, so it gets a newline as its body, which is then not empty.
 */
export function withRoomForPages(host: VirtualHost, routes: readonly RouteInit[]): RouteInit[] {
  const hasPages = [host, ...host.routes].some(({ filters }) =>
    filters?.some((filter) => traitsOf(filter).replacesResponses),
  );
  return hasPages ? routes.map(withRoom) : [...routes];
}

function withRoom(route: RouteInit): RouteInit {
  if (route.action?.case !== "directResponse") return { requestBodyBufferLimit: maxPageBytes, ...route };
  const { status = 0, bodyFormat } = route.action.value;
  const body = { specifier: { case: "inlineString", value: "\n" } } as const;
  return status < 400 || bodyFormat ? route : { ...route, action: { case: "directResponse", value: { status, body } } };
}
