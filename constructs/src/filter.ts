import type { HTTPRequestRedirectFilter } from "@gatewright/crd-types/gateway/v1";
import { copyOf } from "./copies.ts";
import * as inputs from "./generated/inputs/gateway/v1.ts";
import { knownOptions, namedValues, whenKnown } from "./options.ts";
import { isNamedObject, originOf, originOfReference, withOrigin } from "./origins.ts";
import { type LocalReference, localReference } from "./references.ts";
import { toPlain } from "./resolve.ts";
import type { NamedObject } from "./shapes.ts";

type Mirrored = inputs.HTTPRequestMirrorFilter["backendRef"];

export type HeaderChanges = {
  /** Headers to set, replacing existing values. */
  readonly set?: Readonly<Record<string, string>>;
  /** Values to append to these headers. */
  readonly add?: Readonly<Record<string, string>>;
  readonly remove?: readonly string[];
};

const changes = (owner: string, given: HeaderChanges) =>
  whenKnown(copyOf(given), (options) => {
    const { set, add, remove } = knownOptions(owner, options, ["set", "add", "remove"]);
    return {
      ...(set !== undefined && { set: namedValues(set) }),
      ...(add !== undefined && { add: namedValues(add) }),
      ...(remove !== undefined && { remove }),
    };
  });

type Redirect = Omit<HTTPRequestRedirectFilter, "path"> & {
  readonly path?: NonNullable<HTTPRequestRedirectFilter["path"]> | string;
};

const redirectOf = (redirect: Redirect): HTTPRequestRedirectFilter =>
  whenKnown(redirect, ({ path, ...others }) => ({
    ...others,
    ...(path !== undefined && {
      path: whenKnown(path, (given) =>
        typeof given === "string" ? ({ type: "ReplaceFullPath", replaceFullPath: given } as const) : given,
      ),
    }),
  }));

/** Filters of a rule. A GrpcRoute supports header modifiers, mirrors and extensions. */
export const Filter = {
  requestHeaders: (options: HeaderChanges) =>
    ({ type: "RequestHeaderModifier", requestHeaderModifier: changes("Filter.requestHeaders", options) }) as const,

  responseHeaders: (options: HeaderChanges) =>
    ({ type: "ResponseHeaderModifier", responseHeaderModifier: changes("Filter.responseHeaders", options) }) as const,

  /** Answers with a redirect; a rule with it has no backends. A `path` that is a string replaces the whole path. */
  redirect: (redirect: Redirect) => ({ type: "RequestRedirect", requestRedirect: redirectOf(redirect) }) as const,

  /** Replaces the matched path prefix. */
  rewritePrefix: (replacePrefixMatch: string) =>
    ({ type: "URLRewrite", urlRewrite: { path: { type: "ReplacePrefixMatch", replacePrefixMatch } } }) as const,

  /** Replaces the whole path. */
  rewritePath: (replaceFullPath: string) =>
    ({ type: "URLRewrite", urlRewrite: { path: { type: "ReplaceFullPath", replaceFullPath } } }) as const,

  /** Replaces the Host header. */
  rewriteHostname: (hostname: string) => ({ type: "URLRewrite", urlRewrite: { hostname } }) as const,

  /** Copies requests to another backend and discards its responses. */
  mirror: (backend: Mirrored, options: { /** @default 100 */ readonly percent?: number } = {}) => {
    const mirror = { backendRef: withoutWeight(backend), ...options };
    return {
      type: "RequestMirror",
      requestMirror: toPlain("Filter.mirror", inputs.HTTPRequestMirrorFilter, mirror),
    } as const;
  },

  cors: (cors: inputs.HTTPCORSFilter) =>
    ({ type: "CORS", cors: toPlain("Filter.cors", inputs.HTTPCORSFilter, cors) }) as const,

  /** An HttpFilter of the same namespace. A list of filters also takes the HttpFilter itself. */
  extension: (filter: NamedObject): { readonly type: "ExtensionRef"; readonly extensionRef: LocalReference } => ({
    type: "ExtensionRef",
    extensionRef: localReference(originOf(filter)),
  }),
} as const;

/** A backend's reference without its weight, which means nothing for a mirror. */
function withoutWeight(backend: Mirrored): Mirrored {
  if (isNamedObject(backend) || typeof backend !== "object" || !("weight" in backend)) return backend;
  const copy = { ...backend };
  Reflect.deleteProperty(copy, "weight");
  return withOrigin(copy, originOfReference(backend));
}
