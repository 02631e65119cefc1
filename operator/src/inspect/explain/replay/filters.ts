import { knownFilters } from "../../../filters/index.ts";
import { replayExternalAuth } from "./authentication.ts";
import { type FilterReplay, passes } from "../../../core/replay/index.ts";
import { replayQueryMutation } from "./mutation.ts";
import { replayAuthScheme, replayErrorPages, replayForwardAuth } from "./scripts.ts";

const program: FilterReplay = (_, request) => {
  request.unsettled.add("*");
  return {
    text: "runs a program; the following holds if it passes the request on unchanged",
    branches: [{ on: "program", text: "anything else, if the program changes or answers the request" }],
  };
};

/** By the package of a filter's configuration, below `envoy.extensions.filters.http`, or by the name of our script. */
export const filterReplays: ReadonlyMap<string, FilterReplay> = new Map([
  ...[...knownFilters.values()].map(({ name, replay }) => [name.replace("envoy.filters.http.", ""), replay] as const),
  ...Object.entries<FilterReplay>({
    auth_scheme: replayAuthScheme,
    dynamic_modules: program,
    error_page_body: passes,
    error_pages: replayErrorPages,
    ext_authz: replayExternalAuth,
    forward_auth: replayForwardAuth,
    hop_headers: passes,
    lua: program,
    query_credentials: passes,
    query_mutation: replayQueryMutation,
    stateful_session: () => ({ text: "keeps a session on its endpoint" }),
    unknown_length: passes,
    wasm: program,
  }),
]);
