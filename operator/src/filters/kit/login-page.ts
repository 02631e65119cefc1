import { type FilterReplay, headerOf } from "../../core/replay/index.ts";

/** Whether a browser opens a page, or sends a form, by one of these methods. `login-page.lua` decides that in Envoy. */
export const navigatesBy = (request: Parameters<FilterReplay>[1], ...methods: readonly string[]): boolean =>
  methods.includes(request.method) &&
  headerOf(request, "accept").includes("text/html") &&
  ["", "navigate"].includes(headerOf(request, "sec-fetch-mode"));
