// A stage is one of the three fixed positions in Envoy's `http_filters` where TrafficExtensions run.
import type { HttpStage } from "../../core/ir/index.ts";
import { type ChainBuilder, disabledEntry, ecdsEntry } from "./chain.ts";
import { filterChainConfigOf } from "./sections.ts";

export const stageName = (stage: HttpStage, listener: string): string => `gatewright.stage.${stage}/${listener}`;

/** An entry whose TrafficExtensions come by ECDS, so that a change applies to open connections too. */
export const stageEntry =
  (stage: HttpStage): ChainBuilder =>
  (_, listener) => [ecdsEntry(stageName(stage, listener))];

export const finalScriptsEntryName = (listener: string): string => `gatewright.last/${listener}`;

/** The entry that routes fill with the scripts that must follow all extensions: see `route/final-scripts.ts`. */
export const finalScriptsEntry: ChainBuilder = (_, listener) => [
  disabledEntry(finalScriptsEntryName(listener), filterChainConfigOf([])),
];
