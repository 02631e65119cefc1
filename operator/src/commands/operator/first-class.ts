// docs/adr/0116-a-class-keeps-its-settings.md, docs/adr/0118-one-function-orders-filters.md
import { kinds } from "@gatewright/crd-types";
import { initialSettings } from "@gatewright/crd-types/internal";
import type { Gateway, GatewayClass } from "@gatewright/crd-types/gateway/v1";
import { type ApiServer, resourcePath } from "../../cluster/kubernetes/index.ts";
import { createApplyQueue, outcomeOf } from "../../cluster/writer/kubernetes/index.ts";
import {
  type Clock,
  deepEqual,
  fieldOf,
  fieldsOf,
  listOf,
  type Logger,
  mergePatch,
  type Table,
} from "../../core/lib/index.ts";

export type FirstClassOptions = {
  readonly api: ApiServer;
  /** The name of the class. Undefined: none is created. */
  readonly gatewayClass?: string;
  readonly controllerName: string;
  /** The operator's namespace. */
  readonly namespace: string;
  readonly classes: Pick<Table<GatewayClass>, "get" | "keys">;
  readonly gateways: Pick<Table<Gateway>, "get" | "keys">;
  /** Whether settings are saved for a class, as they are when a cluster is being restored from a backup. */
  readonly hadSettings: (name: string) => boolean;
  /** Tells other operators whose namespace this is. Otherwise they reject the MeshConfig for being outside of their own. */
  readonly announce?: (() => Promise<void>) | undefined;
  readonly logger: Logger;
  readonly clock: Clock;
};

export type FirstClass = {
  /** Call it once all classes are read. It resolves after the first attempt, and keeps trying if that has failed. */
  readonly create: () => Promise<void>;
  readonly close: () => Promise<void>;
};

/** Whether settings are those of a new installation. An earlier release, or its CRD, has only some of them. */
const isInitial = (spec: unknown): boolean =>
  fieldOf(spec, "extensionFilters") !== undefined && deepEqual(mergePatch(initialSettings, spec), initialSettings);

/**
 * Creates the installation's GatewayClass unless it exists. The class of a new installation also gets a MeshConfig with
 * `initialSettings`. Every replica does so before it is ready, so that the class is there when the rollout ends.
 */
