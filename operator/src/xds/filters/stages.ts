// A stage is one of the three fixed positions in Envoy's `http_filters` where TrafficExtensions run.
import type { HttpStage } from "../../core/ir/index.ts";
import { type ChainBuilder, ecdsEntry } from "./chain.ts";

export const stageName = (stage: HttpStage, listener: string): string => `gatewright.${stage}/${listener}`;

/** An entry whose TrafficExtensions come by ECDS, so that a change applies to open connections too. */
export const stageEntry =
  (stage: HttpStage): ChainBuilder =>
  (_, listener) => [ecdsEntry(stageName(stage, listener))];
