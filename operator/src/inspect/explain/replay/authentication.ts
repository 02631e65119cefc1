// Credentials are never verified here: `explain` must not tell anyone whether a password is right.
import { ApiKeyAuthSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/api_key_auth/v3/api_key_auth_pb";
import { BasicAuthSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/basic_auth/v3/basic_auth_pb";
import { ExtAuthzSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/ext_authz/v3/ext_authz_pb";
import { JwtAuthenticationSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/jwt_authn/v3/config_pb";
import { answers, type FilterReplay, mayAnswer } from "./effect.ts";
import { unpack } from "./known-fields.ts";
import { headerOf, isUnsettled, type Request } from "./request.ts";

const lacks = (request: Request, name: string): boolean => !request.headers.has(name) && !isUnsettled(request, name);

export const replayBasicAuth: FilterReplay = (config, request) => {
  const { authenticationHeader, allowMissing, forwardUsernameHeader } = unpack(BasicAuthSchema, config);
  const name = authenticationHeader.toLowerCase() || "authorization";
  if (!allowMissing && lacks(request, name))
    return answers(401, "no_credential_for_basic_auth", `the request has no ${name} header`);
  request.unsettled.add(forwardUsernameHeader.toLowerCase());
  return mayAnswer(401, "user name or password are wrong");
};

export const replayApiKeyAuth: FilterReplay = (config, request) => {
  const { keySources, forwarding } = unpack(ApiKeyAuthSchema, config);
  const names = keySources.map(({ header }) => header.toLowerCase());
  if (names.length > 0 && names.every((name) => name !== "" && lacks(request, name)))
    return answers(401, "missing_api_key", `the request has no ${names.join(" or ")} header`);
  if (forwarding?.hideCredentials) for (const name of names) request.headers.delete(name);
  if (forwarding?.header) request.headers.set(forwarding.header.toLowerCase(), [undefined]);
  return mayAnswer(401, "the key is missing or unknown");
};

export const replayJwt: FilterReplay = (config, request) => {
  const { providers, bypassCorsPreflight } = unpack(JwtAuthenticationSchema, config);
  const isPreflight =
    request.method === "OPTIONS" &&
    ["origin", "access-control-request-method"].every((name) => headerOf(request, name) !== "");
  if (bypassCorsPreflight && isPreflight) return { text: "lets the CORS preflight pass" };
  for (const provider of Object.values(providers)) {
    const names = [provider.forwardPayloadHeader, ...provider.claimToHeaders.map(({ headerName }) => headerName)];
    for (const name of provider.forward ? names : [...names, "authorization"])
      request.unsettled.add(name.toLowerCase());
  }
  return {
    branches: [
      { on: "filter", status: 401, text: "401, if a required token is missing, or the token is invalid" },
      { on: "filter", status: 403, text: "403, if the token is for another audience" },
    ],
  };
};

export const replayExternalAuth: FilterReplay = (config, request) => {
  const { services, statusOnError, failureModeAllow } = unpack(ExtAuthzSchema, config);
  const names =
    services.case === "httpService"
      ? (services.value.authorizationResponse?.allowedUpstreamHeaders?.patterns ?? []).map(({ matchPattern }) =>
          matchPattern.case === "exact" ? matchPattern.value : "*",
        )
      : ["*"];
  for (const name of names) request.unsettled.add(name);
  const status = statusOnError?.code ?? 403;
  return {
    text: `if the server allows the request, it goes on; the server may set ${names.includes("*") ? "any header" : names.join(", ") || "no header"}`,
    branches: [
      { on: "server", text: "the server's response, if it denies the request" },
      ...(failureModeAllow
        ? []
        : [{ on: "server", status, text: `${status}, if the server does not answer` } as const]),
    ],
  };
};
