import { checkExtension, controllerName, placed, rootNamespace } from "../../../../../test/support/translation.ts";
import { type ApiServer, isRawObject } from "../../../cluster/kubernetes/index.ts";
import { createFakeApiServer, createManualTime } from "../../../cluster/kubernetes/testing/index.ts";
import { readClusterObject } from "../../../cluster/source/kubernetes/index.ts";
import { fieldOf, fieldsOf, silentLogger } from "../../../core/lib/index.ts";
import type { Change } from "../../../core/store/index.ts";
import { createReconciler, type Reconciler } from "../../../serve/reconcile/index.ts";
import { type PersisterOptions, persistLastKnownGood } from "../saved-memory.ts";

export const marked = (change: Change, more: object): Change =>
  Object.assign({}, change, { object: { ...change.object, ...more } });

/** A cluster whose newest replica leads. */
export function createFakeCluster(initial: readonly Change[], overrides: Partial<PersisterOptions> = {}) {
  const clock = createManualTime();
  const objects = new Map(initial.map((each) => [each.key, each]));
  const replicas = new Map<Reconciler, (changes: readonly Change[]) => void>();
  const notes: string[] = [];
  const specs: Change[] = [];
  let hasLeader = true;
  function store(change: Change): void {
    if (change.object === undefined) objects.delete(change.key);
    else objects.set(change.key, change);
    for (const take of replicas.values()) take([change]);
  }
  const api: ApiServer = {
    ...createFakeApiServer(),
    request: async ({ path, body }) => {
      await Promise.resolve();
      const kind = path.includes("/secrets/") ? "Secret" : "ConfigMap";
      const key = `${rootNamespace}/${path.split("/").at(-1)}`;
      const written = { ...fieldsOf(body), metadata: { ...fieldsOf(fieldOf(body, "metadata")), resourceVersion: "1" } };
      const parsed = isRawObject(written) ? readClusterObject(kind, written) : undefined;
      store(parsed?.kind === "change" ? parsed.change : { kind, key, object: undefined });
      return { status: 200, body: {} };
    },
  };
  async function settle(): Promise<void> {
    for (const _ of ["the change", "the copy"]) {
      for (const reconciler of replicas.keys()) await reconciler.settled();
      await clock.settle();
    }
  }
  async function start(): Promise<Reconciler> {
    hasLeader = true;
    const options = { logger: silentLogger, settings: { controllerName, rootNamespace }, checkExtension };
    const reconciler = createReconciler({ ...options, keepsClasses: true, maxDelayMs: 0 });
    const saved = persistLastKnownGood({
      ...options,
      api,
      clock,
      reconciler,
      controllerName,
      namespace: rootNamespace,
      isLeader: () => hasLeader && [...replicas.keys()].at(-1) === reconciler,
      events: { tell: (_, { note }) => notes.push(note) },
      guards: () => ({
        keep: (change) => {
          if (objects.has(change.key)) return "exists";
          reconciler.apply([marked(change, { kept: "CRD" })]);
          return "kept";
        },
        discard: (kind, key) => reconciler.apply([objects.get(key) ?? { kind, key, object: undefined }]),
        keepSpec: (change) => void specs.push(change),
      }),
      ...overrides,
    });
    replicas.set(reconciler, (changes) => {
      reconciler.apply(changes);
      saved.observe(changes);
    });
    for (const { kind, key } of initial) if (kind === "Gateway") reconciler.place(key, placed("127.0.0.1"));
    replicas.get(reconciler)?.([...objects.values()]);
    reconciler.synced();
    await settle();
    return reconciler;
  }
  return {
    objects,
    notes,
    specs,
    start,
    replicas: () => [...replicas.keys()],
    loseLeader: () => void (hasLeader = false),
    showOnlyTo: (replica: Reconciler, change: Change) => (replicas.get(replica)?.([change]), settle()),
    wait: () => clock.advance(10_000).then(settle),
    write: async (...changes: readonly Change[]) => {
      for (const change of changes) store(change);
      await settle();
    },
    copies: (topic: string) => [...objects.values()].filter(({ key }) => key.includes(`/gatewright-${topic}-`)),
    close: () => Promise.all(replicas.keys().map(({ close }) => close())),
  };
}
