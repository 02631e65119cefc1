import type { JWTProvider } from "@gatewright/crd-types/config/v1";
import { claimsKey, type TypedForm } from "../kit/index.ts";

/** https://www.envoyproxy.io/docs/envoy/v1.40.2/configuration/http/http_filters/jwt_authn_filter */
export const form: TypedForm<"jwt"> = {
  field: "jwt",
  config: ({ providers, optional = false, allowCorsPreflight = false }, values) => {
    const accepted = [
      ...providers.map(({ name }) => ({ providerName: name })),
      // An invalid token is always rejected.
      ...(optional ? [{ allowMissing: {} }] : []),
    ];
    return {
      "@type": "type.googleapis.com/envoy.extensions.filters.http.jwt_authn.v3.JwtAuthentication",
      providers: Object.fromEntries(
        providers.map((provider, index) => [
          provider.name,
          providerConfig(provider, values.text(provider.keysFrom, `spec.jwt.providers[${index}].keysFrom`)),
        ]),
      ),
      ...(allowCorsPreflight && { bypassCorsPreflight: true }),
      rules: [
        {
          match: { prefix: "/" },
          requires: accepted.length === 1 ? accepted[0] : { requiresAny: { requirements: accepted } },
        },
      ],
    };
  },
  places: {
    providers: "providers",
    "providers[]": "providers[]",
    "providers[].localJwks": "providers[].keysFrom",
    "providers[].claimToHeaders": "providers[].claimsToHeaders",
    "providers[].claimToHeaders[]": "providers[].claimsToHeaders[]",
    "providers[].claimToHeaders[].headerName": "providers[].claimsToHeaders[].header",
  },
  names: ({ providers }) => providers.map(({ name }) => name),
};

const providerConfig = (provider: JWTProvider, inlineString: string) => ({
  issuer: provider.issuer,
  ...(provider.audiences && { audiences: provider.audiences }),
  localJwks: { inlineString },
  payloadInMetadata: claimsKey,
  ...(provider.forwardToken === true && { forward: true }),
  ...(provider.claimsToHeaders && {
    claimToHeaders: provider.claimsToHeaders.map(({ claim, header }) => ({ headerName: header, claimName: claim })),
  }),
});
