import { type FilterReplay, headerOf } from "../../core/replay/index.ts";

/** Whether a browser navigates or submits a form with one of these methods, as `login-page.lua` decides in Envoy. */
export const isBrowserNavigation = (request: Parameters<FilterReplay>[1], ...methods: readonly string[]): boolean =>
  methods.includes(request.method) &&
  headerOf(request, "accept").includes("text/html") &&
  ["", "navigate"].includes(headerOf(request, "sec-fetch-mode"));
