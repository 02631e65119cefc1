// Carries out the steps of a plan.
import { kinds } from "@gatewright/crd-types";
import type { SimulatedApiServer } from "./api-server.ts";
import type { Cluster } from "./cluster.ts";
import { backend, certificates, endpoints, type Entry, gatewayKey, guard, noise, route, service } from "./objects.ts";
import type { Edit, Fault } from "./plan.ts";
import type { Replica } from "./ports.ts";
import { deleteOrRecreate, misspellOrCorrect, references } from "./references.ts";
import { keyOf, type Storage } from "./storage.ts";
import { after, type Host, now } from "./time.ts";

/** The app whose route is stored without a guard. All others have theirs at every revision. */
export const openApp = "open";

/** Does what a careful person does: a guard is stored before its route, and deleted after it. */
export function edit(storage: Storage, step: Edit): void {
  if ("what" in step) return editReference(storage, step);
  const put = (...entries: readonly Entry[]) => entries.forEach(([plural, object]) => storage.put(plural, object));
  const remove = ([plural, { metadata }]: Entry) => storage.delete(plural, keyOf(metadata));
  const has = ([plural, { metadata }]: Entry) => storage.all(plural).has(keyOf(metadata));
  const toggle = (entry: Entry) => (has(entry) ? remove(entry) : put(entry));
  const guardsOf = (app: string) =>
    [...storage.all("httpfilters").keys()].filter((key) => key.startsWith(`shop/${app}-`));
  const removeAll = (keys: readonly string[]) => keys.forEach((key) => storage.delete("httpfilters", key));
  const stored = (app: string) => storage.all("httproutes").get(`shop/${app}`);
  const ruleOf = (app: string) => Object(stored(app)?.["spec"]).rules?.[0];
  const weightOf = (app: string): number | undefined => ruleOf(app)?.backendRefs[0].weight;
  const labelsOf = (app: string) => stored(app)?.metadata.labels;
  const newName = (app: string) => `${app}-${storage.revision}`;
  switch (step.kind) {
    // With the weight 0, a route forwards nothing, and needs no guard.
    case "park an app, or guard and start it": {
      const { app, by } = step;
      if (weightOf(app) === 0) return put(guard(newName(app), app, by), route(app, labelsOf(app)));
      put(service(app, { app }), endpoints(app, 1), route(app, { app }, { backendRefs: [backend(app, 0)] }));
      return removeAll(guardsOf(app));
    }
    case "change a weight and a timeout": {
      const { app } = step;
      const weight = weightOf(app);
      if (!weight) return;
      return put(
        route(app, labelsOf(app), { backendRefs: [backend(app, weight + 1)], timeouts: { request: `${weight}s` } }),
      );
    }
    case "move a route to the guard of another label": {
      const { app } = step;
      if (!has(route(app))) return;
      const [before, label] = [guardsOf(app), newName(app)];
      put(guard(label, app, "the route's label", label), route(app, { app, [label]: app }, ruleOf(app)));
      return removeAll(before);
    }
    case "relabel the Gateway":
      return storage.patch("gateways", gatewayKey, { metadata: { labels: { chart: newName("web") } } });
    case "break the listener's certificate":
      return storage.patch("secrets", "edge/web", { data: { "tls.crt": btoa("broken") } });
    case "create or delete a guarded app": {
      const { app, by } = step;
      if (!has(route(app)))
        return put(guard(`${app}-guard`, app, by), service(app, { app }), endpoints(app, 1), route(app, { app }));
      remove(route(app));
      removeAll(guardsOf(app));
      return put(service(app));
    }
    case "replace a guard": {
      const before = guardsOf(step.app);
      if (!has(route(step.app))) return;
      put(guard(newName(step.app), step.app, step.by));
      return removeAll(before);
    }
    case "create or delete an open app": {
      const labels = { app: openApp };
      if (has(route(openApp))) return remove(route(openApp));
      return put(service(openApp, labels), endpoints(openApp, 1), route(openApp, labels));
    }
    case "add or remove the open app's guard":
      return toggle(guard(`${openApp}-guard`, openApp, step.by));
    case "move a pod":
      return put(endpoints(step.app, step.pod));
    case "store certificates that expire":
      return put(...certificates(10 * Math.ceil(now() / 10_000) + step.inSeconds));
  }
}

