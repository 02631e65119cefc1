import { FilterChainConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/filter_chain/v3/filter_chain_pb";
import type { HttpStage } from "../../core/ir/index.ts";
import { adsConfigSource, typeUrl } from "../../core/proto/index.ts";
import type { ChainBuilder } from "./chain.ts";

/** The name of the chain's entry and of its ECDS resource. */
export const stageName = (stage: HttpStage, listener: string): string => `gatewright.${stage}/${listener}`;

/** An entry whose TrafficExtensions come by ECDS, so that a change applies to open connections too. */
export const stageEntry =
  (stage: HttpStage): ChainBuilder =>
  (_, listener) => [
    {
      name: stageName(stage, listener),
      configType: {
        case: "configDiscovery",
        value: { configSource: adsConfigSource(), typeUrls: [typeUrl(FilterChainConfigSchema)] },
      },
    },
  ];
