import type { JWTProvider, TokenSources } from "@gatewright/crd-types/config/v1";
import { claimsKey, firstJwksFetchField, type FormProblem, providerProblem, type TypedForm } from "../kit/index.ts";

/** https://www.envoyproxy.io/docs/envoy/v1.40.2/configuration/http/http_filters/jwt_authn_filter */
export const form: TypedForm<"jwt"> = {
  field: "jwt",
  problem: ({ providers }) =>
    providers.flatMap((provider, index) => {
      const problem = keysProblem(provider);
      return problem ? [{ ...problem, field: `providers[${index}].${problem.field}` }] : [];
    })[0],
  config: ({ providers, optional = false, allowCorsPreflight = false }, values) => {
    const accepted = [
      ...providers.map(({ name }) => ({ providerName: name })),
      // `optional` allows only a missing token. An invalid one is always refused.
      ...(optional ? [{ allowMissing: {} }] : []),
    ];
    return {
      "@type": "type.googleapis.com/envoy.extensions.filters.http.jwt_authn.v3.JwtAuthentication",
      providers: Object.fromEntries(
        providers.map((provider, index) => {
          const field = `spec.jwt.providers[${index}]`;
          const keys = provider.keysFrom
            ? values.text(provider.keysFrom, `${field}.keysFrom`)
            : values.provider({ ...provider, among: providers.length }, field).keys;
          return [provider.name, providerConfig(provider, keys)];
        }),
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
  fieldMap: {
    providers: "providers",
    "providers[]": "providers[]",
    "providers[].localJwks": "providers[].keysFrom",
    "providers[].claimToHeaders": "providers[].claimsToHeaders",
    "providers[].claimToHeaders[]": "providers[].claimsToHeaders[]",
    "providers[].claimToHeaders[].headerName": "providers[].claimsToHeaders[].header",
  },
  names: ({ providers }) => providers.map(({ name }) => name),
};

function keysProblem(provider: JWTProvider): FormProblem | undefined {
  if (provider.keysFrom === undefined) return providerProblem(provider);
  const field = firstJwksFetchField(provider);
  return field === undefined ? undefined : { field, message: "cannot be combined with keysFrom" };
}

const providerConfig = (provider: JWTProvider, inlineString: string) => ({
  issuer: provider.issuer,
  ...(provider.audiences && { audiences: provider.audiences }),
  localJwks: { inlineString },
  payloadInMetadata: claimsKey,
  ...(provider.tokenFrom && sourcesConfig(provider.tokenFrom)),
  ...(provider.forwardToken === true && { forward: true }),
  ...(provider.claimsToHeaders && {
    claimToHeaders: provider.claimsToHeaders.map(({ claim, header }) => ({ headerName: header, claimName: claim })),
  }),
});

const sourcesConfig = ({ headers = [], cookies = [], queryParameters = [] }: TokenSources) => ({
  fromHeaders: headers.map(({ name, prefix = "" }) => ({ name, valuePrefix: prefix })),
  fromCookies: cookies,
  fromParams: queryParameters,
});
