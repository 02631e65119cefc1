import { parseRouteTableKey } from "../../../core/ir/index.ts";
import { fieldsOf, parseJson, textOf } from "../../../core/lib/index.ts";
import type { RequestItem } from "../items.ts";
import { nameOf } from "./names.ts";

const maxRequests = 100;

export type RecentRequests = {
  /** Takes a line of the log of `xds/request-logs.ts`. */
  readonly add: (line: string) => void;
  readonly items: () => readonly RequestItem[];
};

/** Keeps the last lines, and parses them only when a page asks. */
export function createRecentRequests(): RecentRequests {
  const lines: { readonly id: number; readonly line: string }[] = [];
  let count = 0;
  return {
    add: (line) => {
      lines[count % maxRequests] = { id: count++, line };
    },
    items: () => lines.flatMap(({ id, line }) => parseRequest(String(id), line) ?? []),
  };
}

function parseRequest(id: string, line: string): RequestItem | undefined {
  const { time, method, host, path, status, route, durationMs, table } = fieldsOf(parseJson(line));
  // A malformed request, or lines of two Envoys that ran into each other.
  if (typeof host !== "string" || typeof path !== "string") return undefined;
  const { proxy, port, httpsListener } = parseRouteTableKey(textOf(table));
  return {
    type: "request",
    id,
    object: nameOf("Gateway", proxy),
    time: textOf(time),
    method: textOf(method),
    url: `${httpsListener === undefined ? "http" : "https"}://${host.replace(/:\d+$/, "")}:${port}${path}`,
    status: Number(status),
    route: textOf(route),
    durationMs: Number(durationMs),
  };
}
