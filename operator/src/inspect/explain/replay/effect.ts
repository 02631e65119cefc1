import type { Any } from "@bufbuild/protobuf/wkt";
import type { Dependency, LocalResponse } from "../explanation.ts";
import type { Request } from "./request.ts";

/** What a filter does with a request, besides changing it. */
export type Effect = {
  /** Default: the description of the filter. */
  readonly text?: string;
  /** It certainly answers. */
  readonly response?: LocalResponse;
  readonly branches?: readonly { readonly on: Dependency; readonly text: string; readonly status?: number }[];
};

/** `isSecret`: values of the configuration must not show in the explanation. */
export type FilterReplay = (config: Any, request: Request, isSecret: boolean) => Effect;

export const answers = (status: number, details: string, text: string): Effect => ({
  text,
  response: { status, details },
});

export const mayAnswer = (status: number, condition: string, on: Dependency = "filter"): Effect => ({
  branches: [{ on, status, text: `${status}, if ${condition}` }],
});
