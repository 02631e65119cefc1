import type { Endpoint } from "@gatewright/crd-types/discovery/v1";

/**
 * Whether an endpoint is ready. An unknown state counts as ready. A terminating endpoint is also ready if the Service
 * sets `publishNotReadyAddresses`. https://kubernetes.io/docs/concepts/services-networking/endpoint-slices/#ready
 */
export const isReady = ({ conditions }: Endpoint): boolean => conditions?.ready !== false;

/**
 * Whether an endpoint is terminating but still serves. Such endpoints are used if none is ready:
 * https://kep.k8s.io/1669
 */
export const isDraining = ({ conditions }: Endpoint): boolean =>
  conditions?.terminating === true && (conditions.serving ?? conditions.ready ?? true);
