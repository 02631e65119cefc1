// Keeps the operator's ValidatingWebhookConfiguration up to date, with its CA bundle, and reverts others' edits.
import { lifetimeElapsed, splitCertificates } from "../../cluster/identity/index.ts";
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
import { type Clock, deepEqual, fieldOf, fieldsOf, listOf, type Logger, textOf } from "../../core/lib/index.ts";
import { createRevertBackoff } from "../../core/kubernetes-facts/index.ts";
import type { Change, StoredKinds } from "../../core/store/index.ts";
import { buildWebhookSpec, mergeForeignAdditions, webhookConfigurationName, webhookService } from "./webhook.ts";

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
  /** Whether this operator is the oldest of those that watch all namespaces. Only that one registers a webhook. */
  readonly isFirst: () => boolean;
  /** An operator that watches only these namespaces validates only there. Undefined: all. */
  readonly watched?: () => readonly string[] | undefined;
  /** Called with the CA bundle of the registered webhook; undefined if no webhook is registered. */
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

export type WebhookRegistration = {
  /** Receives created, updated and deleted objects. */
  readonly observe: (changes: readonly Change[]) => void;
  /** Call it when the leader, the CAs, the watched namespaces or the set of operators has changed. */
  readonly update: () => void;
  readonly isRegistered: () => boolean;
  readonly close: () => void;
};

const group = { group: "admissionregistration.k8s.io", version: "v1", plural: "validatingwebhookconfigurations" };
/** The wait after our Service has a ready endpoint: kube-proxy learns of it a moment later than we do. */
const propagationMs = 2_000;
/** The delay between two writes. */
const writeIntervalMs = 1_000;
const retryMs = 5_000;
/** How often to check whether the CA bundle has changed. */
const checkIntervalMs = 600_000;

/**
 * Registers the webhook, but only once the operator is reachable: otherwise the API server would reject HTTPFilters
 * that are installed together with the operator. The installer creates the ValidatingWebhookConfiguration, so that an
 * uninstall removes it; this code writes only its field `webhooks`.
 */
