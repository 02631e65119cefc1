// Creates the installation's GatewayClass and its empty MeshConfig (the class's parameters) at the first start:
// operator/src/operator/README.md
import { kinds } from "@gatewright/crd-types";
import type { GatewayClass } from "@gatewright/crd-types/gateway/v1";
import { type ApiServer, resourcePath } from "../cluster/kubernetes/index.ts";
import { classifyResponse, createApplyQueue } from "../cluster/writer/kubernetes/index.ts";
import { type Clock, fieldOf, fieldsOf, listOf, type Logger } from "../core/lib/index.ts";
import { lastKnownGood } from "../gatewayapi/index.ts";
import type { Reconciler } from "../serve/reconcile/index.ts";
import { classOfServedGateway } from "../stored/index.ts";

export type DefaultClassOptions = {
  readonly api: ApiServer;
  /** The name of the class. Undefined: none is created. */
  readonly gatewayClass?: string;
  readonly controllerName: string;
  /** The operator's namespace. */
  readonly namespace: string;
  readonly reconciler: Pick<Reconciler, "store" | "translation" | "memory" | "read" | "onRound">;
  /**
   * Tells other operators that this namespace belongs to an operator. Otherwise they reject the MeshConfig, because it
   * is outside of their own namespace.
   */
  readonly announce?: (() => Promise<void>) | undefined;
  readonly logger: Logger;
  readonly clock: Clock;
};

export type DefaultClass = {
  /** Call it once all classes are read. It resolves after the first attempt, and keeps trying if that has failed. */
  readonly create: () => Promise<void>;
  readonly close: () => Promise<void>;
};

/**
 * Creates the installation's GatewayClass unless it exists. Whenever the class of a new installation appears, it gets
 * a reference to the MeshConfig `default`, which is created empty if it is missing. Every replica does this before it
 * is ready, so that the class exists when the rollout ends.
 */
