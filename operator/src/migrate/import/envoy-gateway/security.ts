// Converts Envoy Gateway's SecurityPolicy to HTTPFilters: in the typed form (a short field such as `jwt`) where that
// does the same, and otherwise in the opaque form (Envoy's own configuration).
import { escapeRegex } from "../../../core/regex/index.ts";
import { parseDurationMs } from "../../../core/kubernetes-facts/index.ts";
import { claimsKey } from "../../../filters/index.ts";
import { createManifest, joinObjectName } from "../convert/output.ts";
import { dataOf, namespacedName } from "../input/objects.ts";
import { convertAuthorization } from "./authorization.ts";
import { convertServerRef } from "./backends.ts";
import {
  addObject,
  createPolicyFilter,
  type EnvoyGatewayConversion,
  metadataFor,
  opaqueFilterSpec,
  readConfigMapEntry,
  readSecretRef,
} from "./conversion.ts";
import { convertExtAuth } from "./external-auth.ts";
import { type SpecField, undefinedIfEmpty } from "./field.ts";
import type { Converters, FeatureReader } from "./policies.ts";

const originMatcher = (origin: string) =>
  origin.includes("*") ? { safeRegex: { regex: origin.split("*").map(escapeRegex).join(".*") } } : { exact: origin };

function convertCors(_: EnvoyGatewayConversion, field: SpecField) {
  const list = (name: string) => field.at(name).texts.join(", ") || undefined;
  const orAny = (name: string) => (field.at(name).texts.includes("*") ? "*" : list(name));
  const maxAgeMs = parseDurationMs(field.at("maxAge").text ?? "");
  const config = {
    allowOriginStringMatch: [
      ...field.at("allowOrigins").texts.map(originMatcher),
      ...field.at("allowOriginRegexes").texts.map((regex) => ({ safeRegex: { regex } })),
    ],
    allowMethods: orAny("allowMethods"),
    allowHeaders: orAny("allowHeaders"),
    exposeHeaders: list("exposeHeaders"),
    maxAge: maxAgeMs === undefined ? undefined : String(Math.floor(maxAgeMs / 1000)),
    allowCredentials: field.at("allowCredentials").isTrue || undefined,
    forwardNotMatchingPreflights: false,
  };
  return [createPolicyFilter(field, "cors", opaqueFilterSpec("cors", "CorsPolicy", config))];
}

