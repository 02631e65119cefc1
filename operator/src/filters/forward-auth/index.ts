// The `forwardAuth` filter authorizes each request by a subrequest from Lua, as nginx's `auth_request` does. The
// Gateway API's ExternalAuth does not fit oauth2-proxy, which is called at a fixed path and returns 202. Error pages
// use a script too, because Envoy's `custom_response` routes the request again, and so runs the listener's guards
// twice. Both scripts get their settings as data, so that these never become code and all routes share one Lua VM. Each
// route still carries the script's text.
import type { RewritesByRoute } from "../../core/ir/index.ts";
import { framingHeaders } from "../../core/envoy-facts/index.ts";
import { listOf, textOf } from "../../core/lib/index.ts";
import type { FilterReplay } from "../../core/replay/index.ts";
import {
  buildScript,
  buildSecondPathInput,
  canonicalHeaderName,
  type FilterDefinition,
  firstServerOf,
  headerNameProblems,
  isBrowserNavigation,
  luaFiles,
  luaFilterContextOf,
  overridingHeaders,
  requestVariables,
  rewriteKeyPrefix,
  type ServerCall,
  serverCallOf,
  serverCallProblems,
  templateProblems,
  typedForm,
} from "../kit/index.ts";

/** The settings of `forwardAuth`: an HTTP server is asked about each request, and allows it with any 2xx status. */
type ForwardAuth = ServerCall & {
  readonly method: string;
  /**
   * The headers to copy from the server's response, in lower case. The backend never gets the client's values for them.
   */
  readonly responseHeaders: readonly string[];
  /** If set, the client is redirected to this URL instead of getting a 401. */
  readonly signInUrl?: string;
  /** Translation sets it. */
  readonly rewrites?: RewritesByRoute;
};

const script = luaFiles("kit/server-call.lua", "kit/login-page.lua", "forward-auth/ask.lua");
const rewrittenPathScript = luaFiles("kit/second-paths.lua", "forward-auth/second-path.lua");
const hopHeaders = [...framingHeaders, "expect"].map((name) => `["${name}"] = true`).join(", ");
const source = () => `local hop = {${hopHeaders}}\n${script()}`;
const sourceForRewrites = () => `${rewrittenPathScript()}\n${source()}`;

const rewriteCheckNote = " (also for a rewritten path that leads to another rule with this filter)";

const replay: FilterReplay = (config, request) => {
  const { responseHeaders, signInUrl, ...otherContext } = luaFilterContextOf(config);
  const rewrites = Object.keys(otherContext).some((key) => key.startsWith(rewriteKeyPrefix));
  const names = listOf(responseHeaders).map(textOf);
  for (const name of request.headers.keys())
    if (names.some((reserved) => canonicalHeaderName(reserved) === canonicalHeaderName(name)))
      request.headers.delete(name);
  for (const name of names) request.unsettled.add(name);
  const [status, responseText] = isBrowserNavigation(request, "POST") ? [401, "401 with a link"] : [302, "302"];
  const isOverridden = overridingHeaders.method.some((name) => request.headers.has(name));
  return {
    text: `if the server returns 2xx${isOverridden ? " for the method and for its override" : ""}${rewrites ? rewriteCheckNote : ""}, the request continues${names.length > 0 ? ` with its ${names.join(", ")}` : ""}`,
    branches: [
      ...(signInUrl
        ? [
            {
              on: "server",
              status,
              text: `${responseText} to ${textOf(signInUrl)}, if the server returns 401`,
            } as const,
          ]
        : []),
      { on: "server", text: `the server's response, if it is 3xx${signInUrl ? "" : ", 401"} or 403` },
      { on: "server", status: 503, text: "503, if the server returns anything else or does not respond" },
    ],
  };
};

/** A name with `*` is meant as a pattern, and the client's own headers would then pass for the server's. */
const responseHeaderProblems = (name: string, field: string) =>
  name.includes("*")
    ? [{ field, message: "* is not a wildcard here, so it selects no header: list each name" }]
    : headerNameProblems(name, field);

/**
 * Asks an HTTP server from a script, because Envoy's `ext_authz` accepts only 200 and cannot redirect.
 */
export const forwardAuth: FilterDefinition<ForwardAuth> = {
  name: "forwardAuth",
  refusals: /^lua_response$/,
  traits: { keepsPath: true, isGuard: true, authenticates: true },
  form: typedForm({
    field: "forwardAuth",
    problem: (auth) =>
      [
        ...serverCallProblems(auth, []),
        ...(auth.responseHeaders ?? []).flatMap((name, index) =>
          responseHeaderProblems(name, `responseHeaders[${index}]`),
        ),
        ...templateProblems(auth.signInURL ?? "", "signInURL", requestVariables),
      ][0],
    servers: ({ backendRef }) => [{ field: "backendRef", ref: backendRef }],
    config: ({ method = "GET", responseHeaders = [], signInURL, ...call }): ForwardAuth => ({
      ...serverCallOf(call),
      method,
      responseHeaders: [...new Set(responseHeaders.map((name) => name.toLowerCase()))],
      ...(signInURL !== undefined && { signInUrl: signInURL }),
    }),
  }),
  build: (filter) => {
    const { rewrites, ...config } = filter.config;
    const input = buildSecondPathInput(rewrites ?? {});
    const context = {
      ...config,
      responseHeaders: [...config.responseHeaders],
      cluster: firstServerOf(filter).cluster,
      ...input.context,
    };
    return { filters: [...input.filters, buildScript("forward_auth", rewrites ? sourceForRewrites : source, context)] };
  },
  headersOf: ({ responseHeaders }) => ({ writes: responseHeaders, reads: () => true }),
  replays: { forward_auth: replay },
};
