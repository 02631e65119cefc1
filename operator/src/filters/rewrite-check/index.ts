// Refuses a request whose `pathRewrite` would create a dot segment, as `/thumbs/$1` does with `../admin`. The router
// does not normalize the result of a rewrite.
import { textOf } from "../../core/lib/index.ts";
import { type FilterReplay, localResponseEffect, replaceRegex, splitPath } from "../../core/replay/index.ts";
import {
  buildRewrittenPathFilters,
  buildScript,
  type FilterDefinition,
  luaFiles,
  luaFilterContextOf,
  type Substitution,
} from "../kit/index.ts";

export { mayCreateDotSegment } from "./segments.ts";

const source = luaFiles("rewrite-check/refuse.lua");

const replay: FilterReplay = (config, request) => {
  const { pattern, substitution } = luaFilterContextOf(config);
  const path = replaceRegex(textOf(pattern), textOf(substitution), splitPath(request.path).path);
  return /(?:[/\\]|%2f|%5c)(?:\.|%2e){1,2}(?:[/\\;]|%2f|%5c|$)/i.test(path)
    ? localResponseEffect(400, "lua_response", `pathRewrite gives ${path}, which has a dot segment`)
    : {};
};

export const rewriteCheck: FilterDefinition<Substitution> = {
  name: "rewriteCheck",
  traits: { isInstant: true },
  build: ({ config: { pattern, substitution } }) => ({
    filters: [
      ...buildRewrittenPathFilters([["path", { pattern, substitution }]]),
      buildScript("dot_segment", source, { pattern, substitution }),
    ],
  }),
  replays: { dot_segment: replay },
};
