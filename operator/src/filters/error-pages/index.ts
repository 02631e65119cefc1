// One script fetches the error page, and a second one replaces the response's body with it. One script cannot do both:
// after waiting for the page, it could replace the body only by buffering it, which fails for large bodies.
import { isUtf8 } from "node:buffer";
import type * as api from "@gatewright/crd-types/config/v1";
import { fieldsOf } from "../../core/lib/index.ts";
import { type FilterReplay, passes } from "../../core/replay/index.ts";
import {
  buildScript,
  callOf,
  callProblems,
  contextOf,
  type Filter,
  luaFiles,
  type ServerCall,
  serverOf,
  typedForm,
  type ValueReader,
} from "../kit/index.ts";

type FixedPage = { readonly page: string; readonly contentType: string };

/** A server or a ConfigMap provides the bodies of responses with these statuses. */
type ErrorPages = (ServerCall | FixedPage) & { readonly statuses: readonly number[] };

/**
 * The largest error page. A page must fit into the buffer of its request, and most routes have one of this size for
 * retries.
 */
export const maxPageBytes = 262_144n;

/** The largest page in a ConfigMap. It is smaller, because Envoy gets it with the routes. */
export const maxFixedBytes = 65_536;

function fixedPage(from: api.ConfigMapKeyReference, contentType: string | undefined, values: ValueReader): FixedPage {
  const field = "spec.errorPages.bodyFrom";
  const bytes = Buffer.from(values.text({ ...from, kind: "ConfigMap" }, field, "base64"), "base64");
  if (bytes.length > maxFixedBytes)
    values.reject?.(field, `has ${bytes.length} bytes, and a page can have at most ${maxFixedBytes}`);
  else if (!isUtf8(bytes) || bytes.includes(0)) values.reject?.(field, "is not UTF-8 text");
  return { page: bytes.toString(), contentType: contentType ?? "text/html; charset=utf-8" };
}

const fetchSource = luaFiles("kit/server-call.lua", "error-pages/fetch.lua");
const bodySource = luaFiles("error-pages/body.lua");

const replay: FilterReplay = (config) => {
  const context = contextOf(config);
  const statuses = Object.keys(fieldsOf(context["statuses"])).join(", ");
  if ("page" in context) return { text: `replaces the body with a fixed page, if the response is ${statuses}` };
  return {
    text: "replaces error pages",
    branches: [{ on: "server", text: `the server's page, if the response is ${statuses}` }],
  };
};

export const errorPages: Filter<ErrorPages> = {
  name: "errorPages",
  traits: { keepsPath: true, replacesResponses: true },
  form: typedForm({
    field: "errorPages",
    problem: (pages) => callProblems(pages, ["{status}"])[0],
    servers: ({ backendRef, bodyFrom }) =>
      bodyFrom ? [] : [{ field: "backendRef", ref: backendRef, purpose: "errorPages", isForClients: true }],
    config: (pages, values): ErrorPages => ({
      ...(pages.bodyFrom ? fixedPage(pages.bodyFrom, pages.contentType, values) : callOf(pages)),
      statuses: pages.statuses,
    }),
  }),
  build: (filter) => {
    const statuses = Object.fromEntries(filter.config.statuses.map((status) => [status, true]));
    const server = "page" in filter.config ? {} : { cluster: serverOf(filter).cluster };
    const context = { ...filter.config, statuses, ...server, maxBytes: Number(maxPageBytes) };
    // Responses pass these filters from last to first.
    return {
      before: [buildScript("error_page_body", bodySource)],
      filters: [buildScript("error_pages", fetchSource, context)],
    };
  },
  replays: { error_pages: replay, error_page_body: passes },
};
