// Runs the operator's validating admission webhook, and keeps its ValidatingWebhookConfiguration registered.
import {
  createAdmissionServer,
  createChainFilterTracker,
  createExtensionRoots,
  createRegistration,
  createReviewer,
  createTrustedCredentials,
  type ReviewOutcome,
} from "../serve/admission/index.ts";
import type { OperatorIdentity } from "../cluster/identity/index.ts";
import type { ApiServer, WatchedNamespaces } from "../cluster/kubernetes/index.ts";
import type { LeaderElection, OtherOperators } from "../cluster/lease/index.ts";
import { type Logger, messageOf, systemClock } from "../core/lib/index.ts";
import type { Change } from "../core/store/index.ts";
import type { Metrics } from "../core/telemetry/index.ts";
import type { EventRecorder } from "../cluster/writer/kubernetes/index.ts";
import { type OperatorOptions, StartError } from "./options.ts";
import { filtersAllowedAnywhere } from "../gatewayapi/index.ts";
import type { Reconciler } from "../serve/reconcile/index.ts";

export type WebhookOptions = {
  readonly api: ApiServer;
  readonly namespace: string;
  readonly namespaces: WatchedNamespaces;
  readonly identity: OperatorIdentity;
  readonly election: Pick<LeaderElection, "isLeader">;
  readonly others?: OtherOperators;
  readonly events: Pick<EventRecorder, "tell">;
  readonly reconciler: Pick<Reconciler, "translation" | "onRound">;
  readonly metrics: Metrics;
  readonly logger: Logger;
} & Pick<OperatorOptions, "webhookPort">;

export type Webhook = {
  readonly observe: (changes: readonly Change[]) => void;
  /** Call it when the leader has changed. */
  readonly update: () => void;
  /** Throws a `StartError` if it cannot listen on the port. */
  readonly listen: () => Promise<void>;
  readonly close: () => Promise<void>;
};

/** The time that API servers need to notice that this replica has left the Service. */
const graceMs = 5_000;
const buckets = [0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10];

export function createWebhookServer(options: WebhookOptions): Webhook {
  const { api, namespace, namespaces, identity, others, events, metrics, logger, webhookPort } = options;
  const common = { logger, clock: systemClock, now: Date.now };
  const servingCredentials = createTrustedCredentials({ ...common, issued: identity.credentials });
  const chainFilters = createChainFilterTracker();
  const extensionRoots = createExtensionRoots();
  let allowedFilters: readonly string[] | undefined;
  const reviewer = createReviewer({
    ...common,
    surroundings: () => ({
      rootNamespace: namespace,
      otherRoots: others?.homes() ?? [],
      extensionRoots: extensionRoots.list([namespace, ...(others?.homes() ?? [])]),
      chainFilters: chainFilters.list(),
      allowedFilters,
    }),
  });
  const server = createAdmissionServer({
    ...common,
    reviewer,
    credentials: servingCredentials.credentials,
    onReviewed: createReviewCounter(metrics),
  });
  const registration = createRegistration({
    ...common,
    api,
    namespace,
    isServed: webhookPort !== undefined,
    authorities: identity.bundle,
    isLeader: options.election.isLeader,
    isFirst: () => others?.isFirst() ?? true,
    watched: namespaces.list,
    onBelieved: servingCredentials.believe,
    onRestored: ({ metadata: { name, uid, resourceVersion } }) =>
      events.tell(
        {
          apiVersion: "admissionregistration.k8s.io/v1",
          kind: "ValidatingWebhookConfiguration",
          key: name,
          uid: String(uid),
          resourceVersion,
        },
        {
          type: "Warning",
          action: "RestoreWebhook",
          reason: "WebhookRestored",
          note: "Somebody else had changed the webhook of Gatewright, so it was restored. To remove it, delete this object",
        },
      ),
  });
  metrics.define({
    name: "gatewright_admission_registered",
    help: "Whether the admission webhook is registered with the API servers.",
    kind: "gauge",
    read: () => [{ value: registration.isRegistered() ? 1 : 0 }],
  });
  const { translation, onRound } = options.reconciler;
  const unsubscribers = [
    identity.onChange(registration.update),
    // A review may arrive while the reconciler runs and its tables must not be read, so the list is copied.
    onRound(() => void (allowedFilters = filtersAllowedAnywhere(translation.classes, translation.mesh))),
  ];
  others?.onChange(registration.update);
  namespaces.onChange(registration.update);

  return {
    observe: (changes) => {
      registration.observe(changes);
      chainFilters.observe(changes);
      extensionRoots.observe(changes);
    },
    update: registration.update,
    listen: async () => {
      if (webhookPort === undefined) return;
      try {
        const port = await server.listen(webhookPort);
        logger.info({ port }, "serving the admission webhook");
      } catch (error) {
        throw new StartError(`--webhook-port ${webhookPort}: ${messageOf(error)}`);
      }
    },
    close: async () => {
      for (const stop of unsubscribers) stop();
      registration.close();
      await server.close(graceMs);
      servingCredentials.close();
      await reviewer.close();
    },
  };
}

function createReviewCounter(metrics: Metrics) {
  const counts = new Map<string, { readonly kind: string; readonly outcome: ReviewOutcome; value: number }>();
  metrics.define({
    name: "gatewright_admission_reviews_total",
    help: "Admission reviews, by kind and outcome.",
    kind: "counter",
    labels: ["kind", "outcome"],
    read: () => [...counts.values()].map(({ kind, outcome, value }) => ({ labels: { kind, outcome }, value })),
  });
  const observe = metrics.histogram(
    "gatewright_admission_duration_seconds",
    "Time from the first byte of an AdmissionReview to its answer.",
    buckets,
  );
  return (kind: string, outcome: ReviewOutcome, durationMs: number): void => {
    const key = `${kind} ${outcome}`;
    const count = counts.get(key) ?? { kind, outcome, value: 0 };
    counts.set(key, count);
    count.value++;
    observe(durationMs / 1000);
  };
}
