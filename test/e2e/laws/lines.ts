// Reads the lines of `exposure` as a person would, to find those that are about a request.
import type { exposeObjects } from "@gatewright/check";
import type { Request } from "./hosts.ts";
import { takes } from "./model.ts";

export type Line = ReturnType<typeof exposeObjects>["lines"][number];

/** Splits a text at each `word` outside of parentheses. */
function split(text: string, word: string): readonly string[] {
  const parts: string[] = [];
  for (const part of text.split(word)) {
    const last = parts.at(-1) ?? "";
    if (last.split("(").length > last.split(")").length) parts[parts.length - 1] += word + part;
    else parts.push(part);
  }
  return parts;
}

function holds(text: string, request: Request): boolean {
  const [either, both] = [split(text, " or "), split(text, " with ")];
  if (either.length > 1) return either.some((each) => holds(each, request));
  if (both.length > 1) return both.every((each) => holds(each, request));
  if (text.startsWith("not ")) return !holds(text.slice(4), request);
  if (text.startsWith("(")) return holds(text.slice(1, -1), request);
  if (text.startsWith("~")) return takes({ path: { type: "RegularExpression", value: text.slice(1) } }, request);
  if (text.endsWith("…")) return request.path.startsWith(text.slice(0, -1));
  if (text.startsWith("/")) return takes({ path: { type: "PathPrefix", value: text } }, request);
  return text === `exactly ${request.path}` || text === `method ${request.method}`;
}

export function linesAbout(lines: readonly Line[], host: string, request: Request): readonly Line[] {
  return lines.filter(({ url, pathType: type = "PathPrefix", when, except }) => {
    const [, own, path = ""] = /^http:\/\/([^:/]+)(?::\d+)?(.*)/.exec(url) ?? [];
    // A policy's prefix need not end at a segment, and a regex that starts with `.*` is shown after a slash.
    const value = type === "RegularExpression" ? path.replace(/^\/\.\*/, ".*") : path;
    return (
      own === host &&
      takes({ path: { type, value } }, request) &&
      when.every((each) => holds(each, request)) &&
      !except.some((each) => holds(each, request))
    );
  });
}

export const describeLine = ({ access, url, when, except, answer }: Line): string =>
  `\n    ${access} ${url} when [${when.join(", ")}] except [${except.join(", ")}]: ${answer}`;
