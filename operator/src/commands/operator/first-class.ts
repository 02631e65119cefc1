// docs/adr/0116-a-class-keeps-its-settings.md
import { kinds } from "@gatewright/crd-types";
import type { GatewayClass } from "@gatewright/crd-types/gateway/v1";
import { type ApiServer, resourcePath } from "../../cluster/kubernetes/index.ts";
import { createApplyQueue, outcomeOf } from "../../cluster/writer/kubernetes/index.ts";
import type { Clock, Logger, Table } from "../../core/lib/index.ts";

export type FirstClassOptions = {
  readonly api: ApiServer;
  /** The name of the class. Undefined: none is created. */
  readonly gatewayClass?: string;
  readonly controllerName: string;
  readonly classes: Pick<Table<GatewayClass>, "get">;
  readonly logger: Logger;
  readonly clock: Clock;
};

export type FirstClass = {
  /** Call it once all classes are read. It resolves after the first attempt, and keeps trying if that has failed. */
  readonly create: () => Promise<void>;
  readonly close: () => Promise<void>;
};

/**
 * Creates the installation's GatewayClass unless it exists, and never changes it. Every replica does so before it is
 * ready, so that the class is there when the rollout ends.
 */
export function createFirstClass(options: FirstClassOptions): FirstClass {
  const { api, gatewayClass, controllerName, classes, logger, clock } = options;
  const queue = createApplyQueue({
    clock,
    maxInFlight: 1,
    mayRun: () => true,
    work: attempt,
    onError: (name, error) =>
      logger.error({ gatewayClass: name, err: error }, "failed to create the GatewayClass; this is a bug"),
  });

  async function attempt(name: string): Promise<number | undefined> {
    const controller = classes.get(name)?.spec.controllerName;
    if (controller !== undefined) {
      if (controller !== controllerName)
        logger.warn({ gatewayClass: name, controller }, "the GatewayClass to create belongs to another controller");
      return undefined;
    }
    const { apiVersion, kind } = kinds.GatewayClass;
    // No description, since a user who applied another one would get a conflict.
    const body = { apiVersion, kind, metadata: { name }, spec: { controllerName } };
    const outcome = await outcomeOf(api.request({ method: "POST", path: resourcePath(kinds.GatewayClass), body }));
    if (outcome.kind === "done") logger.info({ gatewayClass: name }, "created the GatewayClass");
    // A conflict means that another replica was faster.
    if (outcome.kind === "done" || outcome.kind === "conflict") return undefined;
    const why = outcome.kind === "gone" ? "the cluster lacks the CRDs of the Gateway API" : outcome.message;
    logger.warn({ gatewayClass: name, err: why }, "cannot create the GatewayClass");
    return queue.nextRetryMs(name, false);
  }

  return {
    create: () => {
      if (gatewayClass !== undefined) queue.wake(gatewayClass);
      return queue.settled();
    },
    close: queue.close,
  };
}
