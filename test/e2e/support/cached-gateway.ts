// A Gateway whose Envoy has one worker thread, and so one cache, before a backend that answers as each test says.
import assert from "node:assert/strict";
import type { IncomingMessage, ServerResponse } from "node:http";
import { freePort } from "../../support/free-port.ts";
import { type Answer, eventually, send, type SendOptions } from "../../support/http-client.ts";
import { startHttpServer } from "../../support/http-server.ts";
import { joinDocuments, service } from "./manifests.ts";
import { startStandalone } from "./standalone.ts";

export type ReplyHeaders = Readonly<Record<string, string | string[] | undefined>>;

/** Default: 200, with the number of the request as its body. */
export type Reply = {
  readonly status?: number;
  readonly headers?: ReplyHeaders;
  readonly body?: string | Buffer;
};

/** It may also answer by itself, and return undefined. */
export type Script = (request: IncomingMessage, response: ServerResponse, count: number) => Reply | undefined;

export const fresh = { "cache-control": "max-age=3600" };
export const shared = { "cache-control": "public, max-age=3600" };

/** What the cache has added to Cache-Status, without the time to live. */
export const statusOf = ({ headers }: Pick<Answer, "headers">): string | undefined =>
  /gatewright; (.*?)(?:; ttl=\d+)?$/.exec(String(headers["cache-status"]))?.[1];

export type CachedGateway = Awaited<ReturnType<typeof startCachedGateway>>;

/** The Services `app` and `other` lead to the backend. `filesFor` must serve `/` of `a.example`. */
export async function startCachedGateway(filesFor: (port: number) => Readonly<Record<string, string>>) {
  const pages = new Map<string, { readonly script: Script; readonly requests: IncomingMessage[] }>();
  const answerAs = (name: string) => (request: IncomingMessage, response: ServerResponse) => {
    const known = pages.get(/page-\d+/.exec(request.url ?? "")?.[0] ?? "");
    const count = known?.requests.push(request) ?? 0;
    response.setHeader("x-service", name);
    const reply = known ? known.script(request, response, count) : {};
    if (reply === undefined) return;
    response.statusCode = reply.status ?? 200;
    for (const [header, value] of Object.entries(reply.headers ?? {})) response.setHeader(header, value ?? "");
    response.end(reply.body ?? String(count));
  };
  const [app, other, port, adminPort] = await Promise.all([
    startHttpServer(answerAs("app")),
    startHttpServer(answerAs("other")),
    freePort(),
    freePort(),
  ]);
  const services = joinDocuments(service("app", [app]), service("other", [other]), service("app", [other], "team-b"));
  const files = { "services.yaml": services, ...filesFor(port) };
  const product = await startStandalone({ files, args: ["--admin-port", String(adminPort)] });
  const close = async () => {
    await product.close();
    for (const backend of [app, other]) backend.close();
  };
  const when = (host: string, path: string, accept: (answer: Answer) => boolean, options: SendOptions = {}) =>
    eventually({ port, host }, path, accept, { withinMs: 120_000, ...options });
  await when("a.example", "/", ({ status }) => status === 200).catch(async (error: unknown) => {
    await close();
    throw new Error(`${String(error)}\n${product.output().slice(-4000)}`);
  });

  /** A URL that no request has had yet. */
  function page(reply: Reply | Script, prefix = "", host = "a.example") {
    const name = `page-${pages.size}`;
    const requests: IncomingMessage[] = [];
    pages.set(name, { script: typeof reply === "function" ? reply : () => reply, requests });
    const path = `${prefix}/${name}`;
    const ask = (headers: Readonly<Record<string, string>> = {}, options: SendOptions & { query?: string } = {}) =>
      send({ port, host }, path + (options.query ?? ""), { timeoutMs: 120_000, ...options, headers });
    return {
      path,
      requests,
      ask,
      /** The bodies that a request with each of these headers gets, one after the other. */
      bodies: async (...all: readonly Readonly<Record<string, string>>[]) => {
        const bodies: string[] = [];
        for (const headers of all) bodies.push((await ask(headers)).body);
        return bodies.join(" ");
      },
    };
  }

  const admin = async (path: string) =>
    (await send({ port: adminPort, host: "admin" }, path, { timeoutMs: 120_000 })).body;
  /** Envoy passes a request on after an error, so a test could pass in spite of one. */
  const assertNoScriptErrors = async () =>
    assert.match(await admin("/stats?filter=lua.cache.errors"), /errors: 0\n/, product.output().slice(-2000));
  return {
    assertNoScriptErrors,
    product,
    port,
    objects: joinDocuments(...Object.values(files)),
    page,
    when,
    admin,
    close,
  };
}
