// The `backendCredential` filter adds a static header or an OAuth2 token to the requests to a backend. It is an
// upstream filter, so it runs after all filters of the route. An OAuth token is kept in a separate Envoy cluster, so
// that it survives changes of the backend's clusters.
//
// Only a copy of the backend's cluster adds the credential, since mirrors and filters call the original cluster without
// passing the guards. If a route added it, the value would be part of the route table and would reach a failover
// backend, and `credential_injector` crashes Envoy 1.40 there. Routes can read request headers during the response, so
// the header is hidden from all routes.
//
// A new injector accepts requests before it has a token. They wait for it by calling an internal listener, because Lua
// cannot sleep, and only Envoy knows whether it has a token. After 10 s they get 503 at once, so that they cannot pile
// up. Envoy never retries after a 200 that it cannot parse, so a script rewrites the token server's responses.
//
// Two other designs do not work:
// - A script's memory belongs to one worker, so each worker would have to fetch and keep its own token.
// - Tokens that the operator fetches would expire while the operator is down.
import { hash } from "node:crypto";
import { durationFromMs } from "@bufbuild/protobuf/wkt";
import { CredentialInjectorSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/credential_injector/v3/credential_injector_pb";
import { LuaSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/lua/v3/lua_pb";
import { GenericSchema } from "@gatewright/crd-types/proto/envoy/extensions/http/injected_credentials/generic/v3/generic_pb";
import {
  OAuth2_AuthType,
  OAuth2Schema,
} from "@gatewright/crd-types/proto/envoy/extensions/http/injected_credentials/oauth2/v3/oauth2_pb";
import type { RequestFilter } from "../../core/ir/index.ts";
import { adsConfigSource, packAny } from "../../core/proto/index.ts";
import {
  backendCredentialName,
  buildRequestHeaderRemoval,
  buildScript,
  type FilterDefinition,
  firstServerOf,
  luaFiles,
  type NamedFilter,
  providerCallClusterName,
  providerCallsListenerName,
} from "../kit/index.ts";
import { type Credential, form } from "./form.ts";

/**
 * The name of the credential's SDS secret. It changes with the header, token endpoint and client ID, so that during an
 * edit the secret never goes to a backend or token server that it is not meant for.
 */
function secretNameOf({ origin, config: { header, tokens } }: RequestFilter<Credential>): string {
  const secretAudience = JSON.stringify([header, tokens?.tokenEndpoint, tokens?.clientID]);
  return `${origin?.namespace}/${origin?.name}/credential-${hash("sha256", secretAudience).slice(0, 10)}`;
}

function credentialSourceOf(filter: RequestFilter<Credential>): NamedFilter {
  const { header, tokens } = filter.config;
  const secret = { name: secretNameOf(filter), sdsConfig: adsConfigSource() };
  if (tokens === undefined)
    return {
      name: "envoy.http.injected_credentials.generic",
      typedConfig: packAny(GenericSchema, { header, credential: secret }),
    };
  const typedConfig = packAny(OAuth2Schema, {
    tokenEndpoint: {
      uri: tokens.tokenEndpoint,
      httpUpstreamType: { case: "cluster", value: firstServerOf(filter).cluster },
      timeout: durationFromMs(10_000),
    },
    scopes: [...tokens.scopes],
    endpointParams: [...tokens.parameters],
    // Retry as soon as Envoy allows, because its first attempt to get a token often comes before it has the secret.
    tokenFetchRetryInterval: durationFromMs(1_000),
    flowType: {
      case: "clientCredentials",
      // Envoy sends the secret in the body, whatever `authType` says.
      value: { clientId: tokens.clientID, clientSecret: secret, authType: OAuth2_AuthType.URL_ENCODED_BODY },
    },
  });
  return { name: "envoy.http.injected_credentials.oauth2", typedConfig };
}

const buildCredentialInjector = (filter: RequestFilter<Credential>): NamedFilter => ({
  name: "envoy.filters.http.credential_injector",
  typedConfig: packAny(CredentialInjectorSchema, {
    overwrite: true,
    credential: credentialSourceOf(filter),
    // The injector of a token sees only our script's calls, and the next filter responds to them.
    allowRequestWithoutCredential: filter.config.tokens !== undefined,
  }),
});

const tokenClusterName = (filter: RequestFilter<Credential>): string => providerCallClusterName(secretNameOf(filter));

const tokenResponseScript = luaFiles("backend-credential/token-answer.lua");
const handOutTokenScript = luaFiles("backend-credential/hand-out-token.lua");
const addTokenScript = luaFiles("backend-credential/add-token.lua");

/** The script that checks the responses of a token server, in that server's cluster. */
export const buildTokenResponseCheck = (): NamedFilter => buildScript("token_answer", tokenResponseScript);

/**
 * Unlike other scripts, this one has its own VM, which is created with its cluster. So the script knows the cluster's
 * age.
 */
const buildTokenHandoutScript = (): NamedFilter => ({
  name: "gatewright.hand_out_token",
  typedConfig: packAny(LuaSchema, {
    defaultSourceCode: { specifier: { case: "inlineString", value: handOutTokenScript() } },
    statPrefix: "hand_out_token",
  }),
});

export const backendCredential: FilterDefinition<Credential> = {
  name: backendCredentialName,
  traits: { isInstant: true, changesMessages: true, runsInCluster: true },
  form,
  // Removes what the client sent in the credential's header. If the credential is for a failover backend, the header
  // stays, since the primary may need the client's value.
  build: ({ config }) => ({ filters: config.isOfStandby ? [] : [buildRequestHeaderRemoval([config.header])] }),
  buildInCluster: (filter) =>
    filter.config.tokens === undefined
      ? buildCredentialInjector(filter)
      : buildScript("add_token", addTokenScript, {
          holder: tokenClusterName(filter),
          timer: providerCallsListenerName,
        }),
  tokenClusterOf: (filter) =>
    filter.config.tokens && {
      name: tokenClusterName(filter),
      filters: () => [buildCredentialInjector(filter), buildTokenHandoutScript()],
    },
  secretsOf: (filter) => [{ name: secretNameOf(filter), value: filter.config.secret }],
  urlOf: ({ tokens }) =>
    tokens?.direct && {
      ...tokens.direct,
      field: "spec.backendCredential.oauth2.tokenEndpoint",
      url: tokens.tokenEndpoint,
    },
  headersOf: ({ header }) => ({ writes: [header], reads: () => false }),
  replays: {},
};