export function createFirstClass(options: FirstClassOptions): FirstClass {
  const { api, gatewayClass, controllerName, namespace, classes, gateways, logger, clock } = options;
  const parametersRef = { group: kinds.MeshConfig.group, kind: "MeshConfig", name: "default", namespace };
  const queue = createApplyQueue({
    clock,
    maxInFlight: 1,
    mayRun: () => true,
    work: attempt,
    onError: (name, error) =>
      logger.error({ gatewayClass: name, err: error }, "failed to create the GatewayClass; this is a bug"),
  });

  /** Whether no operator has served the class yet. Only then can no filter rely on the defaults. */
  function isNew(name: string): boolean {
    const { spec, status } = classes.get(name) ?? {};
    const isServed = ({ spec: own, status: served }: Gateway) => own.gatewayClassName === name && served?.listeners;
    return (
      spec?.parametersRef === undefined &&
      !options.hadSettings(name) &&
      !status?.conditions?.some(({ observedGeneration }) => observedGeneration !== undefined) &&
      ![...gateways.keys()].flatMap((key) => gateways.get(key) ?? []).some(isServed)
    );
  }

  /** Creates the MeshConfig. The result is `none` if the class has to do without it. */
  async function createSettings(): Promise<"done" | "none" | "retry"> {
    await options.announce?.();
    const { apiVersion, kind } = kinds.MeshConfig;
    const { name } = parametersRef;
    const body = { apiVersion, kind, metadata: { name, namespace }, spec: initialSettings };
    const place = { ...kinds.MeshConfig, namespace };
    const created = await outcomeOf(api.request({ method: "POST", path: resourcePath(place), body }));
    const outcome =
      created.kind === "conflict"
        ? await outcomeOf(api.request({ method: "GET", path: resourcePath({ ...place, name }) }))
        : created;
    // Another replica may have been faster. But an administrator's MeshConfig must not take effect unasked.
    if (outcome.kind === "done") return isInitial(fieldOf(outcome.object, "spec")) ? "done" : "none";
    logger.warn({ err: "message" in outcome ? outcome.message : outcome.kind }, "cannot create the first MeshConfig");
    return outcome.kind === "failed" || outcome.kind === "unavailable" ? "retry" : "none";
  }

  const patch = (name: string, body: object) =>
    api.request({
      method: "PATCH",
      path: resourcePath({ ...kinds.GatewayClass, name }),
      contentType: "application/merge-patch+json",
      body,
    });

  function write(name: string, settings: object) {
    const existing = classes.get(name);
    const { apiVersion, kind } = kinds.GatewayClass;
    // No description, since a user who applied another one would get a conflict.
    const body = { apiVersion, kind, metadata: { name }, spec: { controllerName, ...settings } };
    if (existing === undefined) return api.request({ method: "POST", path: resourcePath(kinds.GatewayClass), body });
    // With the resourceVersion, the patch fails rather than overwrite a reference that somebody has just set.
    return patch(name, { metadata: { resourceVersion: existing.metadata.resourceVersion }, spec: settings });
  }

  /** Gives up the ownership of the reference, or a server-side apply of another one would get a conflict. */
  async function disown(name: string, written: unknown): Promise<void> {
    const { resourceVersion, managedFields: entries } = fieldsOf(fieldOf(written, "metadata"));
    const managedFields = listOf(entries).map((entry) => {
      const fields = fieldsOf(fieldOf(entry, "fieldsV1"));
      const { "f:parametersRef": reference, ...spec } = fieldsOf(fields["f:spec"]);
      return reference === undefined ? entry : { ...fieldsOf(entry), fieldsV1: { ...fields, "f:spec": spec } };
    });
    if (managedFields.length === 0) return;
    const { kind } = await outcomeOf(patch(name, { metadata: { resourceVersion, managedFields } }));
    if (kind !== "done") logger.warn({ gatewayClass: name, err: kind }, "still owns the class's parametersRef");
  }

  async function attempt(name: string): Promise<number | undefined> {
    const existing = classes.get(name);
    const controller = existing?.spec.controllerName ?? controllerName;
    if (controller !== controllerName) {
      logger.warn({ gatewayClass: name, controller }, "the GatewayClass to create belongs to another controller");
      return undefined;
    }
    const isDue = () => isNew(name) && (classes.get(name) === undefined ? name === gatewayClass : isOfChart(name));
    const settings = isDue() ? await createSettings() : "none";
    if (settings === "retry") return queue.nextRetryMs(name, false);
    const refers = settings === "done" && isDue();
    if (!refers && (classes.get(name) !== undefined || name !== gatewayClass)) return undefined;
    const outcome = await outcomeOf(write(name, refers ? { parametersRef } : {}));
    if (outcome.kind === "done" && refers) await disown(name, outcome.object);
    if (outcome.kind === "done")
      logger.info({ gatewayClass: name }, existing ? "gave the GatewayClass its settings" : "created the GatewayClass");
    // A conflict at the creation means that another replica was faster.
    if (outcome.kind === "done" || (outcome.kind === "conflict" && !existing)) return undefined;
    if (outcome.kind === "conflict") return queue.nextRetryMs(name, false);
    const why = outcome.kind === "gone" ? "the cluster lacks the CRDs of the Gateway API" : outcome.message;
    logger.warn({ gatewayClass: name, err: why }, "cannot create the GatewayClass");
    return queue.nextRetryMs(name, false);
  }

  /** Whether Helm's chart or the cdk8s chart has brought the class. Neither can tell an installation from an upgrade. */
  function isOfChart(name: string): boolean {
    const { metadata, spec } = classes.get(name) ?? {};
    return spec?.controllerName === controllerName && metadata?.labels?.["app.kubernetes.io/part-of"] === "gatewright";
  }

  return {
    create: () => {
      if (gatewayClass !== undefined) queue.wake(gatewayClass);
      for (const name of classes.keys()) if (isOfChart(name)) queue.wake(name);
      return queue.settled();
    },
    close: queue.close,
  };
}