function convertCsrf(_: EnvoyGatewayConversion, field: SpecField) {
  const shadow =
    Number(field.at("shadowFraction.numerator").text ?? 0) / Number(field.at("shadowFraction.denominator").text ?? 100);
  const config = {
    filterEnabled: { defaultValue: { numerator: Math.ceil(100 - 100 * (shadow || 0)) } },
    shadowEnabled: shadow > 0 ? { defaultValue: { numerator: 100 } } : undefined,
    additionalOrigins: undefinedIfEmpty(
      field.at("additionalOrigins").texts.map((each) => originMatcher(each.replace(/^.*?:\/\//, ""))),
    ),
  };
  return [createPolicyFilter(field, "csrf", opaqueFilterSpec("csrf", "CsrfPolicy", config))];
}

function convertBasicAuth(conversion: EnvoyGatewayConversion, field: SpecField) {
  const usersFrom = readSecretRef(conversion, field.at("users"));
  const forwardUserHeader = field.at("forwardUsernameHeader").text;
  return [createPolicyFilter(field, "basic-auth", { basicAuth: { usersFrom, forwardUserHeader } })];
}

function convertApiKeyAuth(conversion: EnvoyGatewayConversion, field: SpecField) {
  const { notes, lookup, verdicts } = conversion;
  const refs = field.at("credentialRefs");
  const secrets = refs.items.map((ref) => readSecretRef(conversion, ref));
  const keySources = field
    .at("extractFrom")
    .items.flatMap((each) => [
      ...each.at("headers").texts.map((header) => ({ header })),
      ...each.at("params").texts.map((query) => ({ query })),
      ...each.at("cookies").texts.map((cookie) => ({ cookie })),
    ]);
  const [forwardClientHeader, hidesCredentials] = [field.at("forwardClientIDHeader").text, field.at("sanitize").isTrue];
  const [keysFrom] = secrets;
  const [first] = keySources;
  // The typed form removes the API key from the request only if it also names the client in a header. The opaque form
  // can do either by itself, but needs the Secret.
  const typedFormIsExact = hidesCredentials === (forwardClientHeader !== undefined);
  const prefersTyped =
    keysFrom !== undefined && (typedFormIsExact || lookup("Secret", namespacedName(keysFrom)) === undefined);
  if (prefersTyped && secrets.length === 1 && keySources.length === 1 && first !== undefined && "header" in first) {
    if (!typedFormIsExact)
      notes.confirm(
        field.at("sanitize").subject,
        `the backend ${hidesCredentials ? "gets" : "does not get"} the header ${first.header}: add Secret ${namespacedName(keysFrom)} to the input to change that`,
      );
    return [
      createPolicyFilter(field, "api-keys", { apiKeyAuth: { keysFrom, header: first.header, forwardClientHeader } }),
    ];
  }
  // The opaque form names each entry; values stay in the Secrets. Of entries with one name, the first is used.
  const entries = secrets.flatMap((secret) => {
    const known = lookup("Secret", namespacedName(secret));
    if (known === undefined)
      verdicts.refuse(refs, `the names of the entries of Secret ${namespacedName(secret)} are not in the input`);
    return [...dataOf(known).keys()].map((key) => ({ ...secret, key }));
  });
  const clients = entries.filter(({ key }, index) => entries.findIndex((other) => other.key === key) === index);
  notes.add(
    refs.subject,
    "differs",
    "the filter names each entry of the Secrets: import again when you add or remove one",
  );
  const config = {
    credentials: clients.map(({ key }) => ({ client: key })),
    keySources,
    forwarding:
      hidesCredentials || forwardClientHeader
        ? { header: forwardClientHeader, hideCredentials: hidesCredentials }
        : undefined,
  };
  const valuesFrom = clients.map((entry, index) => ({ field: `credentials[${index}].key`, ...entry }));
  return [
    createPolicyFilter(field, "api-keys", { ...opaqueFilterSpec("api_key_auth", "ApiKeyAuth", config), valuesFrom }),
  ];
}

const claimsToHeadersOf = (provider: SpecField) =>
  provider.at("claimToHeaders").items.map((each) => ({
    claim: each.at("claim").text ?? each.at("claimPath").texts.join("."),
    header: each.at("header").text,
  }));

/** Where the keys of a provider come from. */
function jwksOf(conversion: EnvoyGatewayConversion, provider: SpecField) {
  const [remote, local] = [provider.at("remoteJWKS"), provider.at("localJWKS")];
  const { source } = provider;
  if (remote.isSet) {
    const keysURL = remote.at("uri").text ?? "";
    const backendRef = convertServerRef(conversion, remote);
    const url = URL.parse(keysURL);
    if (backendRef === undefined && url?.protocol === "http:")
      conversion.needs.push(["insecureHosts", `${url.hostname}:${url.port || 80}`]);
    return { keysURL, backendRef, refreshInterval: remote.at("cacheDuration").text };
  }
  if (local.at("type").text === "ValueRef")
    return { keysFrom: readConfigMapEntry(conversion, local.at("valueRef"), "jwks").from };
  const jwks = local.at("inline").text ?? "";
  const name = joinObjectName(source.name, "keys", String(provider.path.at(-1)));
  if (/"(k|d)"\s*:/.test(jwks))
    conversion.verdicts.refuse(local.at("inline"), "it has a symmetric key, and jwt accepts only public keys");
  else addObject(conversion, source, { ...createManifest("ConfigMap", metadataFor(source, name)), data: { jwks } });
  return { keysFrom: { kind: "ConfigMap", name, namespace: source.namespace, key: "jwks" } };
}

/**
 * Only the opaque form accepts tokens of any issuer. But it cannot fetch keys, and is not used if a saved answer
 * already names the issuer.
 */
const needsOpaqueForm = ({ notes }: EnvoyGatewayConversion, providers: readonly SpecField[]): boolean =>
  providers.some((each) => !each.at("issuer").text && !notes.isAnswered(each.at("issuer").subject)) &&
  providers.every((each) => !each.at("remoteJWKS").isSet);

function opaqueJwt(conversion: EnvoyGatewayConversion, field: SpecField) {
  const providers = field.at("providers").items.map((provider, index) => ({ provider, name: `provider${index + 1}` }));
  const configOf = (provider: SpecField) => ({
    issuer: provider.at("issuer").text,
    audiences: undefinedIfEmpty(provider.at("audiences").texts),
    fromHeaders: provider.at("extractFrom.headers").value,
    fromCookies: provider.at("extractFrom.cookies").value,
    fromParams: provider.at("extractFrom.params").value,
    claimToHeaders: undefinedIfEmpty(
      claimsToHeadersOf(provider).map(({ claim, header }) => ({ claimName: claim, headerName: header })),
    ),
    payloadInMetadata: claimsKey,
    forward: true,
  });
  const requirements = [
    ...providers.map(({ name }) => ({ providerName: name })),
    ...(field.at("optional").isTrue ? [{ allowMissing: {} }] : []),
  ];
  const config = {
    providers: Object.fromEntries(providers.map(({ provider, name }) => [name, configOf(provider)])),
    rules: [
      {
        match: { prefix: "/" },
        requires: requirements.length > 1 ? { requiresAny: { requirements } } : requirements[0],
      },
    ],
  };
  const valuesFrom = providers.map(({ provider, name }) => ({
    field: `providers.${name}.localJwks.inlineString`,
    ...jwksOf(conversion, provider).keysFrom,
  }));
  return { ...opaqueFilterSpec("jwt_authn", "JwtAuthentication", config), valuesFrom };
}

function jwt(conversion: EnvoyGatewayConversion, field: SpecField, features: FeatureReader) {
  const oidcField = features("oidc");
  // A request would have to pass both filters, so `oidc` takes the place of this one.
  if (oidcField.isSet && conversion.verdicts.outcomesOf(oidcField.source).get("oidc") !== "left out") return [];
  for (const { header } of field.at("providers").items.flatMap(claimsToHeadersOf))
    conversion.notes.confirm(
      { topic: "claim-headers" },
      `a client can send ${header} to routes without jwt; Envoy Gateway removes that header on the whole listener`,
    );
  if (needsOpaqueForm(conversion, field.at("providers").items))
    return [createPolicyFilter(field, "jwt", opaqueJwt(conversion, field))];
  const providers = field.at("providers").items.map((provider) => {
    const from = provider.at("extractFrom");
    const tokenFrom = {
      headers: undefinedIfEmpty(
        from.at("headers").items.map((each) => ({ name: each.at("name").text, prefix: each.at("valuePrefix").text })),
      ),
      cookies: undefinedIfEmpty(from.at("cookies").texts),
      queryParameters: undefinedIfEmpty(from.at("params").texts),
    };
    return {
      name: provider.at("name").text,
      issuer:
        provider.at("issuer").text ||
        conversion.verdicts.refuse(provider.at("issuer"), "jwt fetches keys only for a provider with an issuer", {
          ISSUER: "the claim iss of the tokens",
        }),
      audiences: undefinedIfEmpty(provider.at("audiences").texts),
      ...jwksOf(conversion, provider),
      tokenFrom: Object.values(tokenFrom).some(Boolean) ? tokenFrom : undefined,
      claimsToHeaders: undefinedIfEmpty(claimsToHeadersOf(provider)),
      forwardToken: true,
    };
  });
  return [createPolicyFilter(field, "jwt", { jwt: { providers, optional: field.at("optional").isTrue || undefined } })];
}

/** The fields of `oidc` that take the place of a `jwt` in the same policy. */
function oidcTokenFields({ verdicts, notes }: EnvoyGatewayConversion, field: SpecField, jwtField: SpecField) {
  const passThroughHeader = field.at("passThroughAuthHeader");
  if (!jwtField.isSet && !passThroughHeader.isTrue) return {};
  const providers = jwtField.at("providers").items;
  const audiences = [...new Set(providers.flatMap((each) => each.at("audiences").texts))];
  const issuer = field.at("provider.issuer").text;
  if (providers.length === 0 || providers.some((each) => (each.at("issuer").text ?? issuer) !== issuer))
    verdicts.refuse(
      field.at("provider.issuer"),
      "together with oidc, jwt must have the same issuer: otherwise put them on separate rules",
    );
  else if (passThroughHeader.isTrue && audiences.length === 0)
    verdicts.refuse(passThroughHeader, "bearerTokens needs the audiences of the tokens", {
      ignore: "only browsers can log in",
    });
  else if (!passThroughHeader.isTrue && audiences.some((each) => each !== field.at("clientID").text))
    verdicts.refuse(jwtField, "oidc checks only that the ID token is for its own client", {
      ignore: "do not check the audiences",
    });
  if (jwtField.isSet)
    notes.add(
      jwtField.subject,
      "differs",
      "oidc verifies the ID token or the header Authorization by the issuer's keys, and rbac gets its claims",
    );
  return {
    bearerTokens: passThroughHeader.isTrue && audiences.length > 0 ? { audiences } : undefined,
    claimsToHeaders: undefinedIfEmpty([
      ...new Map(providers.flatMap(claimsToHeadersOf).map((each) => [each.header, each])).values(),
    ]),
  };
}

function oidc(conversion: EnvoyGatewayConversion, field: SpecField, features: FeatureReader) {
  const provider = field.at("provider");
  const idRef = field.at("clientIDRef");
  const spec = {
    issuer: provider.at("issuer").text,
    authorizationEndpoint: provider.at("authorizationEndpoint").text,
    tokenEndpoint: provider.at("tokenEndpoint").text,
    endSessionEndpoint: provider.at("endSessionEndpoint").text,
    backendRef: convertServerRef(conversion, provider),
    clientID: field.at("clientID").text,
    clientIDFrom: idRef.isSet && !field.at("clientID").isSet ? readSecretRef(conversion, idRef) : undefined,
    clientSecretFrom: readSecretRef(conversion, field.at("clientSecret")),
    clientAuthentication: "Basic",
    scopes: field.at("scopes").texts.filter((scope) => scope !== "openid"),
    callbackPath: field.at("redirectURL").text?.replace(/^.*?:\/\/[^/]*/, "") ?? "/oauth2/callback",
    logoutPath: field.at("logoutPath").text ?? "/logout",
    cookieDomain: field.at("cookieDomain").text,
    forwardAccessToken: field.at("forwardAccessToken").isTrue || undefined,
    forwardIDToken: field.at("forwardIDToken").isSet || undefined,
    useRefreshToken: field.at("refreshToken").value === false ? false : undefined,
    ...oidcTokenFields(conversion, field, features("jwt")),
  };
  return [createPolicyFilter(field, "oidc", { oidc: spec })];
}

/** `jwt` depends on how `oidc` was converted, so it comes after `oidc`. */
export const securityConverters: Converters = {
  cors: convertCors,
  csrf: convertCsrf,
  extAuth: convertExtAuth,
  apiKeyAuth: convertApiKeyAuth,
  basicAuth: convertBasicAuth,
  oidc,
  jwt,
  authorization: convertAuthorization,
};
