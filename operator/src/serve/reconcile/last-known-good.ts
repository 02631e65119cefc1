// Remembers the last valid settings of GatewayClasses, XMeshes and Gateways, certificates, and guards, for when
// the cluster loses or breaks them: operator/src/operator/README.md
import {
  lastKnownGood,
  type LastKnownGood,
  lastKnownGoodKey,
  type LastKnownGoodName,
  supersedes,
  toSavedMeshConfig,
  type Translation,
  withEndsOfWaits,
  withRevision,
} from "../../gatewayapi/index.ts";
import { secretOfCertificate } from "../../core/ir/index.ts";
import { type Clock, deepEqual, type Graph, systemClock, type Table } from "../../core/lib/index.ts";
import type { XdsAck } from "../../core/envoy-facts/index.ts";
import {
  type Change,
  changeOf,
  findPrunedFields,
  kindsWithGuardFields,
  prunedFieldsOf,
  retentionCauseOf,
  type Store,
} from "../../core/store/index.ts";
import { createCertificateHistory } from "./certificate-history.ts";

export type LastKnownGoodStore = {
  readonly table: Table<LastKnownGood>;
  /** Takes an entry that another replica has saved, unless this one has seen the same version or a later one. */
  readonly restore: (entry: LastKnownGood) => void;
  /** Takes the forms of route tables from the leader's copy of a Gateway's entry. */
  readonly followTables: (copy: LastKnownGood) => void;
  /** Notes which certificates Envoy accepts, so that they stay as fallbacks. */
  readonly answered: (ack: XdsAck) => void;
  /** Returns a function that takes the names of the entries that changed or were restored since its last call. */
  readonly watch: () => () => readonly LastKnownGoodName[];
  /**
   * Returns a function that brings the entries up to date, and says whether the graph must settle again. Call that when
   * all objects are read.
   */
  readonly follow: (store: Store, translation: Translation) => () => boolean;
};

export function createLastKnownGoodStore(graph: Graph, clock: Clock = systemClock): LastKnownGoodStore {
  const history = createCertificateHistory(clock.now ?? (() => 0));
  const table = graph.source<LastKnownGood>("memory", deepEqual);
  /** The keys of the entries that were restored from another replica's copy, and have not changed since. */
  const fromOtherReplica = new Set<string>();
  const restored: LastKnownGoodName[] = [];
  const watchers: LastKnownGoodName[][] = [];
  let hasStarted = false;
  const entryOfSecret = (key: string) => lastKnownGood({ memory: table }, "Secret", key);

  function restore(entry: LastKnownGood): void {
    const name = lastKnownGoodKey(entry);
    for (const changed of watchers) changed.push(entry);
    const localEntry = table.get(name);
    if (
      localEntry !== undefined &&
      (fromOtherReplica.has(name) ? supersedes(localEntry, entry) : !supersedes(entry, localEntry))
    )
      return;
    fromOtherReplica.add(name);
    table.set(name, history.renew(entry, localEntry));
    // In a cluster that is being restored from a backup, settings may arrive before their class or XMesh.
    if (hasStarted || (entry.kind !== "GatewayClass" && entry.kind !== "XMesh")) restored.push(entry);
  }

  function followTables(copy: LastKnownGood): void {
    const local = lastKnownGood({ memory: table }, "Gateway", copy.key);
    if (copy.kind !== "Gateway" || local?.uid !== copy.uid || deepEqual(local.tables, copy.tables)) return;
    const { tables: _, ...settings } = local;
    table.set(lastKnownGoodKey(local), { ...settings, ...(copy.tables && { tables: copy.tables }) });
    restored.push(local);
    for (const changed of watchers) changed.push(local);
  }

  function follow(store: Store, translation: Translation): () => boolean {
    const { classes, xmeshes, gateways, parameters, tableForms, certificates } = translation;
    const watches = [
      watch(classes, ["GatewayClass"]),
      watch(xmeshes, ["XMesh"]),
      ...[store.objects.Gateway, gateways, parameters, tableForms].map((each) => watch(each, ["Gateway"])),
      watch(certificates, ["Secret"]),
      ...kindsWithGuardFields.map((kind) => watch(store.objects[kind], ["Guard", "Spec"], `${kind} `)),
    ];
    const tables = { store, translation, memory: table, secondHand: fromOtherReplica };
    return () => {
      hasStarted = true;
      let hasChanged = false;
      for (const entryName of [...restored.splice(0), ...watches.flatMap((take) => take())]) {
        const name = lastKnownGoodKey(entryName);
        const desired = desiredEntryByKind[entryName.kind](entryName.key, tables);
        if (desired === undefined && entryName.kind === "Secret") history.forget(entryName.key);
        const next = desired && history.renew(desired, table.get(name));
        if (deepEqual(next, table.get(name))) continue;
        table.set(name, next);
        fromOtherReplica.delete(name);
        for (const changed of watchers) changed.push(entryName);
        hasChanged = true;
      }
      return hasChanged;
    };
  }

  return {
    table,
    restore,
    followTables,
    follow,
    answered: ({ kind, type, resources }) => {
      if (type !== "secret") return;
      for (const { name, version } of resources) {
        const entry = entryOfSecret(name) ?? entryOfSecret(secretOfCertificate(name));
        if (entry !== undefined) history.answered(entry, version, kind === "accepted");
      }
    },
    watch: () => {
      const changed: LastKnownGoodName[] = [];
      watchers.push(changed);
      return () => changed.splice(0);
    },
  };
}

