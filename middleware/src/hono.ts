/** @module @gatewright/middleware/hono */
import { type Context, type Env, Hono, type Schema } from "hono";
import type { Context as HandlerContext } from "./context.ts";
import type { Handler, Next } from "./middleware.ts";

/** What `c.env` has. For its types, create the app as `new Hono<{ Bindings: Bindings }>()`. */
export type Bindings = { readonly next: Next; readonly context: HandlerContext };

type WithNext = { Bindings: Bindings };

/**
 * Runs a Hono app in front of the backend, which gets each request that no route of the app answers. Add the app's
 * middleware and routes first. The handler's context is `c.env.context`, and its `waitUntil` is also in `c.executionCtx`.
 *
 * @example
 * ```ts
 * import { serve } from "@gatewright/middleware";
 * import { fromHono } from "@gatewright/middleware/hono";
 * import { Hono } from "hono";
 * import { secureHeaders } from "hono/secure-headers";
 *
 * const app = new Hono().use(secureHeaders());
 * await serve({ handle: fromHono(app) });
 * ```
 */
export function fromHono<E extends Env, S extends Schema, Base extends string>(app: Hono<E, S, Base>): Handler {
  // `getPath` has the app's option `strict`. Hono keeps an `onError` of the app for the app's own handlers.
  const outer = new Hono<WithNext>({ getPath: (request) => app.getPath(request) });
  outer.use((context, next) => (keepBodies(context.req), next()));
  outer.route("/", app).all("*", forward);
  // By default, Hono would log a stack trace also for a client that has left.
  outer.onError((error, context) => {
    if (!("getResponse" in error)) throw error;
    const response = error.getResponse();
    return context.newResponse(response.body, response);
  });
  return (request, next, context) =>
    outer.fetch(
      request,
      { next, context },
      { waitUntil: (work) => context.waitUntil(work), passThroughOnException, props: {} },
    );
}

function passThroughOnException(): never {
  throw new TypeError("passThroughOnException is not supported; catch the error, and call next()");
}

const readers = ["arrayBuffer", "blob", "bytes", "formData", "json", "text"] as const;

/**
 * Makes `c.req.json()` and the like read a clone, so that the backend still gets the body. Hono's own copy is text, which
 * has lost a byte order mark and invalid UTF-8. Middleware such as `bodyLimit` replaces `raw`.
 */
function keepBodies(request: { raw: Request }): void {
  let { raw } = request;
  const set = (next: Request) => {
    raw = next;
    if (next.body) for (const name of readers) Object.assign(next, { [name]: async () => next.clone()[name]() });
  };
  set(raw);
  Object.defineProperty(request, "raw", { get: () => raw, set });
}

/** Joins the backend's response with the headers that middleware has set so far, such as a request ID. */
async function forward(context: Context<WithNext>): Promise<Response> {
  const response = await context.env.next(context.req.raw);
  for (const [name, value] of context.res.headers)
    if (name === "set-cookie" || name === "vary") response.headers.append(name, value);
    else response.headers.set(name, value);
  // Otherwise Hono would merge the two again, and drop the backend's cookies.
  context.res = undefined;
  return (context.res = response);
}