export function createRegistration(options: RegistrationOptions): WebhookRegistration {
  const {
    api,
    namespace,
    isServed,
    authorities,
    isLeader,
    isFirst: isOldestOperator,
    onBelieved: onRegisteredBundle,
    logger,
    clock,
    now,
  } = options;
  const name = webhookConfigurationName(namespace);
  const bundleOf = createCaBundleBuilder(now);
  const revertBackoff = createRevertBackoff(now);
  const readySlices = new Set<string>();
  let configuration: RawObject | undefined;
  let isReachable = false;
  let cancelReachable: (() => void) | undefined;
  let isWriting = false;
  let cancelDelay: (() => void) | undefined;
  let cancelRestore: (() => void) | undefined;
  /**
   * The last webhook that this replica has written, without what others have added to it (see `mergeForeignAdditions`).
   */
  let lastWrittenWebhook: unknown;
  let isClosed = false;
  let cancelCheck = clock.after(checkIntervalMs, check);

  function check(): void {
    cancelCheck = clock.after(checkIntervalMs, check);
    update();
  }

  const registered = (): readonly unknown[] => listOf(configuration?.["webhooks"]);
  const registeredBundle = (): string | undefined => {
    const text = textOf(fieldOf(fieldOf(registered()[0], "clientConfig"), "caBundle"));
    return text === "" ? undefined : Buffer.from(text, "base64").toString();
  };

  function update(): void {
    cancelRestore?.();
    if (isClosed || isWriting || configuration === undefined || !isLeader()) return;
    const watched = options.watched?.();
    const isWanted = isServed && (watched !== undefined || isOldestOperator());
    if (isWanted && registered().length === 0 && !isReachable) return;
    const ours = isWanted
      ? buildWebhookSpec(namespace, bundleOf(authorities(), registeredBundle() ?? ""), watched)
      : undefined;
    const webhooks = ours === undefined ? [] : [mergeForeignAdditions(ours, registered()[0])];
    if (deepEqual(webhooks, registered())) return;
    // If we revert somebody's change, back off, so as not to fight another controller. A write for new CAs or
    // namespaces goes out at once.
    const isRestoring = deepEqual(ours, lastWrittenWebhook);
    const delayMs = isRestoring ? revertBackoff.delayOf(name) : 0;
    if (delayMs > 0) return void (cancelRestore = clock.after(delayMs, update));
    isWriting = true;
    void write(configuration, webhooks).then((isDone) => {
      if (isDone) lastWrittenWebhook = ours;
      if (isDone && isRestoring) revertBackoff.note(name);
      cancelDelay = clock.after(isDone ? writeIntervalMs : retryMs, () => {
        isWriting = false;
        update();
      });
    });
  }

  async function write(before: RawObject, webhooks: readonly object[]): Promise<boolean> {
    const { resourceVersion } = before.metadata;
    try {
      const response = await api.request({
        method: "PATCH",
        path: resourcePath({ ...group, name }),
        query: { fieldManager: "gatewright" },
        contentType: "application/merge-patch+json",
        body: { metadata: { resourceVersion }, webhooks },
      });
      if (isSuccess(response)) {
        logWrite(before, webhooks);
        return true;
      }
      // After a conflict or deletion, the watch delivers the new state.
      if (response.status !== 409 && response.status !== 404)
        logger.warn(
          { configuration: name, failure: apiFailure(response) },
          "the admission webhook cannot be registered",
        );
    } catch (error) {
      if (!(error instanceof ApiUnreachableError)) throw error;
    }
    return false;
  }

  function logWrite(before: RawObject, webhooks: readonly object[]): void {
    const [previous] = listOf(before["webhooks"]);
    const [after] = webhooks;
    if (after === undefined) return logger.info({ configuration: name }, "the admission webhook is not used any more");
    if (previous === undefined) return logger.info({ configuration: name }, "registered the admission webhook");
    if (deepEqual(fixedPartOf(previous), fixedPartOf(after)))
      return logger.info({ configuration: name }, "updated the CAs or namespaces of the admission webhook");
    logger.warn({ configuration: name }, "restored the admission webhook after a change by somebody else");
    options.onRestored?.(before);
  }

  function setConfiguration(object: RawObject | undefined): void {
    configuration = object;
    onRegisteredBundle(registeredBundle());
  }

  const watching = (options.watch ?? createListWatch)({
    api,
    logger,
    clock,
    path: resourcePath(group),
    name: "ValidatingWebhookConfiguration",
    selectors: { fieldSelector: `metadata.name=${name}` },
    // Not needed for readiness: without the registration, API servers skip the webhook, and everything else works.
    isOptional: true,
    onEvents: (events) => {
      for (const event of events) setConfiguration(event.kind === "present" ? event.object : undefined);
      update();
    },
  });

  function observe(changes: readonly Change[]): void {
    for (const change of changes) if (change.kind === "EndpointSlice") trackEndpointSlice(change.key, change.object);
    if (readySlices.size === 0 || isReachable) return;
    cancelReachable ??= clock.after(propagationMs, () => {
      cancelReachable = undefined;
      isReachable = readySlices.size > 0;
      update();
    });
  }

  function trackEndpointSlice(key: string, object: StoredKinds["EndpointSlice"] | undefined): void {
    const isOurs =
      object?.metadata.namespace === namespace &&
      object.metadata.labels?.["kubernetes.io/service-name"] === webhookService.name &&
      object.ports?.some((port) => port.name === webhookService.portName) === true;
    if (isOurs && object.endpoints?.some(({ conditions }) => conditions?.ready !== false) === true)
      readySlices.add(key);
    else readySlices.delete(key);
  }

  return {
    observe,
    update,
    isRegistered: () => registered().length > 0,
    close: () => {
      isClosed = true;
      cancelCheck();
      cancelDelay?.();
      cancelRestore?.();
      cancelReachable?.();
      watching.close();
    },
  };
}

/** The webhook without the parts that change in normal operation. */
const fixedPartOf = (webhook: unknown): unknown => ({
  ...fieldsOf(webhook),
  clientConfig: { ...fieldsOf(fieldOf(webhook, "clientConfig")), caBundle: undefined },
  namespaceSelector: undefined,
});

/** How long the previous CAs stay trusted: ample time for all replicas to present certificates from the new CA. */
const caOverlapMs = 3_600_000;

/**
 * Returns a function that builds the webhook's CA bundle from the `wanted` CAs and the `registered` bundle. Previous
 * CAs stay in it for an hour, so that requests succeed while replicas switch to a new CA.
 */
function createCaBundleBuilder(now: () => number): (wanted: string, registered: string) => string {
  /** When each CA was first found to be outdated. */
  const outdated = new Map<string, number>();
  return (wanted, registered) => {
    const authorities = new Set(splitCertificates(wanted));
    for (const pem of authorities) outdated.delete(pem);
    const kept = splitCertificates(registered).filter((pem) => {
      if (authorities.has(pem) || !isParsableCertificate(pem)) return false;
      const since = outdated.get(pem) ?? now();
      outdated.set(pem, since);
      return now() < since + caOverlapMs && lifetimeElapsed(pem, now()) < 1;
    });
    return [...authorities, ...kept].join("");
  };
}

function isParsableCertificate(pem: string): boolean {
  try {
    return Number.isFinite(lifetimeElapsed(pem, 0));
  } catch {
    return false;
  }
}
