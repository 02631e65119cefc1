import { type FilterReplay, headerOf } from "../../core/replay/index.ts";

/**
 * Whether the request is a browser navigation or form submission with one of these methods. `login-page.lua` decides
 * that in Envoy.
 */
export const navigatesBy = (request: Parameters<FilterReplay>[1], ...methods: readonly string[]): boolean =>
  methods.includes(request.method) &&
  headerOf(request, "accept").includes("text/html") &&
  ["", "navigate"].includes(headerOf(request, "sec-fetch-mode"));
