import type { TrafficExtensionSpec } from "@gatewright/crd-types/extensions/v1alpha1";

/** A phase of another release may be one of guards. */
export const isGuard = ({ phase = "UNSPECIFIED" }: TrafficExtensionSpec): boolean =>
  phase !== "STATS" && phase !== "UNSPECIFIED";
