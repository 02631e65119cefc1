// Refetches the JWKS on demand if the keys that Envoy has do not verify a token, as after a key rotation.
//
// Some providers, such as Dex, sign with a key as soon as they publish it. So each provider has a copy that fetches
// keys on demand. The copy costs nothing while the key is known, checks issuer, audience and time first, and caches no
// tokens, which would outlive a removed key. It can pause the request, so it needs a slot. There is no slot before
// `AUTHZ` extensions, so there is no copy there.
//
// The copy calls the internal listener. That asks the operator first, because many Envoys cannot reach the provider,
// and asks the provider only after 4 s without a response. Envoy by itself neither shares a fetch nor caches a failure,
// so each forged token would cause a call; it would also accept a shared secret from the key set. Learning of new keys
// from access logs would leave the first tokens refused.
import { create, fromBinary } from "@bufbuild/protobuf";
import {
  JwtAuthenticationSchema,
  JwtRequirementSchema,
  RemoteJwksSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/jwt_authn/v3/config_pb";
import type { ExtensionConfig, RequestFilter } from "../../core/ir/index.ts";
import { packAny } from "../../core/proto/index.ts";
import { buildOnDemandRemoteJwks, type BuiltFilters, type KnownFilter, refetchesJwks } from "../kit/index.ts";

/**
 * For each provider whose keys the operator fetches, adds a copy that asks for new keys, and lets the rule accept the
 * copy too. That is safe, because only the typed form has such providers, and its one rule accepts any provider.
 */
function addRefetchingProviders({ config, keySources = [] }: RequestFilter<ExtensionConfig>): ExtensionConfig {
  const message = fromBinary(JwtAuthenticationSchema, config.value);
  const addedRequirements = keySources.flatMap(({ name = "", ...source }) => {
    const provider = message.providers[name];
    if (provider === undefined) return [];
    let value = `${name}/new`;
    // A provider's name may be any text, so another provider may have this one.
    while (Object.hasOwn(message.providers, value)) value += "/new";
    const remote = create(RemoteJwksSchema, buildOnDemandRemoteJwks(source));
    message.providers[value] = { ...provider, jwksSourceSpecifier: { case: "remoteJwks", value: remote } };
    return create(JwtRequirementSchema, { requiresType: { case: "providerName", value } });
  });
  for (const { requirementType: type } of message.rules) {
    if (type.case !== "requires") continue;
    const { requiresType: requirement } = type.value;
    const requirements = [
      ...(requirement.case === "requiresAny" ? requirement.value.requirements : [type.value]),
      ...addedRequirements,
    ];
    type.value = create(JwtRequirementSchema, { requiresType: { case: "requiresAny", value: { requirements } } });
  }
  return packAny(JwtAuthenticationSchema, message);
}

/** Lets the filter ask for unknown keys. It may then pause a request, so it must be the last filter of its slot. */
export const withKeyRefetch = (jwt: KnownFilter): KnownFilter => ({
  ...jwt,
  build: (filter): BuiltFilters => {
    if (!refetchesJwks(filter)) return jwt.build(filter);
    const built = jwt.build({ ...filter, config: addRefetchingProviders(filter) });
    const end = built.filters.findIndex(({ name }) => name === jwt.name) + 1;
    return {
      ...built,
      filters: built.filters.slice(0, end),
      after: [...built.filters.slice(end), ...(built.after ?? [])],
    };
  },
});
