import type {
  JwtAuthentication,
  JwtProvider,
  JwtRequirement,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/jwt_authn/v3/config_pb";
import { lacksHeader, type ReplayRequest } from "../../core/replay/index.ts";
import { hasDefaultSources } from "./prepare.ts";

/** For the `explain` command: whether `jwt_authn` requires a JWT of all requests, and this one surely has none. */
export function lacksToken({ rules: [rule], providers }: JwtAuthentication, request: ReplayRequest): boolean {
  const { pathSpecifier: path, headers = [], queryParameters = [] } = rule?.match ?? {};
  const isForAll = path?.case === "prefix" && path.value === "/" && headers.length + queryParameters.length === 0;
  if (!isForAll || rule?.requirementType.case !== "requires" || !needsToken(rule.requirementType.value)) return false;
  return Object.values(providers).every((provider) => findsNoToken(provider, request));
}

const needsToken = ({ requiresType: type }: JwtRequirement): boolean =>
  type.case === "requiresAny"
    ? type.value.requirements.every(needsToken)
    : type.case === "providerName" || type.case === "providerAndAudiences";

export const tokenHeadersOf = (provider: JwtProvider): readonly string[] =>
  hasDefaultSources(provider) ? ["authorization"] : provider.fromHeaders.map(({ name }) => name.toLowerCase());

function findsNoToken(provider: JwtProvider, request: ReplayRequest): boolean {
  const { fromParams, fromCookies } = provider;
  const query = new URLSearchParams(/\?(.*)/s.exec(request.path)?.[1]);
  return (
    tokenHeadersOf(provider).every((name) => lacksHeader(request, name)) &&
    (hasDefaultSources(provider) ? ["access_token"] : fromParams).every((name) => !query.has(name)) &&
    (fromCookies.length === 0 || lacksHeader(request, "cookie"))
  );
}
