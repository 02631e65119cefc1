// Builds a cluster's upstream HTTP filters. They run for each attempt, after all filters of the route.
import { UpstreamCodecSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/upstream_codec/v3/upstream_codec_pb";
import type { Cluster, FailoverMember } from "../../core/ir/index.ts";
import { packAny } from "../../core/proto/index.ts";
import { buildScript, buildTokenResponseCheck, luaFiles, type NamedFilter } from "../../filters/index.ts";
import { clientAddressFilter } from "../mesh/index.ts";
import { credentialFilters } from "./credentials.ts";
import { memberFilters } from "./members.ts";
import { sheddingFilters } from "./shedding.ts";
import { typedFilter } from "../typed-config.ts";

export { echoedMethods, isPathException, skipsCredential } from "./credentials.ts";
export { labelHeader, labelMetadata } from "./members.ts";

const countRoundsScript = luaFiles("kit/count-rounds.lua");

const filtersOf = ({ shedding, credentials = [] }: Pick<FailoverMember, "shedding" | "credentials">) => [
  ...sheddingFilters(shedding),
  ...credentials.flatMap(credentialFilters),
];

export function upstreamFilters({
  endpoints,
  traffic: { shedding } = {},
  credentials = [],
  servesTokens,
  mtls,
  countsRounds,
}: Cluster) {
  const backendFilters: readonly NamedFilter[] =
    endpoints.kind === "failover"
      ? memberFilters(endpoints.members, filtersOf)
      : [
          ...filtersOf({ ...(shedding && { shedding }), credentials }),
          ...(servesTokens ? [buildTokenResponseCheck()] : []),
        ];
  const filters = [
    ...(countsRounds ? [buildScript("count_rounds", countRoundsScript)] : []),
    ...backendFilters,
    ...(mtls?.carries === "requests" ? [clientAddressFilter] : []),
  ];
  return filters.length === 0 ? [] : withUpstreamCodec(filters);
}

export function withUpstreamCodec(filters: readonly NamedFilter[]) {
  const codec = { name: "envoy.filters.http.upstream_codec", typedConfig: packAny(UpstreamCodecSchema, {}) };
  return [...filters, codec].map(({ name = "", typedConfig = {} }) => typedFilter(name, typedConfig));
}
