import { createServer, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { healthOf, type ReadinessCheck } from "./health.ts";
import type { Metrics } from "./metrics.ts";

type EndpointResponse = { readonly status: number; readonly contentType: string; readonly body: string };
type EndpointHandler = () => EndpointResponse | Promise<EndpointResponse>;

export type HttpEndpoints = {
  /** The port in use: the requested one, or a free one for 0. */
  readonly port: number;
  readonly close: () => Promise<void>;
};

const plainTextType = "text/plain; charset=utf-8";

/**
 * Serves `/healthz`, which always succeeds, and `/readyz`, which returns 503 with the reasons unless all `checks` pass.
 * `/startedz` is like `/readyz`, but also succeeds if `countsAsStarted`. `documents` are further paths, with JSON.
 */
export function serveHealth(
  port: number,
  checks: readonly ReadinessCheck[],
  documents: Readonly<Record<string, () => object | Promise<object>>> = {},
  countsAsStarted = () => false,
): Promise<HttpEndpoints> {
  const ready = (): EndpointResponse => {
    const { healthy, text } = healthOf(checks);
    return { status: healthy ? 200 : 503, contentType: plainTextType, body: text };
  };
  const jsonEndpoints = Object.entries(documents).map(([path, read]): readonly [string, EndpointHandler] => [
    path,
    async () => ({ status: 200, contentType: "application/json", body: JSON.stringify(await read()) }),
  ]);
  const alive = () => ({ status: 200, contentType: plainTextType, body: "ok\n" });
  const started = () => (countsAsStarted() ? alive() : ready());
  const probes = { "/healthz": alive, "/readyz": ready, "/startedz": started };
  return serve(port, { ...Object.fromEntries(jsonEndpoints), ...probes });
}

/** Serves `/metrics` for Prometheus. */
export const serveMetrics = (port: number, metrics: Pick<Metrics, "contentType" | "text">): Promise<HttpEndpoints> =>
  serve(port, {
    "/metrics": async () => ({ status: 200, contentType: metrics.contentType, body: await metrics.text() }),
  });

/** Rejects if the port cannot be bound. */
async function serve(port: number, endpoints: Readonly<Record<string, EndpointHandler>>): Promise<HttpEndpoints> {
  const server = createServer((request, response) => {
    const path = (request.url ?? "").split("?")[0] ?? "";
    const endpoint = Object.hasOwn(endpoints, path) ? endpoints[path] : undefined;
    if (endpoint === undefined)
      return sendResponse(response, { status: 404, contentType: plainTextType, body: "not found\n" });
    if (request.method !== "GET" && request.method !== "HEAD")
      return sendResponse(response, { status: 405, contentType: plainTextType, body: "only GET\n" });
    void callHandler(endpoint).then((result) => sendResponse(response, result));
  });
  await listen(server, port);
  return {
    port: portOf(server),
    close: () =>
      new Promise((done) => {
        server.close(() => done());
        server.closeAllConnections();
      }),
  };
}

async function callHandler(endpoint: EndpointHandler): Promise<EndpointResponse> {
  try {
    return await endpoint();
  } catch (error) {
    return { status: 500, contentType: plainTextType, body: `${String(error)}\n` };
  }
}

function sendResponse(response: ServerResponse, { status, contentType, body }: EndpointResponse): void {
  response.writeHead(status, { "content-type": contentType }).end(body);
}

const listen = (server: Server, port: number): Promise<void> =>
  new Promise((done, fail) => {
    server.once("error", fail);
    server.listen(port, () => {
      server.off("error", fail);
      done();
    });
  });

function portOf(server: Server): number {
  const address: AddressInfo | string | null = server.address();
  return typeof address === "object" && address !== null ? address.port : 0;
}
