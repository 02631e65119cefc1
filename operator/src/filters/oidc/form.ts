import type { OIDC } from "@gatewright/crd-types/config/v1";
import { Sensitive } from "../../core/lib/index.ts";
import { type FormProblem, nameProblems, providerProblem, spellingsOf, typedForm } from "../kit/index.ts";

export type Login = Pick<OIDC, "issuer" | "callbackPath" | "logoutPath" | "cookieDomain"> & {
  readonly clientId: string;
  readonly clientSecret: Sensitive;
  /** The key of the sessions is derived from it. */
  readonly rootKey: Sensitive;
  readonly usesBasicAuth: boolean;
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
};

/** Carries the ID token to the filter that verifies it. */
export const idTokenHeader = "x-id-token";

const providerOf = (oidc: OIDC) => ({
  ...oidc,
  needsEndpoints: oidc.authorizationEndpoint === undefined || oidc.tokenEndpoint === undefined,
});

const endpointFields = ["authorizationEndpoint", "tokenEndpoint", "endSessionEndpoint"] as const;

function isEndpoint(text: string): boolean {
  const url = URL.parse(text);
  return url !== null && url.username === "" && url.password === "" && !text.includes("#");
}

const ownHeaders = new Set([idTokenHeader, "authorization", "cookie"].map(spellingsOf));

const problemsOf = (oidc: OIDC): readonly FormProblem[] => [
  ...[providerProblem(providerOf(oidc)) ?? []].flat(),
  ...endpointFields
    .filter((field) => oidc[field] !== undefined && !isEndpoint(oidc[field]))
    .map((field) => ({ field, message: "must be an http or https URL without credentials or fragment" })),
  ...(oidc.callbackPath !== undefined && oidc.callbackPath === oidc.logoutPath
    ? [{ field: "logoutPath", message: "must differ from callbackPath" }]
    : []),
  ...(oidc.claimsToHeaders ?? []).flatMap(({ header }, index) => {
    const field = `claimsToHeaders[${index}].header`;
    return ownHeaders.has(spellingsOf(header))
      ? [{ field, message: `the login itself uses the header ${header}` }]
      : nameProblems(header, field);
  }),
];

/** Envoy's parser takes fewer spellings than browsers do. */
const normal = (url: string): string => URL.parse(url)?.href ?? url;

export const form = typedForm({
  field: "oidc",
  problem: (oidc) => problemsOf(oidc)[0],
  servers: ({ backendRef }) => (backendRef ? [{ field: "backendRef", ref: backendRef }] : []),
  config: (oidc, values): Login => {
    const { issuer, callbackPath, logoutPath, cookieDomain, caFrom, scopes = ["email", "profile"] } = oidc;
    const { key = "client-secret", ...secret } = oidc.clientSecretFrom;
    // `echo … | base64` ends a secret with a newline.
    const clientSecret = new Sensitive(values.text({ ...secret, key }, "spec.oidc.clientSecretFrom").trim());
    const provider = { ...values.provider(providerOf(oidc), "spec.oidc"), ...oidc };
    return {
      issuer,
      ...(callbackPath !== undefined && { callbackPath }),
      ...(logoutPath !== undefined && { logoutPath }),
      ...(cookieDomain !== undefined && { cookieDomain }),
      clientId: oidc.clientID,
      clientSecret,
      rootKey: values.sessionKey ?? clientSecret,
      usesBasicAuth: oidc.clientAuthentication === "Basic",
      scopes: [...new Set(["openid", ...scopes])],
      keys: provider.keys,
      authorizationEndpoint: normal(provider.authorizationEndpoint ?? ""),
      tokenEndpoint: normal(provider.tokenEndpoint ?? ""),
      endSessionEndpoint: provider.endSessionEndpoint && normal(provider.endSessionEndpoint),
      ...(oidc.backendRef === undefined && {
        direct: {
          field: `spec.oidc.${oidc.tokenEndpoint === undefined ? "issuer" : "tokenEndpoint"}`,
          authorities: caFrom && values.text(caFrom, "spec.oidc.caFrom"),
        },
      }),
      claimsToHeaders: oidc.claimsToHeaders ?? [],
      forwardsAccessToken: oidc.forwardAccessToken === true,
      forwardsIdToken: oidc.forwardIDToken === true,
    };
  },
});
