import type { KindName } from "@gatewright/crd-types";

/** A kind as the API server serves it. */
export type ServedKind = {
  readonly group: string;
  readonly version: string;
  readonly plural: string;
};

/** The result of API discovery: which of the kinds that we need the API server serves. */
export type ServedKinds = {
  readonly served: () => ReadonlyMap<KindName, ServedKind>;
  /** Returns a function that unsubscribes. */
  readonly onChange: (listener: () => void) => () => void;
  /**
   * Calls the listener for a kind whose CRD has changed. It does so several times, since the API server lags behind its
   * CRDs.
   */
  readonly onRedefined?: (listener: (kind: KindName, at: ServedKind) => void) => () => void;
};
