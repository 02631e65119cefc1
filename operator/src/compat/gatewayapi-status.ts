// Keeps the released import path `gatewayapi/status` working for existing programs. The operator does not use it.
import type { Graph, Table } from "../core/lib/index.ts";
import { xbackendStatusSource } from "../gatewayapi/backends/kinds/xbackend/index.ts";
import type { XBackendView } from "../gatewayapi/backends/kinds/xbackend/view.ts";
import type { TranslationInputs } from "../gatewayapi/inputs.ts";
import { createStatuses as create } from "../gatewayapi/status/index.ts";

export {
  /** @deprecated */ filtersAllowedAnywhere as allowedAnywhere,
  /** @deprecated */ notAllowedMessage as notAllowedWords,
  /** @deprecated */ statusKey,
  /** @deprecated */ rewordMissingAsInvalid as withInvalidObjects,
} from "../gatewayapi/status/index.ts";

type Sources = Parameters<typeof create>[2] & { readonly xbackends?: Table<XBackendView> };

/**
 * Keeps the signature of earlier releases. The option `xbackends` is deprecated: use `backendReports`.
 * @deprecated
 */
export const createStatuses = (
  graph: Graph,
  inputs: TranslationInputs,
  { xbackends, ...sources }: Sources,
): ReturnType<typeof create> =>
  create(graph, inputs, {
    ...(xbackends && { backendReports: new Map([["XBackend", xbackendStatusSource(xbackends)]]) }),
    ...sources,
  });
