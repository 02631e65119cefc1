import { type MeshConfig, MeshConfigReasonInvalid } from "@gatewright/crd-types/config/v1";
import type { BackendObjectReference } from "@gatewright/crd-types/gateway/v1";
import { storedKinds } from "../../core/store/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import type { Problem } from "../problem.ts";
import type { ClassView } from "../views.ts";

/**
 * Returns the Service that stores the counters of all global limits. A table that calls this function is recomputed
 * when the result changes.
 */
export type RateLimitService = () => BackendObjectReference & {
  readonly namespace: string;
  /** The class whose MeshConfig names this Service, if one does. */
  readonly className?: string;
};

/** The rate limit service that the chart deploys. */
export const defaultRateLimitService = (namespace: string) => ({ namespace, name: "gatewright-ratelimit", port: 8081 });

/**
 * Finds the rate limit service. An HTTPFilter has one counter for all its Gateways, so the installation has a single
 * service: of the classes that name one, the alphabetically first decides.
 */
export function createRateLimitService(graph: Graph, classes: Table<ClassView>, namespace: string): RateLimitService {
  const classesNamingService = graph.index("rateLimitClasses", classes, ({ isInEffect, mesh }) =>
    isInEffect && mesh?.spec?.rateLimitService !== undefined ? [namespace] : [],
  );
  return () => {
    const [first = ""] = [...(classesNamingService.get(namespace) ?? [])].toSorted();
    const { kind = "Service", ...named } = classes.get(first)?.mesh?.spec?.rateLimitService ?? {};
    return {
      ...defaultRateLimitService(namespace),
      ...named,
      group: storedKinds[kind].group,
      kind,
      ...(first && { className: first }),
    };
  };
}

/** Reports a MeshConfig that names a different rate limit service from the one that the installation uses. */
export function ignoredRateLimitService({ spec }: MeshConfig, service?: RateLimitService): Problem | undefined {
  const declared = spec?.rateLimitService;
  const used = declared && service?.();
  if (declared === undefined || used?.className === undefined) return undefined;
  const { kind = "Service", name, port } = declared;
  if (kind === used.kind && name === used.name && port === used.port) return undefined;
  const message = `has no effect: all classes share one rate limit service, and GatewayClass ${used.className}, the first by name, sets it to port ${used.port} of ${used.name}`;
  return { reason: MeshConfigReasonInvalid, field: "spec.rateLimitService", message };
}
