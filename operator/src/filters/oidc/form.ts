// Validates an HTTPFilter's `oidc`, and resolves it with its Secrets and the provider's discovery document.
import type { OIDC, PublicPath } from "@gatewright/crd-types/config/v1";
import { type Provider, tenantPlaceholder } from "../../core/ir/index.ts";
import { Sensitive } from "../../core/lib/index.ts";
import {
  type FormProblem,
  headerNameProblems,
  headerVariantsPattern,
  providerProblem,
  typedForm,
  type ValueReader,
} from "../kit/index.ts";

export type OidcLogin = Pick<OIDC, "issuer" | "callbackPath" | "logoutPath" | "cookieDomain"> & {
  readonly clientId: string;
  /** The accepted values of the claim `iss`. */
  readonly tokenIssuers: readonly string[];
  /** The OAuth client's secret. Undefined for a public client. */
  readonly clientSecret: Sensitive | undefined;
  /** The key from which the key of the sessions is derived. */
  readonly rootKey: Sensitive;
  readonly usesBasicAuth: boolean;
  /**
   * Set if it is not known how the provider accepts the client's secret. If the provider refuses the secret in the
   * body, the call is repeated with Basic authentication.
   */
  readonly triesBasicAuth?: true;
  readonly scopes: readonly string[];
  readonly keys: string;
  readonly authorizationEndpoint: string;
  readonly tokenEndpoint: string;
  readonly endSessionEndpoint?: string | undefined;
  /** Set if Envoy reaches the token endpoint by its URL, not by a Service. */
  readonly direct?: { readonly field: string; readonly authorities?: string | undefined };
  readonly claimsToHeaders: NonNullable<OIDC["claimsToHeaders"]>;
  readonly forwardsAccessToken: boolean;
  readonly forwardsIdToken: boolean;
  readonly usesRefreshToken: boolean;
  /** The audiences of accepted bearer tokens. Set if API clients may use one instead of a session. */
  readonly bearerAudiences?: readonly string[] | undefined;
};

/** The header that carries the ID token to the filter that verifies it. */
export const idTokenHeader = "x-id-token";

const providerOf = (oidc: OIDC) => ({
  ...oidc,
  hasTenants: oidc.tenants !== undefined,
  needsEndpoints: oidc.authorizationEndpoint === undefined || oidc.tokenEndpoint === undefined,
});

const endpointFields = ["authorizationEndpoint", "tokenEndpoint", "endSessionEndpoint"] as const;

function isValidEndpointUrl(text: string): boolean {
  const url = URL.parse(text);
  return url !== null && url.username === "" && url.password === "" && !text.includes("#");
}

const reservedHeaders = new Set([idTokenHeader, "authorization", "cookie"].map(headerVariantsPattern));

const publicPathCovers = ({ type, value }: PublicPath, path: string): boolean =>
  type === "Exact" ? path === value : `${path}/`.startsWith(value.replace(/\/?$/, "/"));

/** Whether a public path covers the default callback or logout path of an HTTPFilter, whatever its name. */
const mayCoverDefaultOidcPaths = (path: PublicPath): boolean =>
  ["callback", "logout"].some((last) =>
    publicPathCovers(path, `/oauth2/${path.value.split("/")[2] || "name"}/${last}`),
  );

const problemsOf = (oidc: OIDC): readonly FormProblem[] => [
  ...[providerProblem(providerOf(oidc)) ?? []].flat(),
  // Envoy would reject an empty ID, and with it the other changes of the same update.
  ...(oidc.clientID || oidc.clientIDFrom
    ? []
    : [{ field: "clientID", message: "is required unless clientIDFrom is set" }]),
  ...endpointFields
    .filter((field) => oidc[field] !== undefined && !isValidEndpointUrl(oidc[field]))
    .map((field) => ({ field, message: "must be an http or https URL without credentials or fragment" })),
  ...(oidc.callbackPath !== undefined && oidc.callbackPath === oidc.logoutPath
    ? [{ field: "logoutPath", message: "must differ from callbackPath" }]
    : []),
  ...(oidc.publicPaths ?? []).flatMap((each, index) => {
    const field = `publicPaths[${index}].value`;
    const oidcPaths = [oidc.callbackPath, oidc.logoutPath];
    const coversOidcPath = oidcPaths.some((path) =>
      path === undefined ? mayCoverDefaultOidcPaths(each) : publicPathCovers(each, path),
    );
    return coversOidcPath
      ? [{ field, message: "must not cover the callback path or the logout path, which the oidc filter must handle" }]
      : [];
  }),
  ...(oidc.claimsToHeaders ?? []).flatMap(({ header }, index) => {
    const field = `claimsToHeaders[${index}].header`;
    return reservedHeaders.has(headerVariantsPattern(header))
      ? [{ field, message: `the oidc filter itself uses the header ${header}` }]
      : headerNameProblems(header, field);
  }),
];

