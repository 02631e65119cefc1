import { type GatewayClass, GatewayClassFinalizerGatewaysExist as finalizer } from "@gatewright/crd-types/gateway/v1";
import { type ApiServer, resourcePath } from "../../../kubernetes/index.ts";
import type { Clock, Logger } from "../../../../core/lib/index.ts";
import type { Change } from "../../../../core/store/index.ts";
import { createApplyQueue } from "./queue.ts";
import { classifyResponse } from "../status/outcome.ts";

export type ClassFinalizersOptions = {
  readonly api: ApiServer;
  readonly controllerName: string;
  readonly isLeader: () => boolean;
  readonly logger: Logger;
  readonly clock: Clock;
};

/**
 * Keeps the finalizer of the Gateway API on each GatewayClass of this controller that a Gateway uses: the class is deleted only once no
 * Gateway uses it. https://gateway-api.sigs.k8s.io/reference/spec/#gatewayclass
 */
export type ClassFinalizers = {
  readonly observe: (changes: readonly Change[]) => void;
  /** Looks at all classes. Call it when this replica begins to lead; all objects must have been observed. */
  readonly compareAll: () => void;
  readonly settled: () => Promise<void>;
  readonly close: () => Promise<void>;
};

export function createClassFinalizers(options: ClassFinalizersOptions): ClassFinalizers {
  const { api, controllerName, isLeader, logger, clock } = options;
  const classes = new Map<string, GatewayClass>();
  /** The class of each Gateway, and the number of Gateways of each class. */
  const classByGateway = new Map<string, string>();
  const gatewayCountByClass = new Map<string, number>();
  /** Whether all Gateways are known. Until then, any class may be in use. */
  let allGatewaysKnown = false;
  let hasWarned = false;
  const queue = createApplyQueue({
    clock,
    maxInFlight: 1,
    mayRun: () => allGatewaysKnown && isLeader(),
    exists: (name) => classes.has(name),
    work: reconcileClass,
    onError: (gatewayClass, error) =>
      logger.error({ gatewayClass, err: error }, "failed to write the finalizer; this is a bug"),
  });

  function adjustGatewayCount(name: string | undefined, by: number): void {
    if (name === undefined) return;
    const next = (gatewayCountByClass.get(name) ?? 0) + by;
    if (next === 0) gatewayCountByClass.delete(name);
    else gatewayCountByClass.set(name, next);
    if (next === 0 || (next === 1 && by > 0)) queue.wake(name);
  }

  function noteGateway(key: string, name: string | undefined): void {
    const before = classByGateway.get(key);
    if (before === name) return;
    if (name === undefined) classByGateway.delete(key);
    else classByGateway.set(key, name);
    adjustGatewayCount(before, -1);
    adjustGatewayCount(name, 1);
  }

  async function reconcileClass(name: string): Promise<number | undefined> {
    const gatewayClassObject = classes.get(name);
    if (gatewayClassObject?.spec.controllerName !== controllerName) return undefined;
    const { finalizers = [], resourceVersion, deletionTimestamp } = gatewayClassObject.metadata;
    const isInUse = gatewayCountByClass.has(name);
    // An object that is being deleted takes no new finalizers.
    if (finalizers.includes(finalizer) === isInUse || (isInUse && deletionTimestamp !== undefined)) return undefined;
    const others = finalizers.filter((each) => each !== finalizer);
    const outcome = await classifyResponse(
      api.request({
        method: "PATCH",
        path: resourcePath({ group: "gateway.networking.k8s.io", version: "v1", plural: "gatewayclasses", name }),
        contentType: "application/merge-patch+json",
        // The patch replaces the whole list. With the resourceVersion it fails rather than overwrite another's change.
        body: { metadata: { resourceVersion, finalizers: isInUse ? [...others, finalizer] : others } },
      }),
    );
    if (outcome.kind === "done" || outcome.kind === "gone") return undefined;
    if (outcome.kind === "conflict") return queue.nextRetryMs(name, false);
    if (outcome.kind !== "unavailable" && !hasWarned) {
      hasWarned = true;
      logger.warn(
        { gatewayClass: name, err: outcome.message },
        "cannot add the finalizer to a GatewayClass in use: the class could be deleted before its Gateways",
      );
    }
    return queue.nextRetryMs(name, outcome.kind !== "unavailable");
  }

  return {
    observe: (changes) => {
      for (const { kind, key, object } of changes) {
        if (kind === "Gateway") noteGateway(key, object?.spec.gatewayClassName);
        if (kind !== "GatewayClass") continue;
        if (object === undefined) classes.delete(key);
        else classes.set(key, object);
        queue.wake(key);
      }
    },
    compareAll: () => {
      allGatewaysKnown = true;
      for (const name of classes.keys()) queue.wake(name);
    },
    settled: queue.settled,
    close: queue.close,
  };
}
