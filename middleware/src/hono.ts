/** @module @gatewright/middleware/hono */
import { type Context, type Env, Hono, type Schema } from "hono";
import type { Handler, Next } from "./middleware.ts";

type WithNext = { Bindings: { next: Next } };

/**
 * Runs a Hono app in front of the backend, which gets each request that no route of the app answers. Add the app's
 * middleware and routes first.
 */
export function fromHono<E extends Env, S extends Schema, Base extends string>(app: Hono<E, S, Base>): Handler {
  // `getPath` has the app's option `strict`. Hono keeps an `onError` of the app for the app's own handlers.
  const outer = new Hono<WithNext>({ getPath: (request) => app.getPath(request) });
  outer.route("/", app).all("*", forward);
  // By default, Hono would log a stack trace also for a client that has left.
  outer.onError((error, context) => {
    if (!("getResponse" in error)) throw error;
    const response = error.getResponse();
    return context.newResponse(response.body, response);
  });
  return (request, next) => outer.fetch(request, { next });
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
