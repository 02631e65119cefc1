import type { Construct } from "constructs";
import { Filter } from "./filter.ts";
import { HttpRoute, type HttpRouteOptions } from "./http-route.ts";

export type HttpsRedirectOptions = Omit<HttpRouteOptions, "rules"> & {
  /**
   * The port of the HTTPS listener.
   * @default 443
   */
  readonly port?: number;
  /**
   * With 307 or 308, clients keep the method and the body.
   * @default 301
   */
  readonly statusCode?: 301 | 302 | 307 | 308;
};

/**
 * A route that redirects all requests to HTTPS. Its `parents` must be HTTP listeners: on an HTTPS listener it would
 * loop.
 *
 * @example
 * ```ts
 * const http = gateway.addListener("http", gw.Listener.http());
 * new gw.HttpsRedirect(chart, "to-https", { parents: [http] });
 * ```
 */
export class HttpsRedirect extends HttpRoute {
  constructor(scope: Construct, id: string, { port, statusCode = 301, ...route }: HttpsRedirectOptions) {
    super(scope, id, route);
    this.addRule({ filters: [Filter.redirect({ scheme: "https", statusCode, ...(port !== undefined && { port }) })] });
  }
}
