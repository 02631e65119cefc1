import type { TrafficExtensionSpec } from "@gatewright/crd-types/extensions/v1alpha1";

/** Whether an extension is a guard. An unknown phase, from another release, counts as one to be safe. */
export const isGuard = ({ phase = "UNSPECIFIED" }: TrafficExtensionSpec): boolean =>
  phase !== "STATS" && phase !== "UNSPECIFIED";
