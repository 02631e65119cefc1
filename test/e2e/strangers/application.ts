// The judge: an application that reads each request as common servers do, and records those for its guarded page.
import type { IncomingMessage } from "node:http";
import { posix } from "node:path";
import { unescape } from "node:querystring";
import { startHttpServer } from "../../support/http-server.ts";

export const guardedPage = "/admin/users";

const withoutParameters = (path: string) => path.replaceAll(/;[^/]*/g, "");

/** How servers prepare a path before they merge its slashes and resolve its dots. */
const servers: Readonly<Record<string, (path: string) => string>> = {
  nginx: unescape,
  Tomcat: (path) => unescape(withoutParameters(path)),
  IIS: (path) => unescape(path).replaceAll("\\", "/").toLowerCase(),
  "Spring, if it ignores case": (path) => unescape(withoutParameters(path)).toLowerCase(),
};

/** Some frameworks let these headers replace the path and the method. */
function asksForPage({ url, method, headers }: IncomingMessage): boolean {
  const path = String(
    headers["x-original-url"] ?? headers["x_original_url"] ?? headers["x-rewrite-url"] ?? url,
  ).replace(/[?#].*/, "");
  const isGet = (headers["x-http-method-override"] ?? method) === "GET";
  return isGet && Object.values(servers).some((read) => posix.normalize(read(path)) === guardedPage);
}

export async function startApplication() {
  /** The header `x-attempt` of each request for the page. */
  const reached = new Set<string>();
  const server = await startHttpServer((request, response) => {
    if (asksForPage(request)) reached.add(String(request.headers["x-attempt"]));
    request.resume();
    response.end();
  });
  return { ...server, reached };
}