function editReference(storage: Storage, step: Extract<Edit, { what: unknown }>): void {
  switch (step.kind) {
    case "edit settings": {
      const [plural, key] = references[step.what].to;
      if (!storage.all(plural).has(key)) return;
      storage.patch(plural, key, { spec: { telemetry: { accessLog: { format: `format-${storage.revision}` } } } });
      return step.thenDelete ? storage.delete(plural, key) : undefined;
    }
    case "delete or recreate":
      return deleteOrRecreate(storage, references[step.what]);
    case "misspell or correct":
      return misspellOrCorrect(storage, references[step.what]);
  }
}

/** The hosts that a fault has hit, and how long it lasts. */
export type Trouble = { readonly hosts: readonly Host[]; readonly seconds: number };

/** `firstRevision` is the oldest snapshot of etcd. */
export function inject(cluster: Cluster, step: Fault, firstRevision: number): Trouble {
  const { api, network, storage, replicas, envoys } = cluster;
  const seconds = "seconds" in step ? step.seconds : 0;
  const durationMs = 1_000 * seconds;
  const replica = replicas["replica" in step ? step.replica : 0] as Host;
  const envoy = envoys["envoy" in step ? step.envoy : 0]?.host as Host;
  const hit = (...hosts: readonly Host[]) => ({ hosts, seconds });
  const replace = (some: readonly Replica[]) => {
    const living = some.filter(({ isDead }) => !isDead);
    for (const each of living) {
      each.isDead = true;
      after(durationMs, () => (replicas[replicas.indexOf(each)] = cluster.startReplica()));
    }
    return hit(...living);
  };
  switch (step.kind) {
    case "delay watches":
    case "silence watches":
    case "break watches":
      disturbWatches(api, replica, step, durationMs);
      // It takes a little more than a minute to miss a bookmark.
      return { hosts: [replica], seconds: step.kind === "silence watches" ? 10 : seconds };
    case "restart the API server":
      api.stop(durationMs);
      return hit(api.host);
    case "restore etcd":
      api.stop(durationMs);
      restore(storage, step, firstRevision);
      return hit(api.host);
    case "cut a replica off":
      network.cut(replica, step.from === "everything" ? "*" : api.host, durationMs);
      return hit(replica);
    case "cut an Envoy off":
      network.cut(envoy, "*", durationMs);
      return hit(envoy);
    case "pause a replica":
      replica.pausedUntilMs = Math.max(replica.pausedUntilMs ?? 0, now() + durationMs);
      return hit(replica);
    case "kill the leader":
      return replace(replicas.filter((each) => each === cluster.leader()));
    case "replace all replicas":
      return replace(replicas);
    case "let a CRD prune a field":
      api.prune(kinds.TrafficExtension, "atGateways");
      return hit(api.host);
    case "replace an Envoy":
      envoy.isDead = true;
      envoys[step.envoy] = cluster.startEnvoy();
      return hit(envoy);
  }
}

function disturbWatches(
  api: SimulatedApiServer,
  client: Host,
  step: Fault & { plural: string },
  durationMs: number,
): void {
  for (const watch of api.watches) {
    if (watch.client !== client || ![watch.plural, "*"].includes(step.plural)) continue;
    if (step.kind === "break watches") api.breakWatch(watch, durationMs);
    else watch.down.stall(step.kind === "silence watches" ? Infinity : durationMs);
  }
}

function restore(storage: Storage, step: Fault & { kind: "restore etcd" }, firstRevision: number): void {
  storage.restore(Math.max(firstRevision, storage.revisionAt(now() - 1_000 * step.backSeconds) ?? 0));
  // With these, the revision overtakes the one that the replicas know.
  for (let count = 0; count < step.writes; count++) storage.put(...noise(storage.revision));
}
