// One Envoy with backends that say what they got. It serves the hosts of many inputs at once.
import { Agent } from "node:http";
import { freePort } from "../../support/free-port.ts";
import { send } from "../../support/http-client.ts";
import { startHttpServer } from "../../support/http-server.ts";
import type { Manifest } from "../../support/manifest.ts";
import { logins } from "../support/combination-gateway.ts";
import { startGateway } from "../support/law-gateway.ts";
import { backends, type Host, type Request, times } from "./hosts.ts";
import { credentialsOf } from "./model.ts";
import { hostnameOf, platformOf } from "./objects.ts";

type Headers = Readonly<Record<string, string>>;

type Arrival = {
  readonly backend: string;
  readonly method: string;
  readonly url: string;
  readonly headers: Headers;
};
export type Outcome = { readonly status: number; readonly arrival?: Arrival };

/** The order of headers has no meaning, so backends report them sorted. */
const fields = ["backend", "method", "url", "headers"];

const session = { cookie: "sid=ok" };

export const headersOf = (host: Host, request: Request): Headers =>
  Object.assign({}, request.headers, ...credentialsOf(host, request).map((login) => logins[login] ?? session));

export const inRounds = <T>(all: readonly T[], size = 20): readonly (readonly T[])[] =>
  times(Math.ceil(all.length / size), (round) => all.slice(round * size, (round + 1) * size));

export async function startPlatform(closing: AsyncDisposableStack) {
  const start = async (...listener: Parameters<typeof startHttpServer>) => {
    const { server, port } = closing.adopt(await startHttpServer(...listener), ({ close }) => close());
    // A connection that the server closes just as Envoy uses it would fail a request.
    server.keepAliveTimeout = 0;
    return port;
  };
  const servers = new Map<string, number>();
  for (const backend of backends)
    servers.set(
      backend,
      await start(
        ({ method, url, headers }, response) =>
          void response.end(
            JSON.stringify({ backend, method, url, headers }, [...fields, ...Object.keys(headers).toSorted()]),
          ),
      ),
    );
  // A filter that asks at `/by-path` needs a session only for `/admin`.
  const authorizer = await start(({ url, headers }, response) => {
    const isPublic = url?.startsWith("/by-path") && !/^\/admin/i.test(String(headers["x-forwarded-uri"]));
    response.writeHead(isPublic || headers.cookie === session.cookie ? 200 : 401).end();
  });
  const [serve, port] = [await startGateway(closing), await freePort()];
  const shared = platformOf(port, servers, authorizer);
  return {
    port,
    shared,
    serve: (objects: readonly Manifest[]): Promise<unknown> => serve([...shared, ...objects], port),
    ask: async (site: string, host: Host, requests: readonly Request[]): Promise<readonly Outcome[]> => {
      const agent = new Agent({ keepAlive: true });
      const outcomes: Outcome[] = [];
      for (const request of requests) {
        const { method, path, query } = request;
        const options = { method, agent, headers: headersOf(host, request), timeoutMs: 120_000 };
        const { status, body } = await send({ port, host: hostnameOf(site) }, path + query, options);
        outcomes.push({ status, ...(body.startsWith('{"backend"') && { arrival: JSON.parse(body) }) });
      }
      agent.destroy();
      return outcomes;
    },
  };
}

const describeRule = ({ name, match: { method = "", path }, to, ...rest }: Host["rules"][number]) =>
  `${name}: ${method} ${path.type} ${path.value} -> ${to} ${JSON.stringify(rest)}`;

export const describeHost = ({ guard, rules }: Host): string =>
  [...(guard ? [`listener: ${JSON.stringify(guard)}`] : []), ...rules.map(describeRule)]
    .map((line) => `\n    ${line}`)
    .join("");

export const describeRequest = (host: Host, request: Request): string =>
  `${request.method} ${request.path}${request.query} ${JSON.stringify(headersOf(host, request))}`;