function watch(
  table: Table<unknown> | undefined,
  kinds: readonly LastKnownGood["kind"][],
  prefix = "",
): () => LastKnownGoodName[] {
  const changed = table?.watch();
  return () => [...(changed?.take() ?? [])].flatMap((key) => kinds.map((kind) => ({ kind, key: prefix + key })));
}

type LastKnownGoodSources = {
  readonly store: Store;
  readonly translation: Translation;
  readonly memory: Table<LastKnownGood>;
  readonly secondHand: ReadonlySet<string>;
};

/**
 * What the table must hold for each kind and key. Mostly that is what translation uses, whether it comes from the
 * cluster or from this table.
 */
const desiredEntryByKind: Readonly<
  Record<LastKnownGood["kind"], (key: string, tables: LastKnownGoodSources) => LastKnownGood | undefined>
> = {
  GatewayClass: (key, tables) => {
    const view = tables.translation.classes.get(key);
    if (!view?.isInEffect) return undefined;
    const { stated, isNew } = view;
    const config = toSavedMeshConfig(stated);
    return withRevision({ kind: "GatewayClass", key, config, ...(isNew && { isNew }) }, tables);
  },
  XMesh: (key, tables) => {
    const config = tables.translation.xmeshes.get(key)?.config;
    return config && withRevision({ kind: "XMesh", key, config: toSavedMeshConfig(config) }, tables);
  },
  Gateway: (key, tables) => {
    const { gateways, parameters, tableForms, ir } = tables.translation;
    const [proxy, stated, forms] = [ir.proxies.get(key), parameters.get(key), tableForms.get(key)];
    const ofTables = forms && { tables: withEndsOfWaits(forms, Date.now()) };
    if (proxy === undefined || stated?.kind === "invalid") {
      const kept = gateways.get(key) && lastKnownGood(tables, "Gateway", key);
      return kept && { ...kept, ...ofTables };
    }
    const { uid, className } = proxy;
    const settings = { config: toSavedMeshConfig(stated?.config), ...(stated?.stated && { stated: stated.stated }) };
    return withRevision({ kind: "Gateway", key, uid, className, ...settings, ...ofTables }, tables);
  },
  Secret: (key, tables) => {
    const certificate = tables.translation.certificates.get(key);
    return certificate?.kind === "usable" ? { kind: "Secret", key, certificate } : undefined;
  },
  // The source puts a restored guard or spec into the store, which can take some rounds. Its entry waits for that.
  Guard: (key, tables) => {
    const change = findStoredGuard(key, tables);
    if (change?.object) return retentionCauseOf(change.object) === "CRD" ? { kind: "Guard", key, change } : undefined;
    return tables.secondHand.has(lastKnownGoodKey({ kind: "Guard", key }))
      ? lastKnownGood(tables, "Guard", key)
      : undefined;
  },
  Spec: (key, tables) => {
    const [change, before] = [findStoredGuard(key, tables), lastKnownGood(tables, "Spec", key)];
    if (change?.object === undefined || retentionCauseOf(change.object) !== undefined) return undefined;
    const { object } = change;
    if (before?.change.object && findPrunedFields(before.change.object, object).length > 0) return before;
    if (object.kind === "Gateway" && tables.translation.gateways.get(change.key) === undefined) return undefined;
    // Istio's CRD lacks these fields, and may replace ours while no replica runs.
    const isAtRisk =
      object.kind === "TrafficExtension" &&
      (object.spec.atGateways || object.spec.dynamicModule || object.spec.valuesFrom || object.spec.lua?.filterContext);
    return isAtRisk || prunedFieldsOf(object).length > 0 ? { kind: "Spec", key, change } : undefined;
  },
};

/** The object with a name such as `HTTPFilter shop/login`. */
function findStoredGuard(name: string, { store }: LastKnownGoodSources): Change | undefined {
  const [stated, key = ""] = name.split(" ");
  const kind = kindsWithGuardFields.find((each) => each === stated);
  return kind && changeOf(store, kind, key);
}
