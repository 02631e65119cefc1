// Translates the Gateway API's `ExternalAuth` filter into the configuration of Envoy's ext_authz filter.
import type { HTTPExternalAuthFilter } from "@gatewright/crd-types/gateway/v1";
import type { RequestFilter } from "../../../core/ir/index.ts";
import { controlHeaders, isToken } from "../../../core/envoy-facts/index.ts";
import { externalAuth, type ExternalAuth } from "../../../filters/index.ts";
import { serverAt } from "../../filters/index.ts";
import { type References, transportOfAuth, type UnresolvedBackendRef } from "../references.ts";

/** `field` is relative to the filter. */
export type InvalidExternalAuth = {
  readonly kind: "refused";
  readonly field: string;
  readonly message: string;
  /** Set if the value is unknown to us, and so may come from a newer API version. */
  readonly isUnknown?: true;
};

const invalidField = (field: string, message: string): InvalidExternalAuth => ({ kind: "refused", field, message });

/** The API's syntax for match paths, with the leading slash optional. */
const pathSyntax = /^(?:[-A-Za-z0-9/._~!$&'()*+,;=:@]|%[0-9a-fA-F]{2})+$/;

/**
 * Translates ExternalAuth, for a rule or a listener. If the result is unresolved, that concerns `backendRef`.
 * https://gateway-api.sigs.k8s.io/geps/gep-1494/
 */
export function translateExternalAuth(
  auth: HTTPExternalAuthFilter,
  references: References,
  purpose: "ruleAuthorization" | "listenerAuthorization",
): { readonly kind: "filter"; readonly filter: RequestFilter } | InvalidExternalAuth | UnresolvedBackendRef {
  const { protocol, backendRef, forwardBody, http = {}, grpc = {} } = auth;
  if (protocol !== "HTTP" && protocol !== "GRPC")
    return { ...invalidField("protocol", `${JSON.stringify(protocol)} is not supported`), isUnknown: true };
  const transport = transportOfAuth(auth);
  const protocolConfig: NonNullable<HTTPExternalAuthFilter["http"]> = transport === "http" ? http : grpc;
  const { path = "", allowedHeaders = [], allowedResponseHeaders = [] } = protocolConfig;
  if (path !== "" && !pathSyntax.test(path))
    return invalidField("http.path", `${JSON.stringify(path)} is not a path prefix`);
  const wrongName = validateHeaderNames(transport, allowedHeaders, allowedResponseHeaders);
  if (wrongName !== undefined) return wrongName;
  const maxBodyBytes = forwardBody?.maxSize ?? 0;
  if (maxBodyBytes < 0) return invalidField("forwardBody.maxSize", `${maxBodyBytes} is less than 0`);

  const target = references.backend(backendRef, purpose, transport);
  if (target.kind === "unresolved") return target;
  const config: ExternalAuth = {
    protocol: transport,
    ...(path !== "" && { pathPrefix: path.startsWith("/") ? path : `/${path}` }),
    requestHeaders: allowedHeaders.map((header) => header.toLowerCase()),
    responseHeaders: allowedResponseHeaders.map((header) => header.toLowerCase()),
    ...(maxBodyBytes > 0 && { maxBodyBytes }),
  };
  return { kind: "filter", filter: { filter: externalAuth.name, config, servers: [serverAt(target.cluster)] } };
}

/** `*` is valid in a header name, but users mean it as a wildcard. The client's own headers would then pass for the server's. */
const starMessage =
  "* is not a wildcard here, so it selects no header: list each name, or use forwardAuth, whose server gets all headers";

function validateHeaderNames(
  at: string,
  allowedHeaders: readonly string[],
  allowedResponseHeaders: readonly string[],
): InvalidExternalAuth | undefined {
  for (const [index, name] of allowedResponseHeaders.entries())
    if (controlHeaders.includes(name.toLowerCase()))
      return invalidField(
        `${at}.allowedResponseHeaders[${index}]`,
        `${name} is a control header, and copying it would allow request smuggling`,
      );
  for (const [list, names] of Object.entries({ allowedHeaders, allowedResponseHeaders })) {
    const index = names.findIndex((name) => !isToken(name));
    if (index !== -1)
      return invalidField(`${at}.${list}[${index}]`, `${JSON.stringify(names[index])} is not a valid header name`);
    const starAt = names.findIndex((name) => name.includes("*"));
    if (starAt !== -1) return invalidField(`${at}.${list}[${starAt}]`, starMessage);
  }
  return undefined;
}
