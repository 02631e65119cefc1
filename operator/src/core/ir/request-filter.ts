import { instantExtensionFilters, pathKeepingFilters } from "./extension-filter.ts";
import type { ExtensionConfig } from "./extension-config.ts";
import type { Origin } from "./origin.ts";
import type { ErrorPages, ForwardAuth } from "./server-filters.ts";

/** A filter of a listener, which works on requests before a route is chosen, or of a rule. */
export type RequestFilter =
  | {
      readonly kind: "extension";
      /** Envoy's filter name. */
      readonly filter: string;
      /** The validated per-route configuration. */
      readonly config: ExtensionConfig;
      /** Set for limits: those with the same counter count together. */
      readonly counter?: string;
      /** Set for a rate limit: the filters of the logins that are written after it. */
      readonly precedes?: readonly string[];
      /** It runs before TrafficExtensions of phase AUTHZ. */
      readonly isEarly?: true;
      /** The HTTPFilter. */
      readonly origin: Origin;
    }
  | ExternalAuth
  | ForwardAuth
  | ErrorPages
  | SessionPersistence
  /** Responds to every request with this status. */
  | { readonly kind: "respond"; readonly status: number };

/** An external server authorizes each request and can add headers. If it does not respond, the client gets 503. */
export type ExternalAuth = {
  readonly kind: "external-auth";
  readonly protocol: "http" | "grpc";
  readonly cluster: string;
  /** The `:authority` of calls to a gRPC server. */
  readonly authority: string;
  /** For `http`: prepended to the request's path. Starts with `/`. */
  readonly pathPrefix?: string;
  /** Lowercase names of the headers to send. For `http`, in addition to the standard ones. For `grpc`, empty means all. */
  readonly requestHeaders: readonly string[];
  /** For `http`: lowercase names of the headers to copy from the server's response to the request. */
  readonly responseHeaders: readonly string[];
  /** Also sends the body, up to this size; larger requests get 413. Greater than 0. */
  readonly maxBodyBytes?: number;
};

/**
 * Sends a session's requests to the endpoint that served the first one, while it exists. The client returns a token that identifies the
 * endpoint.
 */
export type SessionPersistence = { readonly kind: "session"; readonly name: string } & (
  | { readonly carrier: "header" }
  | {
      readonly carrier: "cookie";
      /** Starts with `/`. */
      readonly path: string;
      /** Undefined: until the client's own session ends. Greater than 0. */
      readonly lifetimeSeconds?: number;
    }
);

/** Filters for requests to one backend, in addition to the rule's. */
export type BackendFilters = {
  /** Run before the rule's filters, which therefore cannot change their input. */
  readonly first: readonly RequestFilter[];
  /** Run after the rule's filters, which therefore cannot undo their changes. */
  readonly last: readonly RequestFilter[];
};

/** Whether it may hold back a request or a response: for a server's answer, or for more of the message. */
export const mayWait = (filter: RequestFilter): boolean =>
  "cluster" in filter || (filter.kind === "extension" && !instantExtensionFilters.includes(filter.filter));

/** Whether a request is sure to leave it with the same path and method. */
export const keepsPath = (filter: RequestFilter): boolean =>
  filter.kind === "extension" ? pathKeepingFilters.includes(filter.filter) : filter.kind !== "external-auth";

/** The filters of a Service that may wait. They must fit into the slots of the filter chain beside those of any rule. */
export const maxWaitingOfService = 16;
