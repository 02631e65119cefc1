import { createPublicKey } from "node:crypto";
import type { DataSource } from "@gatewright/crd-types/proto/envoy/config/core/v3/base_pb";
import {
  JwtAuthenticationSchema,
  JwtClaimToHeaderSchema,
  type JwtProvider,
  JwtProviderSchema,
  type JwtRequirement,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/jwt_authn/v3/config_pb";
import { isFields, parseJson } from "../../core/lib/index.ts";
import {
  checkEach,
  checkHeaderIsMutable,
  inlineText,
  type MessageCheck,
  type ReportField,
  reroutingUnsupportedMessage,
} from "../kit/index.ts";

/** https://www.envoyproxy.io/docs/envoy/v1.40.2/configuration/http/http_filters/jwt_authn_filter */
export const jwtChecks: readonly MessageCheck[] = [
  checkEach(JwtAuthenticationSchema, ({ providers, rules, requirementMap, filterStateRules }, report) => {
    if (rules.length === 0) report(["rules"], "is missing: no request would need a token", "MissingField");
    if (filterStateRules !== undefined) report(["filter_state_rules"], "is not supported; use rules", "NotSupported");
    const refuseUnknown = (requirement: JwtRequirement | undefined, at: ConfigPath) => {
      for (const [name, path] of providersOf(requirement, at))
        if (!Object.hasOwn(providers, name)) report(path, `${JSON.stringify(name)} is not in providers`);
    };
    for (const [index, { requirementType: type }] of rules.entries()) {
      if (type.case === "requires") refuseUnknown(type.value, ["rules", index, "requires"]);
      if (type.case === "requirementName" && type.value !== "" && !Object.hasOwn(requirementMap, type.value))
        report(["rules", index, "requirement_name"], `${JSON.stringify(type.value)} is not in requirementMap`);
    }
    for (const requirement of Object.values(requirementMap)) refuseUnknown(requirement, ["requirement_map"]);
  }),
  checkEach(JwtProviderSchema, checkProvider),
  checkEach(JwtClaimToHeaderSchema, ({ headerName, claimName, claimPath }, report) => {
    if (headerName !== "") checkHeaderIsMutable(headerName, ["header_name"], report);
    if (claimName === "" && claimPath.length === 0) report([], "needs one of: claimName, claimPath");
    if (claimName !== "" && claimPath.length > 0) report(["claim_path"], "cannot be given together with claimName");
  }),
];

function checkProvider(provider: JwtProvider, report: ReportField): void {
  const { jwksSourceSpecifier: source, clearRouteCache, forwardPayloadHeader } = provider;
  if (clearRouteCache) report(["clear_route_cache"], reroutingUnsupportedMessage, "NotSupported");
  if (forwardPayloadHeader !== "") checkHeaderIsMutable(forwardPayloadHeader, ["forward_payload_header"], report);
  if (source.case === "remoteJwks")
    report(["remote_jwks"], "is not supported; use keysURL of the typed form jwt", "NotSupported");
  if (source.case === "localJwks") checkKeys(source.value, report);
}

type ConfigPath = readonly (string | number)[];

/** All provider names in a requirement, with their field paths. */
function providersOf(
  requirement: JwtRequirement | undefined,
  at: ConfigPath,
): readonly (readonly [string, ConfigPath])[] {
  const type = requirement?.requiresType;
  switch (type?.case) {
    case "providerName":
      return [[type.value, [...at, "provider_name"]]];
    case "providerAndAudiences":
      return [[type.value.providerName, [...at, "provider_and_audiences", "provider_name"]]];
    case "requiresAny":
    case "requiresAll": {
      const field = type.case === "requiresAny" ? "requires_any" : "requires_all";
      return type.value.requirements.flatMap((one, index) => providersOf(one, [...at, field, "requirements", index]));
    }
    default:
      return [];
  }
}

/**
 * Checks an inline JSON Web Key Set. Envoy would accept an invalid one, and then refuse every token.
 * https://www.rfc-editor.org/rfc/rfc7517#section-5
 */
function checkKeys(source: DataSource, report: ReportField): void {
  const text = inlineText(source);
  // Another check reports keys that are in a file.
  if (text === undefined) return;
  const refuse = (message: string) => report(["local_jwks"], message, "InvalidValue");
  const keys = keysOf(text);
  if (keys === undefined) return refuse("must be a JSON Web Key Set: an object with a list of keys");
  if (keys.length === 0) return refuse("has no keys: every request would be refused");
  for (const [index, key] of keys.entries()) {
    // With a shared secret, anybody who can read the proxy's configuration could issue tokens.
    if (isFields(key) && key["kty"] === "oct")
      refuse(`key ${index + 1} is a shared secret, which is not supported; use a public key`);
    else if (!isPublicKey(key)) refuse(`key ${index + 1} is not a public key`);
  }
}

function keysOf(text: string): readonly unknown[] | undefined {
  const set = parseJson(text);
  return isFields(set) && Array.isArray(set["keys"]) ? set["keys"] : undefined;
}

function isPublicKey(key: unknown): boolean {
  if (!isFields(key) || Object.hasOwn(key, "d")) return false;
  try {
    createPublicKey({ key, format: "jwk" });
    return true;
  } catch {
    return false;
  }
}
