// The `errorPages` filter replaces the bodies of errors. One Lua script fetches the page, and a second sets it. One
// script cannot do both: after waiting for the page, it could replace the body only by buffering it, which fails for
// large bodies.
import { isUtf8 } from "node:buffer";
import { HeaderValueOption_HeaderAppendAction as Append } from "@gatewright/crd-types/proto/envoy/config/core/v3/base_pb";
import type * as api from "@gatewright/crd-types/config/v1";
import { fieldsOf } from "../../core/lib/index.ts";
import { type FilterReplay, replayNoEffect } from "../../core/replay/index.ts";
import {
  buildResponseHeaderMutation,
  buildScript,
  type FilterDefinition,
  firstServerOf,
  type FormProblem,
  luaFiles,
  luaFilterContextOf,
  type ServerCall,
  serverCallOf,
  serverCallProblems,
  typedForm,
  type ValueReader,
  writeHeader,
} from "../kit/index.ts";

type FixedPage = { readonly page: string; readonly contentType: string };

/** A server or a ConfigMap provides the bodies of responses with these statuses. */
type ErrorPages = (ServerCall | FixedPage) & { readonly statuses: readonly number[]; readonly statusCode?: number };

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

/** A backend's 401, 403 or 429 may come from a guard in the mesh or in another Gateway, so only 404 can become 200. */
function statusProblem({ statusCode, statuses }: Pick<ErrorPages, "statusCode" | "statuses">): FormProblem | undefined {
  if (statusCode === undefined || statusCode >= 400) return undefined;
  if (statusCode !== 200) return { field: "statusCode", message: "must be 200, or 400 or more" };
  return statuses.every((status) => status === 404)
    ? undefined
    : { field: "statusCode", message: "can be 200 only if statuses is [404], since other errors may be refusals" };
}

/** Tells the script who made the response, and with which status, which Lua cannot ask. */
const withDetails = () =>
  buildResponseHeaderMutation(
    writeHeader(
      "x-gatewright-details",
      "%RESPONSE_CODE% by %RESPONSE_CODE_DETAILS%",
      Append.OVERWRITE_IF_EXISTS_OR_ADD,
    ),
  );

const fetchSource = luaFiles("kit/server-call.lua", "error-pages/fetch.lua");
const statusSource = luaFiles("kit/server-call.lua", "error-pages/fetch.lua", "error-pages/status.lua");
const bodySource = luaFiles("error-pages/body.lua");

const replay: FilterReplay = (config) => {
  const context = luaFilterContextOf(config);
  const statuses = Object.keys(fieldsOf(context["statuses"])).join(", ");
  const { statusCode } = context;
  const status = typeof statusCode === "number" ? ` with the status ${statusCode}` : "";
  const response = statusCode === 200 ? "the backend's response to GET or HEAD" : "the response";
  const how = `${status}, if ${response} is ${statuses}`;
  if ("page" in context) return { text: `replaces the body with a fixed page${how}` };
  return {
    text: "replaces error pages",
    branches: [{ on: "server", text: `the server's page${how}` }],
  };
};

export const errorPages: FilterDefinition<ErrorPages> = {
  name: "errorPages",
  traits: { keepsPath: true, replacesResponses: true },
  form: typedForm({
    field: "errorPages",
    problem: (pages) => serverCallProblems(pages, ["{status}"])[0] ?? statusProblem(pages),
    servers: ({ backendRef, bodyFrom }) =>
      bodyFrom || !backendRef ? [] : [{ field: "backendRef", ref: backendRef, purpose: "errorPages" }],
    config: (pages, values): ErrorPages => ({
      ...(pages.bodyFrom ? fixedPage(pages.bodyFrom, pages.contentType, values) : serverCallOf(pages)),
      statuses: pages.statuses,
      ...(pages.statusCode !== undefined && { statusCode: pages.statusCode }),
    }),
  }),
  build: (filter) => {
    const statuses = Object.fromEntries(filter.config.statuses.map((status) => [status, true]));
    const server = "page" in filter.config ? {} : { cluster: firstServerOf(filter).cluster };
    const context = { ...filter.config, statuses, ...server, maxBytes: Number(maxPageBytes) };
    const { statusCode } = filter.config;
    const script = buildScript("error_pages", statusCode === undefined ? fetchSource : statusSource, context);
    // Responses pass these filters from last to first.
    return {
      before: [buildScript("error_page_body", bodySource)],
      filters: statusCode === 200 ? [script, withDetails()] : [script],
    };
  },
  replays: { error_pages: replay, error_page_body: replayNoEffect },
};