/** Normalizes a URL, because Envoy's parser accepts fewer forms than browsers do. */
const normalizeUrl = (url: string): string => URL.parse(url)?.href ?? url;

function tokenIssuersOf({ issuer, tenants }: OIDC, discovered = issuer): readonly string[] {
  const pattern = issuer.includes(tenantPlaceholder) ? issuer : discovered;
  return tenants?.map((tenant) => pattern.replaceAll(tenantPlaceholder, tenant)) ?? [issuer];
}

function clientAuthOf({ clientAuthentication }: OIDC, { needsBasicAuth }: Provider, secret: string) {
  if (clientAuthentication !== undefined) return { usesBasicAuth: clientAuthentication === "Basic" };
  return needsBasicAuth || secret === ""
    ? { usesBasicAuth: needsBasicAuth === true }
    : ({ usesBasicAuth: false, triesBasicAuth: true } as const);
}

function clientIdOf({ clientID = "", clientIDFrom }: OIDC, values: ValueReader): string {
  if (clientIDFrom === undefined) return clientID;
  const [ref, field] = [{ key: "client-id", ...clientIDFrom }, "spec.oidc.clientIDFrom"];
  const id = values.text(ref, field).trim();
  if (!/^[!-~]{1,256}$/.test(id))
    values.reject?.(field, `the entry ${JSON.stringify(ref.key)} must be 1 to 256 ASCII characters without spaces`);
  return id;
}

export const form = typedForm({
  field: "oidc",
  problem: (oidc) => problemsOf(oidc)[0],
  servers: ({ backendRef }) => (backendRef ? [{ field: "backendRef", ref: backendRef }] : []),
  config: (oidc, values): OidcLogin => {
    const { issuer, callbackPath, logoutPath, cookieDomain, caFrom, scopes = ["email", "profile"] } = oidc;
    const { clientSecretFrom: from } = oidc;
    // `echo … | base64` ends a secret with a newline.
    const secret = from ? values.text({ key: "client-secret", ...from }, "spec.oidc.clientSecretFrom").trim() : "";
    const provider = { ...values.provider(providerOf(oidc), "spec.oidc"), ...oidc };
    const endSession = oidc.logoutAtProvider === false ? undefined : provider.endSessionEndpoint;
    return {
      issuer,
      tokenIssuers: tokenIssuersOf(oidc, provider.issuerOfTenants),
      ...(callbackPath !== undefined && { callbackPath }),
      ...(logoutPath !== undefined && { logoutPath }),
      ...(cookieDomain !== undefined && { cookieDomain }),
      clientId: clientIdOf(oidc, values),
      clientSecret: secret === "" ? undefined : new Sensitive(secret),
      rootKey: values.sessionKey ?? new Sensitive(secret),
      ...clientAuthOf(oidc, provider, secret),
      scopes: [...new Set(["openid", ...scopes])],
      keys: provider.keys,
      authorizationEndpoint: normalizeUrl(provider.authorizationEndpoint ?? ""),
      tokenEndpoint: normalizeUrl(provider.tokenEndpoint ?? ""),
      endSessionEndpoint: endSession && normalizeUrl(endSession),
      ...(oidc.backendRef === undefined && {
        direct: {
          field: `spec.oidc.${oidc.tokenEndpoint === undefined ? "issuer" : "tokenEndpoint"}`,
          authorities: caFrom && values.text(caFrom, "spec.oidc.caFrom"),
        },
      }),
      claimsToHeaders: oidc.claimsToHeaders ?? [],
      forwardsAccessToken: oidc.forwardAccessToken === true,
      forwardsIdToken: oidc.forwardIDToken === true,
      usesRefreshToken: oidc.useRefreshToken !== false,
      bearerAudiences: oidc.bearerTokens?.audiences,
    };
  },
});