export function createDefaultClass(options: DefaultClassOptions): DefaultClass {
  const { api, gatewayClass, controllerName, namespace, reconciler, logger, clock } = options;
  const { GatewayClass: classes, Gateway: gateways } = reconciler.store.objects;
  const views = reconciler.translation.classes;
  const parametersRef = { group: kinds.MeshConfig.group, kind: "MeshConfig", name: "default", namespace };
  const changed = views.watch();
  /** The class is created only at the start. An administrator may delete it later. */
  let pendingClassName = gatewayClass;
  const queue = createApplyQueue({
    clock,
    maxInFlight: 1,
    mayRun: () => true,
    work: reconcileClass,
    onError: (name, error) =>
      logger.error({ gatewayClass: name, err: error }, "failed to create the GatewayClass; this is a bug"),
  });

  /** A missing class is not new if its settings are saved, as after a restore, or if it has served Gateways. */
  const isNewInstallation = (name: string): boolean =>
    classes.get(name)
      ? views.get(name)?.isNew === true
      : lastKnownGood(reconciler, "GatewayClass", name) === undefined &&
        ![...gateways.keys()]
          .flatMap((key) => gateways.get(key) ?? [])
          .flatMap(classOfServedGateway)
          .includes(name);

  /** Creates the MeshConfig unless it exists. The result is `none` if the class has to do without it. */
  async function createDefaultMeshConfig(): Promise<"done" | "none" | "retry"> {
    await options.announce?.();
    const { apiVersion, kind } = kinds.MeshConfig;
    const body = { apiVersion, kind, metadata: { name: parametersRef.name, namespace }, spec: {} };
    const path = resourcePath({ ...kinds.MeshConfig, namespace });
    const outcome = await classifyResponse(api.request({ method: "POST", path, body }));
    if (outcome.kind === "done" || outcome.kind === "conflict") return "done";
    const why = outcome.kind === "gone" ? "the MeshConfig CRD is not installed" : outcome.message;
    logger.warn({ err: why }, "cannot create the first MeshConfig");
    return outcome.kind === "gone" || outcome.kind === "failed" || outcome.kind === "unavailable" ? "retry" : "none";
  }

  const patch = (name: string, body: object) =>
    api.request({
      method: "PATCH",
      path: resourcePath({ ...kinds.GatewayClass, name }),
      contentType: "application/merge-patch+json",
      body,
    });

  function sendClassWrite(name: string, existing: GatewayClass | undefined, setsRef: boolean) {
    const spec = { ...(setsRef && { parametersRef }) };
    // With the resourceVersion, the patch fails rather than overwrite what somebody has just set.
    if (existing) return patch(name, { metadata: { resourceVersion: existing.metadata.resourceVersion }, spec });
    const { apiVersion, kind } = kinds.GatewayClass;
    // The class gets no description, since a user who applied a different one would get a field conflict.
    const body = { apiVersion, kind, metadata: { name }, spec: { controllerName, ...spec } };
    return api.request({ method: "POST", path: resourcePath(kinds.GatewayClass), body });
  }

  /** Gives up field ownership of the reference, or a server-side apply of another one would conflict. */
  async function releaseFieldOwnership(name: string, written: unknown, tries = 5): Promise<void> {
    const { resourceVersion, managedFields: entries } = fieldsOf(fieldOf(written, "metadata"));
    const managedFields = listOf(entries).map((each) => removeFieldAt(each, ["fieldsV1", "f:spec", "f:parametersRef"]));
    if (managedFields.length === 0) return;
    const { kind } = await classifyResponse(patch(name, { metadata: { resourceVersion, managedFields } }));
    if (kind === "done") return;
    // The leader writes the status of the class at the same time.
    const path = resourcePath({ ...kinds.GatewayClass, name });
    const read = kind === "conflict" && tries > 1 && (await classifyResponse(api.request({ method: "GET", path })));
    if (read && read.kind === "done") await releaseFieldOwnership(name, read.object, tries - 1);
    else logger.warn({ gatewayClass: name, err: kind }, "cannot release the field ownership of the class's settings");
  }

  async function reconcileClass(name: string): Promise<number | undefined> {
    const [existing, needsInitialSettings] = await reconciler.read(
      () => [classes.get(name), isNewInstallation(name)] as const,
    );
    const controller = existing?.spec.controllerName ?? controllerName;
    if (controller !== controllerName) {
      logger.warn({ gatewayClass: name, controller }, "the GatewayClass to create belongs to another controller");
      return undefined;
    }
    if (existing === undefined && name !== pendingClassName) return undefined;
    const settings = needsInitialSettings ? await createDefaultMeshConfig() : "none";
    const setsRef = settings === "done";
    const isWritten = (existing !== undefined && !setsRef) || (await saveClass(name, existing, setsRef));
    if (isWritten && name === pendingClassName) pendingClassName = undefined;
    return isWritten && settings !== "retry" ? undefined : queue.nextRetryMs(name, false);
  }

  /** Returns false if it has to be tried again. */
  async function saveClass(name: string, existing: GatewayClass | undefined, setsRef: boolean) {
    const outcome = await classifyResponse(sendClassWrite(name, existing, setsRef));
    if (outcome.kind === "done") {
      if (setsRef) await releaseFieldOwnership(name, outcome.object);
      logger.info(
        { gatewayClass: name },
        existing ? "applied the initial settings to the GatewayClass" : "created the GatewayClass",
      );
      return true;
    }
    // A conflict at the creation means that another replica was faster.
    if (outcome.kind === "conflict") return existing === undefined;
    const why = outcome.kind === "gone" ? "the cluster lacks the CRDs of the Gateway API" : outcome.message;
    logger.warn({ gatewayClass: name, err: why }, "cannot create the GatewayClass");
    return false;
  }

  function enqueueNewClasses(names: Iterable<string>): void {
    for (const name of names) if (views.get(name)?.isNew) queue.wake(name);
  }

  return {
    create: async () => {
      if (gatewayClass !== undefined) queue.wake(gatewayClass);
      await reconciler.read(() => enqueueNewClasses(views.keys()));
      reconciler.onRound(() => enqueueNewClasses(changed.take()));
      await queue.settled();
    },
    close: queue.close,
  };
}

function removeFieldAt(value: unknown, [name = "", ...rest]: readonly string[]): unknown {
  const { [name]: inner, ...others } = fieldsOf(value);
  return inner === undefined || rest.length === 0 ? others : { ...others, [name]: removeFieldAt(inner, rest) };
}
