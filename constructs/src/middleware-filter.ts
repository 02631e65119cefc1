import { middlewareDefaults, processorFieldsFor } from "@gatewright/crd-types/internal";
import { Lazy } from "cdk8s";
import type { Construct } from "constructs";
import { FilterConfig } from "./filter-config.ts";
import type { Deployment } from "./generated/deployment.ts";
import { placementFields } from "./generated/filter-forms.ts";
import type { Service } from "./generated/service.ts";
import { setHandlerCode } from "./hints.ts";
import { HttpFilter, type HttpFilterOptions } from "./http-filter.ts";
import { createMiddlewarePods, type MiddlewarePodOptions, podOptionNames } from "./middleware-pods.ts";
import { knownOptions } from "./options.ts";
import { pathOf } from "./spec.ts";

/** What a handler needs. */
export type MiddlewareDeclaration = {
  /**
   * Whether it reads the request's body.
   * @default false
   */
  readonly requestBody?: boolean;
  /**
   * Whether it reads the body of the backend's response.
   * @default false
   */
  readonly responseBody?: boolean;
  /**
   * The most that it can read of a body before it passes it on, and the largest body of its own.
   * @default 1 MiB
   */
  readonly maxBodyBytes?: number;
  /**
   * How long it can take before it calls `next`, and again after the backend has responded.
   * @default 10 seconds
   */
  readonly timeoutMs?: number;
};

/** The options of a handler's HTTPFilter. */
export type HandlerFilterOptions = Omit<HttpFilterOptions, "filter"> & {
  /**
   * With `Open`, requests skip the handler while its server is down. That needs a handler that reads no body.
   * @default "Closed"
   */
  readonly failureMode?: "Closed" | "Open";
};

export const filterOptionNames = [
  "failureMode",
  "metadata",
  "targets",
  ...placementFields.filter((field) => field !== "targetRefs"),
] as const;

export const handlerFilterOptions = (
  { failureMode, ...filter }: HandlerFilterOptions,
  declaration: MiddlewareDeclaration,
  backendRef: { readonly name: Service; readonly port: number },
): HttpFilterOptions => ({
  ...filter,
  filter: FilterConfig.externalProcessor({
    backendRef,
    ...processorFieldsFor(declaration),
    ...(failureMode !== undefined && { failureMode }),
  }),
});

export type MiddlewareFilterOptions = HandlerFilterOptions &
  MiddlewarePodOptions & {
    /** The object that the server passes to `serve` of `@gatewright/middleware`. It need not have `handle`. */
    readonly middleware: MiddlewareDeclaration & { readonly handle?: unknown };
    /** The server's image. It must listen on port 9002. */
    readonly image: string;
  };

const known = ["middleware", "image", ...podOptionNames, ...filterOptionNames] as const;
const { port } = middlewareDefaults;

/**
 * An HttpFilter that runs a handler of `@gatewright/middleware` in an image of yours, with the pods that serve it.
 *
 * @example
 * ```ts
 * new gw.MiddlewareFilter(chart, "signature", {
 *   image: "registry.example.com/signature:1.0",
 *   middleware: { requestBody: true },
 *   allowFrom: [gateway],
 *   targets: [gateway],
 * });
 * ```
 */
export class MiddlewareFilter extends HttpFilter {
  readonly deployment: Deployment;
  readonly service: Service;

  constructor(scope: Construct, id: string, options: MiddlewareFilterOptions) {
    const path = pathOf(scope, id);
    // oxlint-disable-next-line no-unused-vars -- the rest is for the filter.
    const { middleware, image, allowFrom, replicas, assignedUsers, container, pod, ...filter } = knownOptions(
      path,
      options,
      known,
    );
    if (typeof middleware !== "object") throw new TypeError(`${path}: middleware must be the object that serve() gets`);
    if (!image) throw new TypeError(`${path}: image must name the server's image`);
    const backendRef = Lazy.any({ produce: () => ({ name: this.service, port }) });
    super(scope, id, handlerFilterOptions(filter, middleware, backendRef));
    const { deployment, service } = createMiddlewarePods(this, { ...options, ports: [{ name: "grpc", port }] });
    this.deployment = deployment;
    this.service = service;
    setHandlerCode(this, () => String(middleware.handle));
  }
}
