import {
  apiFailure,
  type ApiServer,
  ApiUnreachableError,
  createListWatch,
  isSuccess,
  type ListWatch,
  type ListWatchOptions,
  type RawObject,
  resourcePath,
} from "../../cluster/kubernetes/index.ts";
import { type Clock, deepEqual, fieldOf, isFields, listOf, type Logger, textOf } from "../../core/lib/index.ts";
import type { Change } from "../../core/store/index.ts";
import { createCaBundle } from "./ca-bundle.ts";
import { configurationName, service, webhookFor } from "./webhook.ts";

export type RegistrationOptions = {
  readonly api: ApiServer;
  /** The operator's namespace. */
  readonly namespace: string;
  /** Whether this operator serves the webhook. If not, it removes the registration. */
  readonly isServed: boolean;
  /** The CAs of the replicas' certificates, in PEM. */
  readonly authorities: () => string;
  /** Only the leader writes. */
  readonly isLeader: () => boolean;
  /** If a cluster has several operators, the first one validates for all. */
  readonly isFirst: () => boolean;
  /** Called with the CA bundle of the webhook; undefined if no webhook is registered. */
  readonly onBelieved: (caBundle: string | undefined) => void;
  /** Called after an external change was reverted. */
  readonly onRestored?: (configuration: RawObject) => void;
  readonly logger: Logger;
  readonly clock: Clock;
  /** Milliseconds since 1970. */
  readonly now: () => number;
  /** Replaces the watch in tests. */
  readonly watch?: (options: ListWatchOptions) => Pick<ListWatch, "close">;
};

export type Registration = {
  /** Receives created, updated and deleted objects. */
  readonly observe: (changes: readonly Change[]) => void;
  /** Call it when the leader, the CAs or the set of operators has changed. */
  readonly update: () => void;
  readonly isRegistered: () => boolean;
  readonly close: () => void;
};

const group = { group: "admissionregistration.k8s.io", version: "v1", plural: "validatingwebhookconfigurations" };
/** Nodes learn of a new endpoint a moment after us. */
const spreadMs = 2_000;
/** Avoids a hot loop if another writer keeps restoring its change. */
const pauseMs = 1_000;
const retryMs = 5_000;
/** How often to check whether the CA bundle has changed. */
const lookMs = 600_000;

/**
 * Registers the webhook once the operator is reachable, so that filters installed together with the operator are not rejected. The
 * installer owns the ValidatingWebhookConfiguration, so an uninstall removes it; this code writes its webhooks.
 */
export function createRegistration(options: RegistrationOptions): Registration {
  const { api, namespace, isServed, authorities, isLeader, isFirst, onBelieved, logger, clock, now } = options;
  const name = configurationName(namespace);
  const bundleOf = createCaBundle(now);
  const slices = new Set<string>();
  let configuration: RawObject | undefined;
  let isReachable = false;
  let cancelReachable: (() => void) | undefined;
  let isWriting = false;
  let cancelPause: (() => void) | undefined;
  let isClosed = false;
  let cancelLook = clock.after(lookMs, look);

  function look(): void {
    cancelLook = clock.after(lookMs, look);
    update();
  }

  const standing = (): readonly unknown[] => listOf(configuration?.["webhooks"]);
  const standingBundle = (): string | undefined => {
    const text = textOf(fieldOf(fieldOf(standing()[0], "clientConfig"), "caBundle"));
    return text === "" ? undefined : Buffer.from(text, "base64").toString();
  };

  /** Undefined if the stored object needs no change now. */
  function wanted(): readonly object[] | undefined {
    const isToStand = isServed && isFirst();
    if (isToStand && standing().length === 0 && !isReachable) return undefined;
    const webhooks = isToStand ? [webhookFor(namespace, bundleOf(authorities(), standingBundle() ?? ""))] : [];
    return deepEqual(webhooks, standing()) ? undefined : webhooks;
  }

  function update(): void {
    if (isClosed || isWriting || configuration === undefined || !isLeader()) return;
    const webhooks = wanted();
    if (webhooks === undefined) return;
    isWriting = true;
    void write(configuration, webhooks).then((isDone) => {
      cancelPause = clock.after(isDone ? pauseMs : retryMs, () => {
        isWriting = false;
        update();
      });
    });
  }

  async function write(before: RawObject, webhooks: readonly object[]): Promise<boolean> {
    const { resourceVersion } = before.metadata;
    try {
      const answer = await api.request({
        method: "PATCH",
        path: resourcePath({ ...group, name }),
        query: { fieldManager: "gatewright" },
        contentType: "application/merge-patch+json",
        body: { metadata: { resourceVersion }, webhooks },
      });
      if (isSuccess(answer)) {
        tellOf(before, webhooks);
        return true;
      }
      // After a conflict or deletion, the watch delivers the new state.
      if (answer.status !== 409 && answer.status !== 404)
        logger.warn({ configuration: name, failure: apiFailure(answer) }, "the admission webhook cannot be registered");
    } catch (error) {
      if (!(error instanceof ApiUnreachableError)) throw error;
    }
    return false;
  }

  function tellOf(before: RawObject, webhooks: readonly object[]): void {
    const [then] = listOf(before["webhooks"]);
    const [after] = webhooks;
    if (after === undefined) return logger.info({ configuration: name }, "the admission webhook is not used any more");
    if (then === undefined) return logger.info({ configuration: name }, "registered the admission webhook");
    if (deepEqual(withoutBundle(then), withoutBundle(after)))
      return logger.info({ configuration: name }, "told API servers of the CAs of the admission webhook");
    logger.warn({ configuration: name }, "restored the admission webhook after a change by somebody else");
    options.onRestored?.(before);
  }

  function note(object: RawObject | undefined): void {
    configuration = object;
    onBelieved(standingBundle());
  }

  const watching = (options.watch ?? createListWatch)({
    api,
    logger,
    clock,
    path: resourcePath(group),
    name: "ValidatingWebhookConfiguration",
    selectors: { fieldSelector: `metadata.name=${name}` },
    // Without it API servers skip the webhook, and everything else works.
    isOptional: true,
    onEvents: (events) => {
      for (const event of events) note(event.kind === "present" ? event.object : undefined);
      update();
    },
  });

  function observe(changes: readonly Change[]): void {
    for (const change of changes) if (change.kind === "EndpointSlice") noteSlice(change);
    if (slices.size === 0 || isReachable) return;
    cancelReachable ??= clock.after(spreadMs, () => {
      cancelReachable = undefined;
      isReachable = slices.size > 0;
      update();
    });
  }

  function noteSlice({ key, object }: Extract<Change, { readonly kind: "EndpointSlice" }>): void {
    const isOurs =
      object?.metadata.namespace === namespace &&
      object.metadata.labels?.["kubernetes.io/service-name"] === service.name &&
      object.ports?.some((port) => port.name === service.portName) === true;
    if (isOurs && object.endpoints?.some(({ conditions }) => conditions?.ready !== false) === true) slices.add(key);
    else slices.delete(key);
  }

  return {
    observe,
    update,
    isRegistered: () => standing().length > 0,
    close: () => {
      isClosed = true;
      cancelLook();
      cancelPause?.();
      cancelReachable?.();
      watching.close();
    },
  };
}

const withoutBundle = (webhook: unknown): unknown =>
  isFields(webhook) && isFields(webhook["clientConfig"])
    ? { ...webhook, clientConfig: { ...webhook["clientConfig"], caBundle: undefined } }
    : webhook;
