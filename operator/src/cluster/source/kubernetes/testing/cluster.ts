import { type KindName, kinds } from "@gatewright/crd-types";
import type { ServedKind } from "../../../kubernetes/index.ts";
import { connectPlainly, createRecorder, startHttpServer } from "../../../kubernetes/testing/index.ts";
import { until } from "../../../../../../test/support/wait.ts";
import type { Change } from "../../../../core/store/index.ts";
import { createKubernetesSource, type KubernetesSource, type KubernetesSourceOptions } from "../kubernetes-source.ts";

export const route = (name: string, hostname = "a.example") => ({
  metadata: { name, namespace: "a" },
  spec: { hostnames: [hostname], rules: [{ backendRefs: [{ name: "app", port: 80 }] }] },
});

/** A login that targets the route of its name, or the given routes. */
export const filter = (name: string, routes = [name]) => ({
  metadata: { name, namespace: "a", creationTimestamp: "2026-01-02T00:00:00Z" },
  spec: {
    basicAuth: { usersFrom: { name: "users" } },
    targetRefs: routes.map((each) => ({ kind: "HTTPRoute", name: each })),
  },
});

export const filterDefinition = {
  metadata: { name: "httpfilters.config.aether.io", creationTimestamp: "2026-01-01T00:00:00Z" },
};

const someKinds = ["HTTPFilter", "HTTPRoute", "GRPCRoute", "Service", "Secret", "EndpointSlice", "Namespace"] as const;

export type TestCluster = Awaited<ReturnType<typeof startCluster>>;

/** An API server with a few kinds, and a source that reads them. Delays are short, and beats wait for the test. */
export async function startCluster() {
  const server = await startHttpServer();
  const api = connectPlainly(server.url);
  const recorder = createRecorder();
  const served = new Map<KindName, ServedKind>();
  const listeners = new Set<() => void>();
  const store = new Map<string, Change["object"]>();
  /** The routes that the store has had without a guard since the source was synced. */
  const opened: string[] = [];
  let source: KubernetesSource | undefined;
  let beat: (() => void) | undefined;
  let trips = 0;
  let nowMs = 0;

  /** Serves a kind, and returns a function that lets discovery find it. */
  function install(kind: KindName, change?: "other version") {
    const { group, plural, scope, version: usual } = kinds[kind];
    server.serve({ group, kind, plural, versions: [usual, "v0"], namespaced: scope !== "Cluster" });
    return () => {
      const version = change !== undefined && served.get(kind)?.version === usual ? "v0" : usual;
      served.set(kind, { group, version, plural });
      for (const listener of listeners) listener();
    };
  }
  for (const kind of someKinds) install(kind)();
  const plural = "customresourcedefinitions";
  server.serve({ group: "apiextensions.k8s.io", kind: "CRD", plural, versions: ["v1"], namespaced: false });
  server.put(plural, filterDefinition);
  server.put("namespaces", { metadata: { name: "a" } });

  function findOpened(): void {
    const objects = [...store.values()];
    const guarded = new Set(
      objects.flatMap((each) => (each?.kind === "HTTPFilter" && each.spec.targetRefs) || []).map(({ name }) => name),
    );
    for (const each of objects)
      if (each?.kind === "HTTPRoute" && !("unread" in each) && !guarded.has(each.metadata.name ?? ""))
        opened.push(each.metadata.name ?? "");
  }

  function after(ms: number, action: () => void): () => void {
    if (ms === 5_000 && source?.isSynced() && (beat === undefined || beat === isBeating)) {
      beat = action;
      return () => undefined;
    }
    const timer = setTimeout(action, Math.min(ms, 10));
    return () => clearTimeout(timer);
  }

  return {
    server,
    store,
    opened,
    recorder,
    install,
    source: (): KubernetesSource => {
      if (source === undefined) throw new Error("the source is not started");
      return source;
    },
    withdraw: (kind: KindName) => {
      server.withdraw(kinds[kind].plural);
      served.delete(kind);
      for (const listener of listeners) listener();
    },
    /** Resolves when the source is synced and watches. */
    start: async (options: Partial<KubernetesSourceOptions> = {}) => {
      const onChange = (listener: () => void) => {
        listeners.add(listener);
        return () => listeners.delete(listener);
      };
      const started = createKubernetesSource({
        api,
        served: { served: () => served, onChange },
        logger: recorder.logger,
        clock: { after, now: () => nowMs },
        onChanges: (changes) => {
          for (const { kind, key, object } of changes)
            if (object === undefined) store.delete(`${kind} ${key}`);
            else store.set(`${kind} ${key}`, object);
          if (started.isSynced()) findOpened();
        },
        onSynced: findOpened,
        ...options,
      });
      source = started;
      started.start();
      await until(() => started.isSynced() && server.watches("httproutes") === 1 && server.watches("services") === 1);
    },
    /** Waits until the source has read a new EndpointSlice. */
    roundTrip: async () => {
      const name = `trip-${trips++}`;
      server.put("endpointslices", { metadata: { name, namespace: "a" }, addressType: "IPv4" });
      await until(() => store.has(`EndpointSlice a/${name}`));
    },
    pass: (ms: number) => void (nowMs += ms),
    /** Lets five seconds pass for the judgement of the view. */
    beat: () => {
      const action = beat;
      beat = isBeating;
      action?.();
    },
    close: async () => {
      source?.close();
      api.close();
      await server.close();
    },
  };
}

/** Stands for the next beat until the source has scheduled it. */
const isBeating = (): void => undefined;
