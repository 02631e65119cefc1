import type {
  BackendObjectReference,
  BackendRef,
  HTTPCORSFilter,
  HTTPRequestRedirectFilter,
} from "@gatewright/crd-types/gateway/v1";
import { knownOptions } from "./options.ts";
import { type LocalReference, localReference, type NamedObject } from "./references.ts";

export type HeaderChanges = {
  /** Headers to set, replacing existing values. */
  readonly set?: Readonly<Record<string, string>>;
  /** Values to append to these headers. */
  readonly add?: Readonly<Record<string, string>>;
  readonly remove?: readonly string[];
};

function changes(owner: string, options: HeaderChanges) {
  const { set, add, remove } = knownOptions(owner, options, ["set", "add", "remove"]);
  return {
    ...(set !== undefined && { set: headers(set) }),
    ...(add !== undefined && { add: headers(add) }),
    ...(remove !== undefined && { remove }),
  };
}

const headers = (values: Readonly<Record<string, string>>) =>
  Object.entries(values).map(([name, value]) => ({ name, value }));

/** Filters of a rule. A GrpcRoute supports header modifiers, mirrors and extensions. */
export const Filter = {
  requestHeaders: (options: HeaderChanges) =>
    ({ type: "RequestHeaderModifier", requestHeaderModifier: changes("Filter.requestHeaders", options) }) as const,

  responseHeaders: (options: HeaderChanges) =>
    ({ type: "ResponseHeaderModifier", responseHeaderModifier: changes("Filter.responseHeaders", options) }) as const,

  /** Answers with a redirect; a rule with it has no backends. */
  redirect: (requestRedirect: HTTPRequestRedirectFilter) => ({ type: "RequestRedirect", requestRedirect }) as const,

  /** Replaces the matched path prefix. */
  rewritePrefix: (replacePrefixMatch: string) =>
    ({ type: "URLRewrite", urlRewrite: { path: { type: "ReplacePrefixMatch", replacePrefixMatch } } }) as const,

  /** Replaces the whole path. */
  rewritePath: (replaceFullPath: string) =>
    ({ type: "URLRewrite", urlRewrite: { path: { type: "ReplaceFullPath", replaceFullPath } } }) as const,

  /** Replaces the Host header. */
  rewriteHostname: (hostname: string) => ({ type: "URLRewrite", urlRewrite: { hostname } }) as const,

  /** Copies requests to another backend and discards its responses. */
  mirror: (backend: BackendObjectReference, options: { /** @default 100 */ readonly percent?: number } = {}) =>
    ({ type: "RequestMirror", requestMirror: { backendRef: mirrored(backend), ...options } }) as const,

  cors: (cors: HTTPCORSFilter) => ({ type: "CORS", cors }) as const,

  /** An HttpFilter of the same namespace. */
  extension: (filter: NamedObject): { readonly type: "ExtensionRef"; readonly extensionRef: LocalReference } => ({
    type: "ExtensionRef",
    extensionRef: localReference(filter),
  }),
} as const;

/** A backend's reference without its weight, which means nothing for a mirror. */
function mirrored(backend: BackendRef): BackendObjectReference {
  const fields = ["group", "kind", "name", "namespace", "port", "weight"] as const;
  const { weight: _, ...reference } = knownOptions("the backend of Filter.mirror", backend, fields);
  return reference;
}
