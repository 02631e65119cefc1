// The judge: an application that reads each request as common servers do, and records those for its guarded page.
import type { IncomingMessage } from "node:http";
import { posix } from "node:path";
import { unescape } from "node:querystring";
import { startHttpServer } from "../../support/http-server.ts";

export const guardedPage = "/admin/users";

const withoutParameters = (path: string) => path.replaceAll(/;[^/]*/g, "");

/** A proxy that passes on the decoded path, in which the next server finds new escapes, parameters and an end. */
const decodedByProxy = (path: string) => unescape(path).replace(/[?#].*/, "");

/** How servers prepare a path before they merge its slashes and resolve its dots. */
const servers: Readonly<Record<string, (path: string) => string>> = {
  nginx: unescape,
  Tomcat: (path) => unescape(withoutParameters(path)),
  IIS: (path) => unescape(path).replaceAll("\\", "/").toLowerCase(),
  "Spring, if it ignores case": (path) => unescape(withoutParameters(path)).toLowerCase(),
  "Tomcat behind a proxy": (path) => unescape(withoutParameters(decodedByProxy(path))),
  "IIS behind two proxies": (path) => unescape(decodedByProxy(decodedByProxy(path))).replaceAll("\\", "/"),
};

/** Some frameworks let headers replace the path and the method. PHP reads `_` and `.` in their names as `-`. */
function asksForPage({ url, method, headers }: IncomingMessage): boolean {
  const stated = (name: RegExp) => Object.entries(headers).find(([key]) => name.test(key))?.[1];
  const path = String(stated(/^x.(?:original|rewrite).url$/) ?? url).replace(/[?#].*/, "");
  const meant = String(stated(/^x.(?:http.method|(?:http.)?method.override)$/) ?? method);
  return (
    /^(?:GET|DELETE)$/i.test(meant) &&
    Object.values(servers).some((read) => posix.normalize(read(path)) === guardedPage)
  );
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
